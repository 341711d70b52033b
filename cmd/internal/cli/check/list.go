package check

import (
	"encoding/json"
	"fmt"
	"text/tabwriter"

	"github.com/viewstamp/viewstamp/internal/suggest"
	"github.com/viewstamp/viewstamp/spec"
)

// listing is what --list prints.
type listing struct {
	Cfgs    []listedCfg    `json:"cfgs"`
	Mutants []listedMutant `json:"mutants"`
}

type listedCfg struct {
	Name      string         `json:"name"`
	Module    string         `json:"module"`
	States    int            `json:"states"`
	Purpose   string         `json:"purpose"`
	Constants spec.Constants `json:"constants"`
}

type listedMutant struct {
	Name           string `json:"name"`
	Module         string `json:"module"`
	Cfg            string `json:"cfg"`
	Counterexample int    `json:"counterexample"`
	Purpose        string `json:"purpose"`
}

// list prints the cfgs and mutants of one module, or of all if module is empty.
func (t *tool) list(manifest *spec.Manifest, module string, asJSON bool) (err error) {
	if module != "" {
		if module, err = suggest.Pick("module", module, spec.Modules()); err != nil {
			return err
		}
	}
	l := listing{Cfgs: []listedCfg{}, Mutants: []listedMutant{}}
	meanings := map[[2]string]string{}
	wanted := func(c spec.Cfg) bool { return module == "" || c.Module == module }
	for _, c := range manifest.Select(wanted) {
		if c.IsClean() {
			l.Cfgs = append(l.Cfgs, listedCfg{c.Name, c.Module, c.Distinct, c.Purpose(), c.Config.Constants})
			continue
		}
		if _, known := meanings[[2]string{c.Module, c.Mutant}]; !known {
			mutants, err := spec.Mutants(c.Module)
			if err != nil {
				return err
			}
			for _, m := range mutants {
				meanings[[2]string{c.Module, m.Name}] = m.Meaning
			}
		}
		l.Mutants = append(l.Mutants, listedMutant{
			c.Mutant, c.Module, c.Name, c.Counterexample, meanings[[2]string{c.Module, c.Mutant}],
		})
	}
	if asJSON {
		return json.NewEncoder(t.Stdout).Encode(l)
	}
	table := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "CFG\tMODULE\tSTATES\tPURPOSE")
	for _, c := range l.Cfgs {
		fmt.Fprintf(table, "%s\t%s\t%d\t%s\n", c.Name, c.Module, c.States, c.Purpose)
	}
	fmt.Fprintln(table, "\nMUTANT\tMODULE\tCFG\tSTEPS\tBROKEN RULE")
	for _, m := range l.Mutants {
		fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%s\n", m.Name, m.Module, m.Cfg, m.Counterexample-1, m.Purpose)
	}
	return table.Flush()
}
