// Package outside_test is run by TestAnEditOfASpecOutsideTheModuleEndsACachedPass.
package outside_test

import (
	"os"
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

func TestLamp(t *testing.T) {
	spectest.Run(t, os.Getenv("LAMP_CFG"), func() spectest.Driver {
		level := 0
		return spectest.Driver{
			Actions: map[string]any{"Press": func() { level = (level + 1) % 3 }},
			State:   func() any { return map[string]int{"level": level} },
		}
	}, spectest.Options{Steps: 5, Bubble: t})
}
