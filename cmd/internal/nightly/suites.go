package main

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/spec"
	"github.com/viewstamp/viewstamp/traces/mutants"
	"github.com/viewstamp/viewstamp/traces/refine"
)

// suite is the unit that runs, is recorded and is skipped as a whole.
type suite struct {
	// name is FAMILY/MEMBER, or a single word.
	name string
	// commands run in turn, each in a shell at the root of the tree, until one does not pass. The
	// programs viewstamp and lab on their PATH are built from the tree.
	commands []string
	// needs are the programs that must be on the PATH, and may include needsRoot and needsJar.
	needs []string
	// inputs are the files that can change the verdict.
	inputs inputs
	// oneCore is set if it uses one processor, so that other such suites can run beside it.
	oneCore bool
}

const (
	// needsRoot stands among the needs of a suite for the rights of root.
	needsRoot = "root"
	// needsJar stands among them for TLC's jar, which is cached or can be fetched.
	needsJar = "TLC's jar"
	// proofFamily has the suites that the gate requires to be current.
	proofFamily = "proof"
	// These divide the full set, the lab and the search for mutants into suites of some ten minutes.
	fullShards, labShards, swarmShards = 4, 8, 8
)

var (
	needsTLC   = []string{"java", "javac", needsJar}
	needsProof = []string{"java", "javac", needsJar, "z3"}
	needsLab   = []string{needsRoot, "ip", "nft", "mkfs.ext4", "busybox"}
)

func (s suite) family() string {
	family, _, _ := strings.Cut(s.name, "/")
	return family
}

// allSuites returns the suites in the order in which they run. Those that a change is most likely
// to break come first, and the hours of model checking come last.
func allSuites(t *tree) ([]suite, error) {
	manifest, err := spec.Read()
	if err != nil {
		return nil, err
	}
	proofs, err := proofSuites()
	if err != nil {
		return nil, err
	}
	pages, err := pageSuites(t.fsys, t.files)
	if err != nil {
		return nil, err
	}
	cfgs, err := cfgSuites(manifest)
	if err != nil {
		return nil, err
	}
	swarm, err := swarmSuites(t)
	if err != nil {
		return nil, err
	}
	return slices.Concat(proofs, testSuites(t), fullSuites(), targetSuites(), pages, labSuites(),
		swarm, coreSuites(), cfgs), nil
}

// proofSuites returns one suite for each proof. A stale proof stops the gate, so the inputs are
// only the modules, their parser and the prover, and not all that the prover imports.
func proofSuites() ([]suite, error) {
	var suites []suite
	for _, module := range prove.Proved(spec.Files()) {
		files, err := moduleFiles(module + prove.Suffix)
		if err != nil {
			return nil, err
		}
		suites = append(suites, suite{
			name:     proofFamily + "/" + module,
			commands: []string{"viewstamp prove --confirm 300 " + module},
			needs:    needsProof,
			inputs:   inputs{sources: append(files, "internal/tla/prove", "internal/tla/sany")},
		})
	}
	return suites, nil
}

// testSuites returns one suite of long tests for each top-level folder that has tests.
func testSuites(t *tree) []suite {
	var suites []suite
	for _, folder := range t.testedFolders() {
		packages, in := "./"+folder+"/...", inputs{tests: []string{folder}}
		switch folder {
		case "cmd", "docs", "examples", "internal":
			in = inputs{code: true, prose: true} // These tests build programs and read the manual.
		case "traces":
			// A pattern skips a folder named testdata. The tests of the mutants compile the server.
			packages, in = packages+" ./traces/testdata", inputs{code: true}
		}
		suites = append(suites, suite{
			name:     "tests/" + folder,
			commands: []string{fmt.Sprintf("make test-full PACKAGES='%s'", packages)},
			needs:    needsProof,
			inputs:   in,
		})
	}
	for _, folder := range []string{"impl", "internal/runtime", "linearizability", "replicate"} {
		suites = append(suites, suite{
			name:     "race/" + path.Base(folder),
			commands: []string{"make race RACE=./" + folder + "/..."},
			needs:    []string{"cc"},
			inputs:   inputs{tests: []string{folder}},
		})
	}
	return suites
}

// fullSuites returns the shards of "viewstamp verify --full", and the mutants that it leaves out.
func fullSuites() []suite {
	var suites []suite
	for shard := 1; shard <= fullShards; shard++ {
		suites = append(suites, suite{
			name:     fmt.Sprint("full/", shard),
			commands: []string{fmt.Sprintf("viewstamp verify --full --shard %d/%d", shard, fullShards)},
			needs:    needsProof,
			inputs:   inputs{code: true},
		})
	}
	return append(suites, suite{
		name:     "mutants/code",
		commands: []string{"viewstamp check --code-mutants"},
		inputs:   inputs{code: true},
	})
}

// swarmSuites returns the shards of the search for the mutants that the simulators must find.
func swarmSuites(t *tree) ([]suite, error) {
	var names, files [swarmShards][]string
	next := 0
	for _, file := range t.files {
		name, isPatch := strings.CutSuffix(path.Base(file), ".patch")
		if !isPatch || !within(file, mutants.Folder) {
			continue
		}
		text, err := fs.ReadFile(t.fsys, file)
		if err != nil {
			return nil, err
		}
		patch, err := mutants.Parse(name, string(text))
		if err != nil {
			return nil, err
		}
		if len(patch.Concerns()) > 0 {
			names[next], files[next] = append(names[next], name), append(files[next], file)
			next = (next + 1) % swarmShards
		}
	}
	var suites []suite
	for i := range swarmShards {
		suites = append(suites, suite{
			name: fmt.Sprint("mutants/swarm/", i+1),
			commands: []string{
				"viewstamp check --code-mutants --by-swarm --name " + strings.Join(names[i], ","),
			},
			inputs: inputs{programs: []string{"traces/mutants"}, sources: files[i]},
		})
	}
	return suites, nil
}

// targetSuites returns the suites that are one target of the Makefile each.
func targetSuites() []suite {
	target := func(name string, in inputs, needs ...string) suite {
		return suite{name: name, commands: []string{"make " + name}, needs: needs, inputs: in}
	}
	product, storage := inputs{product: true}, inputs{tests: []string{"impl"}}
	examples := inputs{product: true, tests: []string{"examples"}}
	members := inputs{product: true, tests: []string{"cmd/internal/cli/member", "examples"}}
	return []suite{
		target("test-web", product, "npm", "chromium"),
		target("interop", product, "python3"),
		target("interop-crate", product, "cargo"),
		target("examples", examples, "python3"),
		target("examples-full", examples, "python3"),
		target("test-coverage", inputs{tests: []string{"cmd/viewstamp/verify"}}),
		target("test-counterexamples", inputs{tests: []string{"cmd/viewstamp/verify"}}, needsTLC...),
		target("test-unreduced", inputs{tests: []string{"traces/refine"}}),
		target("test-faults", storage),
		target("soak", storage),
		target("members", members),
		target("fuzz", inputs{code: true}),
	}
}

// places describes, for each kind of slow block in the manual, the target that runs it.
var places = map[string]struct {
	target string
	needs  []string
}{
	"long":       {"test-docs", slices.Concat(needsProof, []string{"mvn", "python3"})},
	"clone":      {"test-install", []string{"git", "java"}},
	"slurm":      {"test-slurm", []string{needsRoot, "slurmd"}},
	"kubernetes": {"test-kubernetes", []string{"etcd", "kube-apiserver", "kubectl"}},
	"systemd":    {"test-systemd", []string{needsRoot, "systemd-nspawn"}},
}

// pageSuites returns one suite for each page of the manual and each kind of slow block on it.
func pageSuites(fsys fs.FS, files []string) ([]suite, error) {
	var suites []suite
	for _, file := range files {
		if file != "README.md" && !(within(file, "docs") && isProse(file)) {
			continue
		}
		text, err := fs.ReadFile(fsys, file)
		if err != nil {
			return nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(places)) {
			if !strings.Contains(string(text), "\n```console in="+name) {
				continue
			}
			place, page := places[name], strings.ReplaceAll(file, "/", "_")
			suites = append(suites, suite{
				name:     "page/" + name + "/" + strings.TrimSuffix(path.Base(file), ".md"),
				commands: []string{"make " + place.target + " PAGE=" + page},
				needs:    place.needs,
				inputs: inputs{
					product: true, tests: []string{"docs"}, sources: []string{file},
					code: name == "clone", // Those pages run the tests.
				},
			})
		}
	}
	return suites, nil
}

// labSuites returns the shards of the lab. Its scenarios mostly wait, so three run at once.
func labSuites() []suite {
	var suites []suite
	for shard := 1; shard <= labShards; shard++ {
		suites = append(suites, suite{
			name:     fmt.Sprint("lab/", shard),
			commands: []string{fmt.Sprintf("lab -jobs 3 -shard %d/%d", shard, labShards)},
			needs:    needsLab,
			inputs: inputs{
				programs: []string{"cmd/internal/lab", "cmd/viewstamp"},
				sources:  []string{"examples", "docs/how-to/operate.md"},
			},
		})
	}
	return suites
}

// coreSuites returns the searches of real cores that the full set leaves out.
func coreSuites() []suite {
	var suites []suite
	for _, cfg := range refine.Cfgs() {
		if cfg.Nightly {
			suites = append(suites, suite{
				name:     "core/" + strings.TrimPrefix(cfg.Name, "core-"),
				commands: []string{"viewstamp check --core --cfg " + cfg.Name},
				inputs:   inputs{programs: []string{"traces/refine"}},
			})
		}
	}
	return suites
}

// goEngine has the Go models and the code that searches them. All that they import would include
// every specification, so a change to one module would repeat the searches of all.
var goEngine = []string{
	"model", "internal/check/account", "internal/check/candidates", "internal/check/coremodel",
	"internal/tla/tlccfg", "internal/util/lists",
}

// cfgSuites returns the model checks that the full set leaves out. The cfgs of a module share one
// suite for each engine. Only the Go model searches a cfg that is long even for it. TLC would need
// six more hours to repeat those searches, and the smaller cfgs already compare the two engines.
func cfgSuites(manifest *spec.Manifest) ([]suite, error) {
	var suites []suite
	add := func(name, engine string, cfg spec.Cfg, needs []string, checker ...string) error {
		at := slices.IndexFunc(suites, func(s suite) bool { return s.name == name })
		if at < 0 {
			files, err := moduleFiles(cfg.Module)
			if err != nil {
				return err
			}
			files = append(files, "spec/manifest/"+cfg.Module+".json", "spec/cfg/"+cfg.Module)
			at = len(suites)
			suites = append(suites, suite{
				name: name, needs: needs, inputs: inputs{sources: append(files, checker...)},
				oneCore: engine == "tlc", // Only one worker finds the depth that the manifest records.
			})
		}
		suites[at].commands = append(suites[at].commands,
			"viewstamp check --engine "+engine+" --cfg "+cfg.Name)
		return nil
	}
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool { return c.Tier == spec.TierNightly }) {
		if err := add("go/"+cfg.Module, "go", cfg, nil, goEngine...); err != nil {
			return nil, err
		}
	}
	inTLC := func(c spec.Cfg) bool { return c.TierTLC == spec.TierNightly && c.Tier == spec.TierCI }
	for _, cfg := range manifest.Select(inTLC) {
		// This file pins the version of TLC.
		if err := add("tlc/"+cfg.Module, "tlc", cfg, needsTLC, "model/tlc/tools.go"); err != nil {
			return nil, err
		}
	}
	return suites, nil
}

// moduleFiles returns the paths of a TLA+ module and of those that it uses.
func moduleFiles(module string) ([]string, error) {
	files, err := spec.ModuleFiles(module)
	var paths []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		paths = append(paths, "spec/"+name)
	}
	return paths, err
}
