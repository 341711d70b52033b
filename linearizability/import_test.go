package linearizability

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func mustLoad(t *testing.T, text string, options LoadOptions) *History {
	t.Helper()
	source, err := LoadFrom(t.Context(), strings.NewReader(text), "log", options)
	require.NoError(t, err)
	require.NoError(t, source.History.Validate())
	return withoutLines(source.History)
}

func TestJepsenLogsAreImported(t *testing.T) {
	t.Parallel()
	log := strings.Join([]string{
		"INFO  jepsen.util - 0\t:invoke\t:read\tnil",
		"INFO  jepsen.util - 1\t:invoke\t:write\t3",
		"INFO  jepsen.util - 0\t:ok\t:read\tnil",
		"INFO  jepsen.util - 2\t:invoke\t:cas\t[3 4]",
		"INFO  jepsen.util - 1\t:info\t:write\t:timed-out",
		"INFO jepsen.util - 2 :fail :cas [3 4]",
		"INFO jepsen.util - 0 :invoke :read nil",
		"INFO jepsen.util - 2 :invoke :cas [1 2]",
		"INFO jepsen.util - 0 :fail :read :timed-out",
		"INFO jepsen.util - 2 :ok :cas [1 2]",
		"INFO jepsen.util - 0 :invoke :read nil",
		"INFO jepsen.util - 0 :ok :read 2",
		"INFO jepsen.util - 0 :invoke :read nil",
		"",
	}, "\n")
	h := mustLoad(t, log, LoadOptions{Format: FormatJepsenEtcd})
	number := func(text string) Value {
		v, err := ParseValue(text)
		require.NoError(t, err)
		return v
	}
	swap := func(from, to string, ok bool) Operation {
		return Operation{
			Kind:   CAS,
			Input:  Input{From: number(from), To: number(to)},
			Output: Output{OK: ok},
		}
	}
	one := func(client, call, returned int, o Operation) Operation {
		o.Client, o.ID, o.Call, o.Return = client, uint64(call), int64(call), int64(returned)
		o.Open = returned == 0
		return o
	}
	assert.Equal(t, &History{Model: Register, Unit: Steps, Operations: []Operation{
		one(0, 1, 3, readNull()),
		one(1, 2, 0, Operation{Kind: Write, Input: Input{Value: number("3")}}),
		one(2, 4, 6, swap("3", "4", false)),
		one(0, 7, 9, Operation{Kind: Read, Output: Output{Unknown: true}}),
		one(2, 8, 10, swap("1", "2", true)),
		one(0, 11, 12, Operation{Kind: Read, Output: Output{Value: number("2")}}),
		one(0, 13, 0, Operation{Kind: Read}),
	}}, h)
}

func TestPorcupineKVLogsAreImported(t *testing.T) {
	t.Parallel()
	log := strings.Join([]string{
		`{:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}`,
		`{:process 1, :type :invoke, :f :get, :key "9", :value nil}`,
		`{:process 2, :type :invoke, :f :put, :key "", :value ""}`,
		`{:process 1, :type :ok, :f :get, :key "9", :value ""}`,
		`{:process 9, :type :ok, :f :append, :key "0", :value "x 9 0 y"}`,
		`{:process 2, :type :info, :f :put, :key "", :value nil}`,
		"",
	}, "\n")
	h := mustLoad(t, log, LoadOptions{Format: FormatPorcupineKV})
	assert.Equal(t, &History{Model: KV, Unit: Steps, Operations: []Operation{
		{
			Client: 9, ID: 1, Key: "0", Kind: Append, Input: Input{Value: Text("x 9 0 y")},
			Call: 1, Return: 5,
		},
		{Client: 1, ID: 2, Key: "9", Kind: Get, Output: Output{Value: Text("")}, Call: 2, Return: 4},
		{Client: 2, ID: 3, Kind: Put, Input: Input{Value: Text("")}, Call: 3, Open: true},
	}}, h)
}
