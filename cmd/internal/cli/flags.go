package cli

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/util/units"
)

// converted is a flag value that normalises its text before the flag's own parser sees it.
type converted struct {
	pflag.Value
	convert func(text string) (string, error)
}

func (c converted) Set(text string) error {
	text, err := c.convert(text)
	if err != nil {
		return err
	}
	return c.Value.Set(text)
}

// Choices limits a declared string flag to names, in any letter case, and completes them.
func Choices(command *cobra.Command, name string, names ...string) {
	flag := command.Flags().Lookup(name)
	flag.Value = converted{flag.Value, func(text string) (string, error) {
		if text == flag.DefValue {
			return text, nil
		}
		return suggest.Pick("value", text, names)
	}}
	Complete(command, name, names...)
}

// Complete lets the shell complete a declared flag with some names.
func Complete(command *cobra.Command, name string, names ...string) {
	// The flag exists, and a second registration would change nothing.
	_ = command.RegisterFlagCompletionFunc(name,
		cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp))
}

// Bytes lets a declared integer flag that counts bytes take a unit, as in 4KiB.
func Bytes(flags *pflag.FlagSet, name string) {
	flag := flags.Lookup(name)
	flag.Value = converted{flag.Value, func(text string) (string, error) {
		n, err := units.ParseSizeIn(text, 1)
		return strconv.FormatInt(n, 10), err
	}}
}

// UnifyDurations makes every duration flag of a command tree parse like the configuration.
func UnifyDurations(command *cobra.Command) {
	unify := func(flag *pflag.Flag) {
		if flag.Value.Type() == "duration" {
			flag.Value = converted{flag.Value, func(text string) (string, error) {
				d, err := units.ParseDuration(text)
				return d.String(), err
			}}
		}
	}
	command.Flags().VisitAll(unify)
	command.PersistentFlags().VisitAll(unify)
	for _, below := range command.Commands() {
		UnifyDurations(below)
	}
}

// FlagError explains an error of the flag parser. An unknown flag gets the nearest known ones.
func FlagError(command *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return Usage(command, "%v", err)
	}
	var names []string
	command.Flags().VisitAll(func(flag *pflag.Flag) { names = append(names, "--"+flag.Name) })
	return Usage(command, "%v, %s", err, suggest.Hint(unknown.GetSpecifiedName(), names))
}
