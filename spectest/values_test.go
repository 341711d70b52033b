package spectest

import (
	"net/netip"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

type header struct{ Term uint8 }

type request struct {
	header
	From    string `json:"src"`
	Entries []int
	Skipped int `json:"-"`
}

func TestAValueIsDecodedByItsTypeAndEncodedWithoutNull(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		logged  string
		value   any
		encoded string
	}{
		{`[]`, []int(nil), `[]`},
		{`[]`, (*request)(nil), `[]`},
		{`[]`, map[string]int{}, `[]`},
		{`{"0":"a","1":"b"}`, []string{"a", "b"}, `["a","b"]`},
		{`["a","b"]`, map[int]string{1: "a", 2: "b"}, `{"1":"a","2":"b"}`},
		{`["b","a"]`, map[string]struct{}{"a": {}, "b": {}}, `["a","b"]`},
		{`[3]`, map[int]bool{3: true}, `{"3":true}`},
		{`[false,true]`, map[int]bool{1: false, 2: true}, `{"1":false,"2":true}`},
		{`{"#map":[[["a","b"],1]]}`, map[[2]string]int{{"a", "b"}: 1}, `{"#map":[[["a","b"],1]]}`},
		{`"::1"`, netip.IPv6Loopback(), `"::1"`},
		{
			`{"term":2,"src":"a"}`,
			request{header: header{2}, From: "a"},
			`{"Entries":[],"Term":2,"src":"a"}`,
		},
	} {
		logged, _, err := steplog.Decode([]byte(c.logged))
		require.NoError(t, err)
		decoded := reflect.New(reflect.TypeOf(c.value)).Elem()
		require.NoError(t, decode(logged, decoded, false), c.logged)
		assert.Equal(t, c.value, decoded.Interface())
		encoded, err := encode(decoded, 0)
		require.NoError(t, err)
		assert.Equal(t, c.encoded, steplog.Text(encoded))
	}
}

func TestAValueThatWouldLoseAPartIsRefused(t *testing.T) {
	t.Parallel()
	for text, value := range map[string]any{
		`{"skipped":1}`: request{}, `{"term":256}`: request{}, `[1]`: [2]int{}, `{"1":1}`: []int{},
		`7`: map[int]int{}, `[[1]]`: map[any]bool{},
	} {
		logged, _, err := steplog.Decode([]byte(text))
		require.NoError(t, err)
		assert.Error(t, decode(logged, reflect.New(reflect.TypeOf(value)).Elem(), false), text)
	}
	type ring struct{ Next *ring }
	cycle := &ring{}
	cycle.Next = cycle
	for _, value := range []any{cycle, struct{ hidden int }{}, func() {}} {
		_, err := encode(reflect.ValueOf(value), 0)
		assert.Error(t, err)
	}
}
