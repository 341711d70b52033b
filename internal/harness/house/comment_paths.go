package house

import (
	"path"
	"regexp"
	"strings"
)

var (
	// pathInText matches a relative path that is no part of a longer one, such as of a URL.
	pathInText = regexp.MustCompile(`(?:^|[\s(\["'])(?:\./)?([a-z]+/[\w./-]*\w)([*<{]|/[*<{])?`)
	// placeholder matches a part of a path that stands for any name, such as COMMIT.
	placeholder = regexp.MustCompile(`/[A-Z_]+(/|$|\.[a-z]+$)`)
	// tlaComment matches the comment at the end of a line, or one line of a comment's box.
	tlaComment = regexp.MustCompile(`(?:\\\*|^\(\*).*`)
)

// checkCommentPaths looks at each path in a comment of Go or TLA+ that begins with a top folder of
// the tree. The path may also be relative to a folder that contains the file.
func checkCommentPaths(t *Tree, report report) {
	for _, f := range t.golang.files {
		for _, group := range f.syntax.Comments {
			for _, comment := range group.List {
				t.checkPathsIn(f.Path, t.golang.line(comment), comment.Text, report)
			}
		}
	}
	for _, module := range t.modules() {
		for i, line := range module.text {
			comment, _, _ := strings.Cut(tlaComment.FindString(line), "Go: ") // See checkSpecPointers.
			t.checkPathsIn(module.Path, i+1, comment, report)
		}
	}
}

func (t *Tree) checkPathsIn(file string, line int, comment string, report report) {
	for _, match := range pathInText.FindAllStringSubmatch(comment, -1) {
		name, isPattern := match[1], match[2] != ""
		top, _, _ := strings.Cut(name, "/")
		isPlaceholder := placeholder.MatchString(name) && !strings.HasSuffix(name, ".md")
		if t.folders[top] && !isPattern && !isPlaceholder && !t.resolves(name, path.Dir(file)) {
			report(file, line, "a comment names %s, which does not exist", name)
		}
	}
}

// resolves reports whether a path names a file, a folder, or a symbol of a package, as in
// impl/vsr.Replica. It tries the path from a folder, and from each folder above that.
func (t *Tree) resolves(name, folder string) bool {
	parent, base := path.Split(name)
	pkg, symbol, _ := strings.Cut(base, ".")
	if symbol != "" && symbol[:1] != strings.ToLower(symbol[:1]) {
		name = parent + pkg
	}
	for ; !t.exists(path.Join(folder, name)); folder = path.Dir(folder) {
		if folder == "." {
			return false
		}
	}
	return true
}
