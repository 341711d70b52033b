package command

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/viewstamp/viewstamp/model/explore"
)

func (r run[S, A]) export(path []explore.Step[S, A], stdout io.Writer) error {
	for _, format := range []struct {
		file  string
		write func(*bytes.Buffer) error
	}{
		{r.tla, func(b *bytes.Buffer) error {
			module, err := explore.ModuleOfFile(r.tla)
			if err != nil {
				return err
			}
			return explore.WriteTLA(b, module, r.model, path)
		}},
		{r.itf, func(b *bytes.Buffer) error { return explore.WriteITF(b, r.model.Name, r.model, path) }},
		{r.mermaid, func(b *bytes.Buffer) error {
			err := explore.WriteMermaid(b, []string{cmp.Or(r.model.Name, "model")}, path, nil)
			if warning := explore.MermaidWarning(b.Bytes()); warning != "" {
				fmt.Fprintln(r.stderr, "warning:", warning)
			}
			return err
		}},
	} {
		if format.file == "" {
			continue
		}
		var text bytes.Buffer
		err := format.write(&text)
		if err == nil && format.file == "-" {
			_, err = text.WriteTo(stdout)
		} else if err == nil {
			err = os.WriteFile(format.file, text.Bytes(), 0o644)
		}
		if err != nil {
			return fmt.Errorf("write the counterexample: %w", err)
		}
	}
	return nil
}
