package lincmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/util/units"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// Command returns "viewstamp lin".
func Command(env *cli.Env) *cobra.Command {
	return cli.Parent("lin", "check client histories for linearizability",
		cli.Long(`Check whether what the clients of a system observed is linearizable.
The histories may come from any system.`),
		checkCommand(env))
}

const checkHelp = `Check whether histories are linearizable. A violation is reported with the first
operation that cannot be ordered and a small witness.

FILE is a history, the store directory of a Jepsen or Maelstrom run, or - for standard
input. It may be compressed with gzip or zstd. Format and model are detected and printed.

Models (--model); each key is an object of its own:

  register        read, write, compare-and-set
  kv              get, put, append, delete; also Jepsen's list-append
  versioned-kv    get, delete, and put if the key has a version, as in etcd
  multi-register  transactions that read and write several registers
  set             add, read all elements
  counter         add, read
  mutex           acquire, release
  queue           FIFO enqueue, dequeue
  kafka           send and poll of Jepsen's Kafka workload
  unique-ids      generate an id that no other operation gets
  partition       append to and poll one partition's log
  offsets         store, get and delete a consumer's offset
  metadata        create, delete and look up names with ids
  sessions        requests that are executed at most once

Formats (--from):

  jsonl           this project's JSON lines, as viewstamp sim run --history writes them
  jepsen-edn      history.edn
  jepsen-json     a Jepsen history in JSON
  jepsen-txt      history.txt
  jepsen-log      jepsen.log, or the console output of a run
  jepsen-etcd     jepsen-log with --failed-cas mismatch, for Porcupine's etcd logs
  porcupine-kv    jepsen-edn with --model kv, for Porcupine's key-value histories`

const (
	timeoutDefault = time.Minute
	memoryDefault  = "1024"
	bytesMiB       = 1 << 20
	memoryMiBMax   = 1 << 20 // 1 TiB.
	auto           = "auto"
)

// flags are those of "viewstamp lin check".
type flags struct {
	model, from, keys, initial, nilRead, failedCAS, html, memory string

	initialUnknown bool
	strict         bool
	ignore         []string
	timeout        time.Duration
}

// sizeFlag holds a size as it was typed; parse reads it.
type sizeFlag string

func (s *sizeFlag) String() string { return string(*s) }
func (s *sizeFlag) Type() string   { return "size" }

func (s *sizeFlag) Set(text string) error {
	*s = sizeFlag(text)
	return nil
}

func checkCommand(env *cli.Env) *cobra.Command {
	var f flags
	command := &cobra.Command{
		Use:   "check FILE...",
		Short: "check whether histories are linearizable",
		Long: cli.Long(checkHelp,
			"viewstamp lin check store/latest",
			"viewstamp lin check --initial 0 --nil-read unknown history.edn",
			"viewstamp lin check --html h.html h.jsonl"),
		Args: cli.Some("FILE"),
	}
	set := command.Flags()
	set.StringVar(&f.model, "model", "", "the model; detected if not given")
	set.StringVar(&f.from, "from", auto, "the format")
	set.StringVar(&f.keys, "keys", auto, "where a Jepsen history has its keys:\n"+
		"independent ([KEY VALUE] pairs), field (:key),\n"+
		"map ({:key KEY :value VALUE} or {KEY VALUE}) or none;\n"+
		"in JSON lines, field confirms that only some operations have a key")
	set.StringVar(&f.initial, "initial", "",
		"initial `VALUE` of a register, kv key or counter, in JSON or EDN")
	set.BoolVar(&f.initialUnknown, "initial-unknown", false,
		"let each register or kv key start with any value")
	set.StringVar(&f.nilRead, "nil-read", "empty",
		"what a read of nil shows:\nempty (the register held nil) or unknown (nothing, as in Knossos)")
	set.StringVar(&f.failedCAS, "failed-cas", auto,
		"what a :fail of a cas shows:\nignore (nothing) or mismatch (another value was there)")
	set.StringSliceVar(&f.ignore, "ignore", nil, "leave out the Jepsen operations with this :f")
	set.BoolVar(&f.strict, "strict", false,
		"make a pass undecided if the model has ignored a field of an operation")
	set.StringVar(&f.html, "html", "", "draw the history into this web page")
	set.DurationVar(&f.timeout, "timeout", timeoutDefault,
		"time limit for reading and checking each file; 0 means none")
	set.DurationVar(&f.timeout, "time", timeoutDefault, "the same as --timeout")
	f.memory = memoryDefault
	set.Var((*sizeFlag)(&f.memory), "memory",
		"memory limit for reading and checking, in MiB or with a unit such as 4GiB")
	cli.ShardFlag(set, "the files")
	asJSON := cli.JSONFlag(set)
	command.RunE = func(command *cobra.Command, files []string) error {
		c := &checker{env: env, flags: f, json: *asJSON}
		if err := c.parse(); err != nil {
			return cli.Usage(command, "%v", err)
		}
		if f.html != "" && len(files) != 1 {
			return cli.Usage(command, "--html: got %d histories, expected one", len(files))
		}
		if err := env.Outputs(command, files, "html"); err != nil {
			return err
		}
		return c.run(command, files)
	}
	return command
}

// modelAliases are the names that Knossos, Elle and Maelstrom use.
var modelAliases = map[string]lin.Model{
	"cas-register": lin.Register, "rw-register": lin.Register, "lin-kv": lin.Register,
	"list-append": lin.KV, "fifo-queue": lin.Queue, "lock": lin.Mutex,
	"broadcast": lin.Set, "g-set": lin.Set, "g-counter": lin.Counter, "pn-counter": lin.Counter,
}

// pick returns the named choice, or the zero value for auto.
func pick[S ~string](flag, name string, choices ...S) (S, error) {
	if name == "" || name == auto {
		return "", nil
	}
	return suggest.Pick("--"+flag, name, choices)
}

// parse turns the flags into the options of the library.
func (c *checker) parse() (err error) {
	f, load := c.flags, &c.load
	load.Model = modelAliases[strings.ToLower(f.model)]
	if load.Model == "" {
		load.Model, err = pick("model", f.model, lin.AllModels()...)
		if err != nil {
			return err
		}
	}
	format, formatErr := pick("from", f.from, lin.Formats()...)
	keys, keysErr := pick("keys", f.keys, lin.KeysIndependent, lin.KeysField, lin.KeysMap,
		lin.KeysNone)
	cas, casErr := pick("failed-cas", f.failedCAS, lin.FailedCASIgnore, lin.FailedCASMismatch)
	nilRead, nilErr := pick("nil-read", f.nilRead, "empty", "unknown")
	if err := cmp.Or(formatErr, keysErr, casErr, nilErr); err != nil {
		return err
	}
	load.Format, load.Keys, load.FailedCAS = format, keys, cas
	c.check.NilReadUnknown, c.check.Order = nilRead == "unknown", c.json || f.html != ""
	c.check.InitialUnknown = f.initialUnknown
	if f.initialUnknown && f.initial != "" {
		return errors.New("--initial and --initial-unknown cannot be combined; choose one")
	}
	if f.initial != "" {
		c.check.Initial, err = lin.ParseValue(f.initial)
		if err != nil {
			return fmt.Errorf("--initial: %w", err)
		}
	}
	for _, name := range f.ignore {
		load.Ignore = append(load.Ignore, strings.TrimPrefix(name, ":"))
	}
	//nolint:exhaustive // The other keys have no entry.
	fixed := map[lin.Format]lin.Model{
		lin.FormatJepsenEtcd: lin.Register, lin.FormatPorcupineKV: lin.KV,
	}[load.Format]
	memory, err := units.ParseSizeIn(f.memory, bytesMiB)
	load.MemoryMaxBytes = uint64(memory)
	switch {
	case err != nil:
		return fmt.Errorf("--memory %s: %w", f.memory, err)
	case memory < bytesMiB || memory > memoryMiBMax*bytesMiB:
		return fmt.Errorf("--memory %s: expected 1 to %d MiB", f.memory, memoryMiBMax)
	case f.timeout < 0:
		return fmt.Errorf("--timeout %v: expected at least 0", f.timeout)
	case fixed != "" && load.Model != "" && load.Model != fixed:
		return fmt.Errorf("--model %s: format %s has model %s", f.model, f.from, fixed)
	}
	return nil
}
