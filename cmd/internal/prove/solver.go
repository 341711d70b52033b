package prove

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
)

// EnvSolver is the environment variable that names the z3 program, if it is not the one in PATH.
const EnvSolver = "VIEWSTAMP_Z3"

// EnvRequire is the environment variable that, set to 1, makes a missing solver a failure.
const EnvRequire = "VIEWSTAMP_REQUIRE_Z3"

// Required reports whether proofs must not be skipped.
func Required() bool { return os.Getenv(EnvRequire) == "1" }

// Unavailable says that Z3 cannot run on this machine.
type Unavailable struct{ Reason string }

func (u *Unavailable) Error() string {
	return "Z3 is not available: " + u.Reason +
		"; install it with `apt-get install z3` or `pip install z3-solver`"
}

// Solver is the Z3 program.
type Solver struct{ Path, Version string }

// LocateSolver finds Z3. Its error is an *[Unavailable].
func LocateSolver(ctx context.Context) (*Solver, error) {
	name := os.Getenv(EnvSolver)
	if name == "" {
		name = "z3"
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return nil, &Unavailable{"found no program " + name}
	}
	output, err := exec.CommandContext(ctx, path, "--version").Output()
	version := regexp.MustCompile(`^Z3 version (\S+)`).FindSubmatch(output)
	if err != nil || version == nil {
		return nil, &Unavailable{path + " --version does not print a version of Z3"}
	}
	return &Solver{path, string(version[1])}, nil
}

// The solver's answers.
const (
	unsat   = "unsat"
	sat     = "sat"
	unknown = "unknown"
)

// query is one run of the solver.
type query struct {
	script string
	seed   int
	limit  int    // Of Z3's resource count, which does not depend on the machine's speed or load.
	check  string // The command that asks for the answer.
	after  string // Commands whose output is wanted if the answer is sat.
}

type answer struct {
	verdict   string
	resources int
	output    string
}

const proofCheck = "(check-sat-using smt)"

// proofOptions returns the solver's settings for a proof. At first Z3 instantiates quantifiers by
// their triggers only. That is predictable, and an attempt without success usually ends at once.
func proofOptions(modelBased bool) string {
	return fmt.Sprintf("(set-option :auto_config false)(set-option :smt.mbqi %t)\n", modelBased)
}

var resourceCount = regexp.MustCompile(`(?m)^\(:rlimit (\d+)\)$`)

func (q query) text() string {
	return fmt.Sprintf("(set-option :smt.random_seed %d)(set-option :sat.random_seed %[1]d)\n%s"+
		"(set-option :rlimit %d)\n%s\n(get-info :rlimit)\n%s\n",
		q.seed, q.script, q.limit, q.check, q.after)
}

func (s *Solver) run(ctx context.Context, q query) (answer, error) {
	cmd := exec.CommandContext(ctx, s.Path, "-in")
	cmd.Stdin = strings.NewReader(q.text())
	// Most runs are so short that page faults take a third of their time. Huge pages avoid many of
	// those. A setting of the user's comes later, and so prevails. Other C libraries ignore it.
	cmd.Env = append([]string{"GLIBC_TUNABLES=glibc.malloc.hugetlb=1"}, os.Environ()...)
	// The exit status is not 0 if q.after fails for lack of a model, so the output decides.
	output, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return answer{}, context.Cause(ctx)
	}
	verdict, rest, _ := strings.Cut(strings.ReplaceAll(string(output), "\r", ""), "\n")
	count := resourceCount.FindStringSubmatchIndex(rest)
	if count == nil || verdict != unsat && verdict != sat && verdict != unknown {
		return answer{}, fmt.Errorf("run %s: it printed %.200q (%v), expected its verdict",
			s.Path, output, err) //nolint:errorlint // The error may be nil.
	}
	resources, _ := strconv.Atoi(rest[count[2]:count[3]]) // The pattern has only digits.
	return answer{verdict, resources, rest[count[1]:]}, nil
}
