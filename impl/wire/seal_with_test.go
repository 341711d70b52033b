package wire_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestSealWithEqualsSealWhateverHappensToTheRequest(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*wire.Request){
		"nothing":          func(*wire.Request) {},
		"another body":     func(m *wire.Request) { m.Body = []byte("BODY") },
		"a shorter body":   func(m *wire.Request) { m.Body = m.Body[:2] },
		"no body":          func(m *wire.Request) { m.Body = nil },
		"another checksum": func(m *wire.Request) { m.RequestChecksum.Lo++ },
	} {
		m := &wire.Request{Body: []byte("body")}
		m.HashBody()
		change(m)
		got, want := wire.Prepare{}, wire.Prepare{Body: m.Body}
		got.SealWith(m)
		want.Seal()
		assert.Equal(t, want, got, name)
	}
}
