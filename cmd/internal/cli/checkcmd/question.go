package checkcmd

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// question is a cfg as the user asked for it: from a file or the manifest, with overrides.
type question struct {
	cfg spec.Cfg
	// dir has the modules of the cfg.
	dir folder
	// argument is what --cfg takes to ask it again.
	argument string
	// text is the user's cfg file if only TLC can read it, and unreadable is the reason.
	text       string
	unreadable error
	// expected is the property whose violation the user's cfg file expects, or "".
	expected string
	// path is that of the user's cfg file, and digest is the SHA-256 of its text. Both may be empty.
	path, digest string
	// notes are remarks on the cfg file that change no verdict.
	notes []string
	// differs lists the modules of --spec that differ in meaning from the embedded ones.
	differs []string
	// problem says why a cfg of a folder cannot be checked, or is nil.
	problem error
}

// configText returns the cfg as TLC gets it.
func (q *question) configText() string { return cmp.Or(q.text, q.cfg.Config.String()) }

func (q *question) hasSymmetry() bool {
	return len(tlccfg.Parse(q.configText()).Names("SYMMETRY")) > 0
}

// isOfEmbeddedModule tells a copy of an embedded module from a user's module that only shares its
// name, such as VSR. Every embedded module has the constant Bugs.
func (q *question) isOfEmbeddedModule() bool {
	return slices.Contains(spec.Modules(), q.cfg.Module) &&
		slices.Contains(words.FindAllString(q.configText(), -1), "Bugs")
}

// isFile tells a path from the name of a cfg.
func isFile(argument string) bool {
	return argument == input.Stdin || strings.ContainsAny(argument, `./\`)
}

// Spec is Init /\ [][Next]_vars in every module, so this common form means the same.
var initNext = regexp.MustCompile(`(?m)^\s*INIT\s+Init\s+NEXT\s+Next\b`)

// ask resolves the value of --cfg. module may be empty. A cfg whose expectation is refused still
// gets its module.
func (f folder) ask(argument, module string) (question, error) {
	q, err := f.resolve(argument, module)
	return q, cmp.Or(q.problem, err)
}

func (f folder) resolve(argument, module string) (question, error) {
	q, path := question{argument: argument, dir: f}, argument
	if own := f.Cfgs[argument]; own != "" && !f.hasEmbeddedModule() {
		path = own
	} else if !isFile(argument) || own != "" { // Gate.small is the name of Gate.small.cfg.
		var err error
		q.cfg, err = spec.Lookup(argument)
		if err != nil && f.Cfgs[argument] == "" {
			if f.Dir != "" && len(f.Cfgs) > 0 {
				err = fmt.Errorf("--cfg %s: %s has no such cfg; %s", argument, f.Dir,
					suggest.Hint(argument, slices.Sorted(maps.Keys(f.Cfgs))))
			}
			return q, err
		}
		if path = f.Cfgs[argument]; path == "" {
			path = f.Cfgs[q.cfg.Name]
		}
		if f.Dir != "" && f.Cfgs[argument] != "" && !slices.Contains(f.Own, q.cfg.Module) {
			q.cfg = spec.Cfg{} // The user's cfg only shares its name with an embedded one.
		}
	}
	if path != "" {
		if err := q.read(path, f); err != nil {
			return q, err
		}
	}
	var err error
	if module != "" || q.cfg.Module == "" {
		q.cfg.Module, err = f.moduleOf(q, path, module)
		if err != nil {
			return q, err
		}
	}
	if f.Dir == "" {
		return q, nil
	}
	q.differs, err = spec.DiffersFromEmbedded(f.Modules, q.cfg.Module)
	if err != nil {
		return q, fmt.Errorf("--spec %s has no file %s.tla, which cfg %s needs", f.Dir, q.cfg.Module,
			q.cfg.Name)
	}
	if len(q.differs) > 0 { // The manifest's figures are those of other modules.
		q.cfg.Distinct, q.cfg.Depth, q.cfg.Counterexample = 0, 0, 0
	}
	return q, nil
}

// read takes the cfg from a file. It keeps the manifest's expectations if the file equals theirs.
func (q *question) read(path string, f folder) error {
	text, err := input.ReadFile(path)
	if err != nil {
		return fmt.Errorf("--cfg: %w", err)
	}
	text = string(unixText([]byte(text)))
	q.path, q.digest = path, digestOf([]byte(text))
	if strings.TrimSpace(text) == "" && f.Dir != "" {
		text = "\n" // It asks for the assumptions only. No text at all would stand for no file.
	} else if strings.TrimSpace(text) == "" {
		return fmt.Errorf("--cfg %s: the file is empty, expected a TLC configuration", path)
	}
	expectation, err := tlccfg.Parse(text).Expected(f.definitions)
	if err != nil {
		q.problem = fmt.Errorf("%s:%w", path, err)
	}
	q.expected = expectation.Property
	for _, line := range expectation.Unread {
		q.notes = append(q.notes, fmt.Sprintf(`%s:%d: this comment has no effect; to expect a `+
			`violation, write "\* EXPECT NAME" or "\* EXPECTED TO FAIL"`, path, line))
	}
	for _, line := range expectation.UnreadGoals {
		q.notes = append(q.notes, fmt.Sprintf(`%s:%d: this comment has no effect; to add a goal, `+
			`write "\* REACH NAME" alone on its line`, path, line))
	}
	config, err := parseConfig(path, text)
	hasGoals := len(tlccfg.Parse(text).Goals()) > 0
	if err != nil || q.expected != "" || hasGoals || config.String() != q.cfg.Config.String() {
		q.cfg = spec.Cfg{Name: specdir.Stem(path), Module: q.cfg.Module, Expect: []string{spec.Clean}}
		q.cfg.Config, q.text, q.unreadable = config, text, err
	}
	return nil
}

// moduleOf finds the module of a cfg file: by --module, by the name of the file or of its
// folder, as the only module of --spec, as the embedded module that has exactly these constants, or
// else by [specdir.Folder.InferModule].
func (f folder) moduleOf(q question, path, flag string) (string, error) {
	modules := spec.Modules()
	if f.Dir != "" {
		modules = f.Own
	}
	if flag != "" {
		return suggest.Pick("module", flag, modules)
	}
	if module := f.NamedModule(path); module != "" {
		return module, nil
	}
	for _, name := range []string{specdir.Stem(path), filepath.Base(filepath.Dir(path))} {
		if slices.Contains(modules, name) { // It is an embedded module.
			return name, nil
		}
	}
	if f.Dir != "" && !f.hasEmbeddedModule() {
		return f.InferModule(path, tlccfg.Parse(q.configText()).Definitions())
	}
	manifest, err := spec.Read()
	if err != nil {
		return "", err
	}
	best, most := "", 0
	for _, cfg := range manifest.Cfgs {
		shared := 0
		for _, name := range slices.Concat(constantNames(cfg.Config), cfg.Config.Checked()) {
			if slices.Contains(words.FindAllString(q.text, -1), name) {
				shared++
			} else if slices.Contains(constantNames(cfg.Config), name) {
				shared--
			}
		}
		if shared > most && shared >= len(cfg.Config.Constants)-1 {
			best, most = cfg.Module, shared
		}
	}
	if f.Dir != "" && (best == "" || f.Modules[best+".tla"] == nil) {
		return f.InferModule(path, tlccfg.Parse(q.configText()).Definitions())
	}
	if best == "" {
		return "", multierr.Combine(q.unreadable, fmt.Errorf("--cfg %s: no known module has its "+
			"constants; name the module with --module, and your own folder of modules with --spec", path))
	}
	return best, nil
}

var words = regexp.MustCompile(`\w+`)

func constantNames(config spec.Config) []string {
	return lists.Map(config.Constants, func(c spec.Constant) string { return c.Name })
}

// set overrides one constant, given as NAME=VALUE in the syntax of a cfg. The quotes of strings
// and the braces of a set may be left out, since a shell would remove them.
func (q *question) set(assignment string) error {
	name, text, ok := strings.Cut(assignment, "=")
	if !ok {
		return errors.New("expected NAME=VALUE, such as MaxCrash=1")
	}
	if q.text != "" {
		return q.setInFile(strings.TrimSpace(name), strings.TrimSpace(text))
	}
	constants := q.cfg.Config.Constants
	name, err := suggest.Pick("constant", strings.TrimSpace(name), constantNames(q.cfg.Config))
	if err != nil {
		return err
	}
	text = strings.TrimSpace(text)
	var value any
	switch constants[slices.Index(constantNames(q.cfg.Config), name)].Value.(type) {
	case string:
		value = strings.Trim(text, `"`)
	case []string:
		value = slices.Compact(slices.Sorted(slices.Values(words.FindAllString(text, -1))))
	case bool:
		if value = strings.EqualFold(text, "true"); value == false && !strings.EqualFold(text, "false") {
			return fmt.Errorf("found %q, expected TRUE or FALSE", text)
		}
	default:
		n, err := strconv.ParseUint(text, 10, 31)
		if err != nil {
			return fmt.Errorf("found %q, expected a natural number below 2^31", text)
		}
		value = int(n)
	}
	q.cfg.Config.Constants, err = constants.With(name, value)
	if err != nil {
		return err
	}
	q.cfg = spec.Cfg{
		Name: q.cfg.Name, Module: q.cfg.Module, Expect: []string{spec.Clean}, Config: q.cfg.Config,
	}
	return nil
}

// setInFile overrides a constant of the user's cfg file, and leaves the rest of its text alone.
func (q *question) setInFile(name, value string) error {
	config, err := tlccfg.Parse(q.text).Set(name, value)
	if err != nil {
		return err
	}
	q.text = config.String()
	q.cfg.Config, q.unreadable = parseConfig(q.argument, q.text)
	return nil
}

// allowDeadlock switches the check for deadlock off. No embedded cfg has it on.
func (q *question) allowDeadlock() {
	if config := tlccfg.Parse(q.text); q.text != "" && config.ChecksDeadlock() {
		q.text = config.Without("CHECK_DEADLOCK").String() + "\nCHECK_DEADLOCK FALSE\n"
		q.cfg.Config, q.unreadable = parseConfig(q.argument, q.text)
	}
}

// parseConfig reads a cfg as the Go models need it.
func parseConfig(path, text string) (spec.Config, error) {
	return spec.ParseConfig(path, initNext.ReplaceAllStringFunc(text, func(s string) string {
		return "SPECIFICATION Spec" + strings.Repeat("\n", strings.Count(s, "\n"))
	}))
}

// questions selects the cfgs of a folder when --cfg is absent. With all, these are the cfgs of
// the tier. Otherwise they are the smallest clean cfg of each module, the clean cfgs of the tier
// whose modules were changed, and every changed or new cfg file.
func (f folder) questions(module string, all bool, tier string) ([]question, error) {
	var selected []question
	smallest := map[string]question{}
	for _, name := range slices.Sorted(maps.Keys(f.Cfgs)) {
		q, err := f.ask(name, module)
		if err != nil && module != "" && !slices.Contains(f.Own, module) {
			return nil, err
		} else if err != nil {
			q.cfg.Name, q.problem = specdir.Stem(f.Cfgs[name]), err
		}
		inTier := q.cfg.TierTLC == tier || q.cfg.TierTLC == spec.TierCI
		least, seen := smallest[q.cfg.Module]
		switch {
		case q.text != "", q.problem != nil, inTier && (all || len(q.differs) > 0 && q.cfg.IsClean()):
			selected = append(selected, q)
		case !all && inTier && q.cfg.IsClean() && (!seen || q.cfg.Distinct < least.cfg.Distinct):
			smallest[q.cfg.Module] = q
		}
	}
	for _, module := range slices.Sorted(maps.Keys(smallest)) {
		selected = append(selected, smallest[module])
	}
	if len(selected) == 0 {
		return nil, fmt.Errorf("--spec %s: found no cfg file to check; name one with --cfg", f.Dir)
	}
	for i := range selected {
		selected[i].cfg.Name = f.prefix + selected[i].cfg.Name
	}
	return selected, nil
}
