package specdir_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

func TestAGeneratedNameGetsItsDefinitionOnce(t *testing.T) {
	t.Parallel()
	f := specdir.Folder{Own: []string{"MC"}, Modules: map[string][]byte{"MC.tla": []byte(`
\* PROPERTY definition @modelCorrectnessProperties:0
prop_1293897152974431000 == 
x = 1 ~> Done \* a remark
----
inv_1293897152959430000 ==
/\ A
/\ B
----
====`)}}
	for text, want := range map[string]string{
		"prop_1293897152974431000,prop_1293897152974431000": "prop_1293897152974431000 " +
			"(x = 1 ~> Done),prop_1293897152974431000",
		"inv_1293897152959430000 holds": "inv_1293897152959430000 (defined at MC.tla:6) holds",
		"inv_1293897152959431111 inv_2": "inv_1293897152959431111 inv_2",
	} {
		assert.Equal(t, want, f.Spell(text))
	}
}
