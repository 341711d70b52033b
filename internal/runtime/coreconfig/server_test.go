package coreconfig

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
)

// A host could set a new option by itself, and the search would then run another protocol. So each
// option is set here, or is known not to change the steps.
func TestEachOptionOfTheCoreIsTheServersOrChangesNoStep(t *testing.T) {
	t.Parallel()
	changesNoStep := []string{
		"Gather", // Requests only arrive later.
		"RecordEvents", "RecordChoices",
	}
	optsOut := []string{"AcknowledgeOutOfOrder"} // The server keeps the default.
	unset := slices.Concat(changesNoStep, optsOut)
	for field, value := range reflect.ValueOf(Server(vsr.Config{})).Fields() {
		if value.Kind() == reflect.Bool {
			assert.NotEqual(t, slices.Contains(unset, field.Name), value.Bool(), field.Name)
		}
	}
}
