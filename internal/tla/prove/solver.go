package prove

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// This file finds Z3, and runs one query on it. A query is a script that asserts some formulas. Z3
// answers "unsat" if they contradict each other, "sat" if it has values for them, and "unknown" if
// it gives up. Only "unsat" ever counts as a proof.
//
// The verdict must be the first line that Z3 prints. If Z3 rejects a command of the script, its
// complaint comes first, and the query is an error. The limit of a query counts Z3's own units of
// work, so a busy machine gives the same verdict as an idle one.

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

// Solver is the Z3 program. Its methods may be called concurrently.
type Solver struct {
	// Path is the program's file, and Version is what it reports, such as 4.8.12.
	Path, Version string

	// mutex guards idle.
	mutex sync.Mutex
	// idle has the processes that have answered their last query. Starting a process costs more
	// than most obligations, so the next query takes one of these.
	idle []*process
}

// LocateSolver finds Z3. Its error is an *[Unavailable]. The caller must call [Solver.Close].
func LocateSolver(ctx context.Context) (*Solver, error) {
	name := cmp.Or(os.Getenv(EnvSolver), "z3")
	path, err := exec.LookPath(name)
	if err != nil {
		return nil, &Unavailable{"found no program " + name}
	}
	output, err := exec.CommandContext(ctx, path, "--version").Output()
	version := regexp.MustCompile(`^Z3 version (\S+)`).FindSubmatch(output)
	if err != nil || version == nil {
		return nil, &Unavailable{path + " --version does not print a version of Z3"}
	}
	return &Solver{Path: path, Version: string(version[1])}, nil
}

// The solver's answers.
const (
	unsat   = "unsat"
	sat     = "sat"
	unknown = "unknown"
)

// query is one run of the solver.
type query struct {
	// script declares the symbols, and asserts the formulas.
	script string
	// seed is the solver's random seed.
	seed int
	// limit bounds Z3's resource count, which does not depend on the machine's speed or load.
	limit int
	// check is the command that asks for the answer.
	check string
	// after has commands whose output is wanted if the answer is sat.
	after string
	// method is how the solver instantiates quantifiers.
	method method
}

// answer is the outcome of a query.
type answer struct {
	// verdict is unsat, sat or unknown.
	verdict string
	// resources is the work that Z3 has done, in the units of the limit.
	resources int
	// output is what the commands in the query's field after have printed.
	output string
}

// proofCheck asks Z3's core solver directly, so that Z3 does not choose a tactic by the form of the
// script.
const proofCheck = "(check-sat-using smt)"

var resourceCount = regexp.MustCompile(`(?m)^\(:rlimit (\d+)\)$`)

// text returns the solver's input. Options outlast (reset), so each query sets all that any sets.
func (q query) text() string {
	return fmt.Sprintf("(set-option :smt.random_seed %d)(set-option :sat.random_seed %[1]d)\n"+
		"(set-option :auto_config false)(set-option :smt.ematching %t)(set-option :smt.mbqi %t)\n"+
		"(set-option :rlimit 0)\n%s(set-option :rlimit %d)\n%s\n(get-info :rlimit)\n%s\n",
		q.seed, q.method != byModels, q.method != byTriggers, q.script, q.limit, q.check, q.after)
}

// run has a process answer a query. A process that has failed is stopped, and not used again.
func (s *Solver) run(ctx context.Context, q query) (answer, error) {
	p, err := s.take()
	if err != nil {
		return answer{}, err
	}
	output, err := p.ask(ctx, q.text())
	verdict, rest, _ := strings.Cut(strings.ReplaceAll(output, "\r", ""), "\n")
	count := resourceCount.FindStringSubmatchIndex(rest)
	if err == nil && (count == nil || verdict != unsat && verdict != sat && verdict != unknown) {
		err = errors.New("expected its verdict")
	}
	if err != nil {
		p.stop()
		if ctx.Err() != nil {
			return answer{}, context.Cause(ctx)
		}
		return answer{}, fmt.Errorf("run %s: it printed %.200q: %w", s.Path, output, err)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.idle = append(s.idle, p)
	resources, _ := strconv.Atoi(rest[count[2]:count[3]]) // The pattern has only digits.
	return answer{verdict, resources, rest[count[1]:]}, nil
}

// take returns an idle process, or a new one.
func (s *Solver) take() (*process, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	last := len(s.idle) - 1
	if last < 0 {
		return startProcess(s.Path)
	}
	p := s.idle[last]
	s.idle = s.idle[:last]
	return p, nil
}

// Close ends the solver's processes. No query may be running.
func (s *Solver) Close() {
	for _, p := range s.idle {
		p.stop()
	}
	s.idle = nil
}
