package tracecmd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/drive/coredrive"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

const playHelp = `Play runs of spec/Core.tla on real hosts, which have the server's boot and
write-ahead log on disks in memory. Core judges every step that they take. RUN is one of these:

  a mutant of Core   the hosts must follow its counterexample, and refuse the bad step
  a run of CoreRuns  the hosts must follow it to its end
  a stored run       a regression test: a file that --save has written, or one of the project's,
                     such as iggy_4632 or just 4632

--walks lets Core choose each next step at random. A walk that fails is shrunk, and --save keeps
it as a stored run. Without RUN and --walks, the command plays all runs and 500 walks.

In a stored run, a Restart says what happens to the disk. 2@1 is op 2 of view 1.

  landed=appends|wal|superblock  how far the writes in flight get; by default none begins
  marker                         the log has recorded that its last batch is synced
  power_loss=PART torn=2@1       the page cache is lost, and of that op's unsynced batch the
                                 first sector, the whole batch, the tail from there, or nothing
  corrupt_body=2@1               also corrupt_header, and corrupt_batch for both of its indexes
  corrupt_log_view=1             the state records from that log view on are corrupt
  corrupt_end, corrupt_snapshot  the bytes behind the log are corrupt, or each snapshot is

A run is undecided if one of its faults strikes nothing. With version=2 and down=r1 in its first
line, r1 stops permanently after the last step, and the other hosts must execute a new write.`

// defaultWalks take about three seconds.
const defaultWalks = 500

// playFlags are the flags of "trace play".
type playFlags struct {
	// walks is the number of walks.
	walks int
	// seed chooses their steps.
	seed uint64
	// save is the file for the run that has failed or was played, or "".
	save string
}

func (t *tool) tracePlay() *cobra.Command {
	command := &cobra.Command{
		Use:   "play [RUN...]",
		Short: "check that real hosts follow the runs of Core",
		Long: cli.Long(playHelp,
			"viewstamp trace play 4632",
			"viewstamp trace play --walks 100 --seed 7",
			"viewstamp trace play core_longest_log --save longest.run",
			"viewstamp trace play longest.run"),
		Args: cobra.ArbitraryArgs,
	}
	var f playFlags
	flags := command.Flags()
	flags.IntVar(&f.walks, "walks", 0, "number of random walks")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the walks")
	flags.StringVar(&f.save, "save", "",
		"write the first run that fails to this file, shrunk; or the only run, if it passes")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, names []string) error {
		subjects, err := f.subjects(command, names)
		if err != nil {
			return err
		}
		report, ctx := t.NewReport("trace play", *asJSON), command.Context()
		report.Details = len(names) > 0
		var kept *coredrive.Run
		for i := 0; i < len(subjects) && ctx.Err() == nil; i++ {
			begin := time.Now()
			c, run, err := subjects[i].Check(ctx)
			c = runner.Conclude(ctx, c, err)
			if kept == nil && (c.Status == runner.Failed || len(subjects) == 1) {
				kept = run
			}
			if !report.Details && c.Status != runner.Failed {
				c.Detail = ""
			}
			c.Seconds = time.Since(begin).Seconds()
			report.Add(c)
		}
		report.Total()
		if err := t.saveRun(f.save, kept); err != nil {
			return err
		}
		return report.End()
	}
	return command
}

// subjects returns what the command line asks to play.
func (f *playFlags) subjects(command *cobra.Command, names []string) ([]coredrive.Subject, error) {
	hasWalks := command.Flags().Changed("walks")
	switch {
	case hasWalks && f.walks < 1:
		return nil, cli.Usage(command, "--walks is %d, expected at least 1", f.walks)
	case command.Flags().Changed("seed") && !hasWalks && len(names) > 0:
		return nil, cli.Usage(command, "--seed chooses only the walks; add --walks N")
	case f.save != "":
		if err := cli.Writable(f.save); err != nil {
			return nil, fmt.Errorf("--save: %w", err)
		}
	}
	own, err := ownSubjects()
	if err != nil {
		return nil, err
	}
	if len(names) == 0 && !hasWalks {
		return append(own, coredrive.OfWalks(f.seed, defaultWalks)), nil
	}
	var all []coredrive.Subject
	for _, name := range names {
		found, err := findSubjects(own, name)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if hasWalks {
		all = append(all, coredrive.OfWalks(f.seed, f.walks))
	}
	return all, nil
}

// ownSubjects returns the project's scripts and stored runs.
func ownSubjects() ([]coredrive.Subject, error) {
	scripts, err := check.CoreRuns()
	if err != nil {
		return nil, err
	}
	stored, err := coredrive.StoredRuns()
	subjects := lists.Map(scripts, coredrive.OfScript)
	return append(subjects, lists.Map(stored, coredrive.OfStored)...), err
}

// findSubjects returns the subjects that have a name. A name with a dot or a slash is a file.
func findSubjects(own []coredrive.Subject, name string) ([]coredrive.Subject, error) {
	if strings.ContainsAny(name, `./\`) {
		text, err := input.ReadFile(name)
		if err != nil {
			return nil, err
		}
		run, err := coredrive.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		return []coredrive.Subject{coredrive.OfStored(coredrive.Stored{Run: run, Name: name})}, nil
	}
	known := slices.Concat(lists.Map(own, func(s coredrive.Subject) []string { return s.Names })...)
	name, err := suggest.Pick("run", name, lists.Unique(known))
	return lists.Filter(own, func(s coredrive.Subject) bool {
		return slices.Contains(s.Names, name)
	}), err
}

// saveRun writes a stored run, if the user has named a file. It says on stderr what it has done.
func (t *tool) saveRun(file string, run *coredrive.Run) error {
	switch {
	case file == "":
		return nil
	case run == nil:
		fmt.Fprintf(t.Stderr, "viewstamp: %s was not written, because there is no run to keep\n", file)
		return nil
	}
	if err := os.WriteFile(file, []byte(run.String()), 0o644); err != nil {
		return fmt.Errorf("--save: %w", err)
	}
	fmt.Fprintf(t.Stderr, "viewstamp: saved a run of %d steps in %s\n", len(run.Steps), file)
	return nil
}
