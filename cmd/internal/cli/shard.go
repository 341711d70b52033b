package cli

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math/bits"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// ShardsMax bounds N in --shard I/N. "verify --full" has about as many jobs.
const ShardsMax = 1000

// Shard names part Index of Count parts, counted from 1. It is the value of --shard.
type Shard struct {
	Index int `json:"index"`
	Count int `json:"count"`
}

// ShardFlag adds --shard. work names what the command splits, such as "the seeds".
func ShardFlag(flags *pflag.FlagSet, work string) {
	flags.Var(&Shard{}, "shard", "run only part `I/N` of "+work+
		", counted from 1; see 'viewstamp report merge'")
}

// Set reads I/N.
func (s *Shard) Set(text string) error {
	_, err := fmt.Sscanf(text, "%d/%d", &s.Index, &s.Count)
	if err != nil || text != s.String() || !s.Valid() {
		return fmt.Errorf("expected I/N with 1 <= I <= N <= %d, such as 2/8", ShardsMax)
	}
	return nil
}

// Valid reports whether --shard accepts s.
func (s *Shard) Valid() bool { return 1 <= s.Index && s.Index <= s.Count && s.Count <= ShardsMax }

// String returns I/N, or nothing for the zero value.
func (s *Shard) String() string {
	if s.Count == 0 {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.Index, s.Count)
}

// Type is the kind of the flag's value.
func (s *Shard) Type() string { return "string" }

// Part is what a shard adds to its JSON report. The zero value stands for an unsharded run.
type Part struct {
	Shard *Shard `json:"shard,omitempty"`
	Whole *Whole `json:"whole,omitempty"`
}

// Whole describes the run that a shard belongs to.
type Whole struct {
	// Command is the unsharded command line, without the flags that only affect output.
	Command string `json:"command"`
	// Build is the SHA-256 of the executable. A version does not tell development builds apart.
	Build string `json:"build"`
	// Plan is a digest of all jobs, where the command line does not determine them.
	Plan string `json:"plan,omitempty"`
	// Files has the SHA-256 of each module and cfg of the user's that the shard has read, by path.
	Files map[string]string `json:"files,omitempty"`
	// Coverage holds, for each coverage check, what the whole run must reach and whether this
	// shard reached it.
	Coverage map[string]map[string]bool `json:"coverage,omitempty"`
}

// PartOf reads the flag that [ShardFlag] added.
func PartOf(command *cobra.Command) (Part, error) {
	shard, _ := command.Flags().Lookup("shard").Value.(*Shard)
	if shard.Count == 0 {
		return Part{}, nil
	}
	build, err := executableSHA256()
	if err != nil {
		return Part{}, fmt.Errorf("--shard: identify this build: %w", err)
	}
	return Part{shard, &Whole{
		Command: commandLine(command), Build: build, Coverage: map[string]map[string]bool{},
	}}, nil
}

// Range returns the shard's contiguous share of from..to, both included. Shares differ in size
// by at most one. items names what is counted, for the error if a share would be empty.
func (p Part) Range(from, to uint64, items string) (first, last uint64, err error) {
	if p.Shard == nil {
		return from, to, nil
	}
	total, count := to-from+1, uint64(p.Shard.Count)
	if total < count {
		return 0, 0, fmt.Errorf("--shard %s: found %d %s, expected at least one for each shard; "+
			"use fewer shards", p.Shard, total, items)
	}
	start := func(shardsBefore int) uint64 {
		high, low := bits.Mul64(total, uint64(shardsBefore))
		offset, _ := bits.Div64(high, low, count)
		return from + offset
	}
	return start(p.Shard.Index - 1), start(p.Shard.Index) - 1, nil
}

// Share is [Part.Range] for a list that is not empty.
func Share[T any](p Part, list []T, items string) ([]T, error) {
	first, last, err := p.Range(0, uint64(len(list)-1), items)
	return list[first : last+1], err
}

// Sections returns the shard's share of a plan, and records the digest of the whole plan.
func (p Part) Sections(plan []runner.Section) []runner.Section {
	if p.Shard == nil {
		return plan
	}
	digest := sha256.New()
	for _, section := range plan {
		for _, job := range section.Jobs {
			fmt.Fprintln(digest, job.Name, job.Engine, job.Cost)
		}
	}
	p.Whole.Plan = fmt.Sprintf("%x", digest.Sum(nil))
	return runner.Shard(plan, p.Shard.Index, p.Shard.Count)
}

var executableSHA256 = sync.OnceValues(func() (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", err
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	digest := sha256.New()
	_, err = io.Copy(digest, file)
	return fmt.Sprintf("%x", digest.Sum(nil)), multierr.Combine(err, file.Close())
})

// commandLine returns the command with its flags in alphabetical order.
func commandLine(command *cobra.Command) string {
	words := []string{command.CommandPath()}
	command.Flags().Visit(func(flag *pflag.Flag) {
		value := flag.Value.String()
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case slices.Contains([]string{"shard", "json", "verbose", "save", "html"}, flag.Name):
		case flag.NoOptDefVal == "":
			words = append(words, "--"+flag.Name, ShellWord(value))
		case value == flag.NoOptDefVal:
			words = append(words, "--"+flag.Name)
		default:
			words = append(words, "--"+flag.Name+"="+ShellWord(value))
		}
	})
	for _, argument := range command.Flags().Args() {
		words = append(words, ShellWord(argument))
	}
	return strings.Join(words, " ")
}

var plainWord = regexp.MustCompile(`^[\w./=:,-]+$`)

// ShellWord quotes a text as one word of the shell.
func ShellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	if Escape(text) != text { // The shell turns the escape sequences back into the characters.
		return "$'" + Escape(strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(text)) + "'"
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
