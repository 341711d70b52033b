package specdir

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestACfgBelongsToItsLongestPrefixOrToTheModuleWithItsDefinitions(t *testing.T) {
	t.Parallel()
	f := Folder{Own: []string{"Gate", "GateTimer", "MC", "Top"}, Modules: map[string][]byte{
		"Gate.tla":      []byte("Spec == TRUE \\* Small == 1\nNarrow == TRUE"),
		"GateTimer.tla": []byte("(* (* *) EXTENDS MC *) G == INSTANCE Gate\nSpec == G!Spec\nTicks == 1"),
		"MC.tla":        []byte("EXTENDS Naturals,\n  Gate\nSmall == 1\nBound(s) == s"),
		"Top.tla":       []byte("INSTANCE GateTimer\nLive == TRUE"),
	}}
	for cfg, want := range map[string]string{
		"Gate_bug Spec":           "^Gate<nil>",
		"GateLiveness Live":       "^Gate<nil>",
		"GateTimer.fair Narrow":   "^GateTimer<nil>",
		"small Spec Narrow Small": "^MC<nil>",
		"bound Narrow Bound Nat":  "^MC<nil>",
		"live Spec Ticks Live":    "^Top<nil>",
		"narrow Spec Narrow":      "--module: Gate, MC$",
		"mixed Narrow Ticks":      "no module has its definitions",
		"setup":                   "no module has its definitions",
	} {
		words := strings.Fields(cfg)
		assert.Regexp(t, want, fmt.Sprint(f.InferModule(words[0]+".cfg", words[1:])), cfg)
	}
}
