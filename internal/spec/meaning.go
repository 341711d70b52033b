package spec

import (
	"bytes"
	"unicode/utf8"
)

// MeaningSHA256 is [SHA256] of the modules without their comments, trailing spaces and blank
// lines. Rewording a comment does not change it, so golden files and saved searches record
// this hash. It is empty if there is no such module.
func MeaningSHA256(module string) string { return meaningIn(storedFiles(), module) }

func meaningIn(all map[string][]byte, module string) string {
	files, err := moduleFiles(all, module)
	if err != nil {
		return ""
	}
	for name, text := range files {
		files[name] = withoutComments(text)
	}
	return SHA256Of(files)
}

// withoutComments removes comments, trailing spaces and blank lines from TLA+ text. Every
// remaining token keeps its column, because indentation delimits lists of /\ and \/.
func withoutComments(text []byte) []byte {
	var out []byte
	depth := 0 // Block comments nest, and they span lines.
	for line := range bytes.Lines(text) {
		var code []byte
		code, depth = codeOfLine(line, depth)
		if code = bytes.TrimRight(code, " \t\r\n"); len(code) > 0 {
			out = append(append(out, code...), '\n')
		}
	}
	return out
}

// codeOfLine blanks the comments of a line that starts inside depth block comments. It also
// returns the depth at the end of the line.
func codeOfLine(line []byte, depth int) ([]byte, int) {
	var code []byte
	for len(line) > 0 {
		_, size := utf8.DecodeRune(line)
		switch {
		case bytes.HasPrefix(line, []byte("(*")):
			depth, size, code = depth+1, 2, append(code, "  "...)
		case depth > 0 && bytes.HasPrefix(line, []byte("*)")):
			depth, size, code = depth-1, 2, append(code, "  "...)
		case depth > 0:
			code = append(code, ' ')
		case bytes.HasPrefix(line, []byte(`\*`)):
			return code, 0
		default:
			if line[0] == '"' {
				size = stringLength(line)
			}
			code = append(code, line[:size]...)
		}
		line = line[size:]
	}
	return code, depth
}

// stringLength returns the length of the string literal at the start of line, with its quotes.
func stringLength(line []byte) int {
	for i := 1; i < len(line); i++ {
		switch line[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(line)
}
