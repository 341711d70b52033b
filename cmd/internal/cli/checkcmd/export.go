package checkcmd

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/internal/web"
	"github.com/viewstamp/viewstamp/model/explore"
)

// outputFlags name files that check writes.
var outputFlags = []string{"trace", "tla", "itf", "mermaid", "html", "save"}

// exports are the files that a counterexample is written to; empty names ask for none.
type exports struct {
	trace, tla, itf, mermaid, html string
}

func (e *exports) flags(flags *pflag.FlagSet) {
	flags.StringVar(&e.trace, "trace", "",
		"write the counterexample to this file as a trace (module VSR only)")
	flags.StringVar(&e.tla, "tla", "", "write the counterexample to this file as a TLA+ module")
	flags.StringVar(&e.itf, "itf", "",
		"write the counterexample to this file in the Informal Trace Format")
	flags.StringVar(&e.mermaid, "mermaid", "",
		"write the counterexample to this file as a Mermaid diagram")
	flags.StringVar(&e.html, "html", "",
		"write the counterexample to this file as a web page (your spec, Core or VSR)")
}

func (e exports) any() bool { return e != exports{} }

func (e exports) validate(command *cobra.Command) error {
	for _, flag := range []struct{ name, file string }{
		{"--trace", e.trace},
		{"--tla", e.tla},
		{"--itf", e.itf},
		{"--mermaid", e.mermaid},
		{"--html", e.html},
	} {
		if flag.file == "" || flag.file == cli.Dash {
			continue
		}
		if info, err := os.Stat(flag.file); err == nil && info.IsDir() {
			return cli.Usage(command, "%s %s is a folder, expected a file", flag.name, flag.file)
		}
		if err := cli.Writable(flag.file); err != nil {
			return fmt.Errorf("%s %s: %w", flag.name, flag.file, err)
		}
	}
	if _, err := explore.ModuleOfFile(e.tla); e.tla != "" && err != nil {
		return cli.Usage(command, "--tla: %v", err)
	}
	return nil
}

// hasPage reports whether --html can draw a counterexample of a cfg.
func hasPage(cfg spec.Cfg) bool {
	return check.HasTraces(cfg) || strings.HasPrefix(cfg.Module, "Core")
}

// refusePage refuses --html for a cfg without a page. It names a cfg of the same mutant that has
// one, if there is any.
func refusePage(command *cobra.Command, manifest *spec.Manifest, cfg spec.Cfg) error {
	remedy := "--mermaid"
	drawn := manifest.Select(func(c spec.Cfg) bool {
		return cfg.Mutant != "" && c.Mutant == cfg.Mutant && hasModel(c) && hasPage(c)
	})
	if len(drawn) > 0 {
		remedy = "--cfg " + drawn[0].Name + " for a page of this mutant"
	}
	return cli.Usage(command,
		"--html supports only modules Core and VSR, but cfg %s is of module %s; use %s",
		cfg.Name, cfg.Module, remedy)
}

// end ends the report, and then exports the counterexample if the flags ask for that.
// told is its explanation, or nil.
func (t *tool) end(
	report *cli.Report, e exports, found *check.Counterexample, told *explained,
) error {
	verdict := report.End()
	if !e.any() {
		return verdict
	}
	return cmp.Or(t.export(e, found, told), verdict)
}

// export writes a counterexample in each form that is asked for.
func (t *tool) export(e exports, found *check.Counterexample, told *explained) error {
	if found == nil {
		fmt.Fprintln(t.Stderr, "viewstamp: found no counterexample, so no file was written")
		return nil
	}
	what := "counterexample"
	if told != nil && told.isHarmless {
		what = "run"
	}
	for _, form := range []struct {
		file  string
		write func(file string) error
	}{
		{e.trace, func(file string) error {
			trace, err := verify.CounterexampleTrace(found)
			if err != nil {
				return err
			}
			return t.WriteTrace(file, trace)
		}},
		{e.tla, func(file string) error { return t.writeFormat(file, found, check.FormatTLA) }},
		{e.itf, func(file string) error { return t.writeFormat(file, found, check.FormatITF) }},
		{e.mermaid, func(file string) error {
			if told != nil {
				return t.write(file, true, told.folder.RelocateOutput(told.WriteMermaid))
			}
			return t.writeFormat(file, found, check.FormatMermaid)
		}},
		{e.html, func(file string) error {
			if told != nil {
				draw := func(w io.Writer) error { return told.WritePage(w, told.page) }
				return t.write(file, false, told.folder.RelocateOutput(draw))
			}
			return t.writePage(file, found)
		}},
	} {
		if form.file == "" {
			continue
		}
		if err := form.write(form.file); err != nil {
			return err
		}
		fmt.Fprintf(t.Stderr, "viewstamp: %s of %s written to %s\n", what,
			web.Counted(found.States, "state"), form.file)
	}
	return nil
}

func (t *tool) writePage(file string, found *check.Counterexample) error {
	page, trace, err := verify.CounterexamplePage(found)
	if err != nil {
		return err
	}
	var text bytes.Buffer
	if err := page.Write(&text, trace); err != nil {
		return err
	}
	return t.WriteFile(file, text.Bytes())
}

func (t *tool) writeFormat(file string, found *check.Counterexample, format check.Format) error {
	module, err := explore.ModuleOfFile(file)
	if err != nil { // validate has warned.
		module = check.TLAModule
	}
	return t.write(file, format == check.FormatMermaid, func(w io.Writer) error {
		return found.WriteNamed(w, format, module)
	})
}

// write saves what a function writes, unless that fails.
func (t *tool) write(file string, isMermaid bool, content func(io.Writer) error) error {
	var text bytes.Buffer
	if err := content(&text); err != nil {
		return err
	}
	if warning := explore.MermaidWarning(text.Bytes()); isMermaid && warning != "" {
		fmt.Fprintln(t.Stderr, "viewstamp: warning:", warning)
	}
	if err := t.WriteFile(file, text.Bytes()); err != nil {
		return fmt.Errorf("write counterexample: %w", err)
	}
	return nil
}
