package steplog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func TestTheOrderOfNamedPartsCountsOnlyIfNoGlobGivesIt(t *testing.T) {
	t.Parallel()
	for arguments, want := range map[string]string{
		"a.log.1 a.log.2 a.log":          "a.log.1 a.log.2 a.log",
		"a.log a.log.1 a.log.2":          "a.log.2 a.log.1 a.log",
		"a.log! a.log.1 a.log.2":         "a.log.2 a.log.1",
		"./a.log a.log.0":                "a.log.0 ./a.log",
		"w.1.log w.10.log w.2.log w.log": "w.10.log w.2.log w.1.log w.log",
		"w.1.log w.2.log w.log!":         "w.2.log w.1.log",
		"node-1.log node-2.log":          "node-1.log | node-2.log",

		"n-1.log n-1-2026-03-01T08-00-00.000.log.gz n-2.log": "n-1-2026-03-01T08-00-00.000.log.gz " +
			"n-1.log | n-2.log",
		"a.2026-03-01.10.log a.2026-03-01.9.log a.log": "a.2026-03-01.9.log a.2026-03-01.10.log a.log",
	} {
		logs := lists.Map(strings.Fields(arguments), func(name string) *Log {
			path, isEmpty := strings.CutSuffix(name, "!")
			if isEmpty {
				return &Log{Path: path, IsNamed: true}
			}
			return &Log{Path: path, IsNamed: true, Events: []*Event{{File: path}}}
		})
		assert.Equal(t, want, lists.Join(JoinRotated(logs, 0, true), " | ", func(l *Log) string {
			return lists.Join(l.Events, " ", func(e *Event) string { return e.File })
		}), arguments)
	}
}

func TestOnlyTheNameOfAFieldMakesItALikelyClock(t *testing.T) {
	t.Parallel()
	for field, isClock := range map[string]bool{
		`"@t":"2026-03-01T08:00:00.1234567Z"`:                   true,
		`"T":"2026-03-01T08:00:00Z"`:                            true,
		`"asctime":"2026-03-01 08:00:00,123"`:                   true,
		`"timeMillis":1772352000123`:                            true,
		`"timeUnixNano":"1772352000000000001"`:                  true,
		`"instant":{"epochSecond":1772352000,"nanoOfSecond":5}`: true,
		`"expires":"2026-03-01T08:00:00Z"`:                      false,
		`"t":3`:                                                 false,
	} {
		line, _, err := Decode([]byte("{" + field + "}"))
		require.NoError(t, err)
		assert.Equal(t, isClock, Clock{}.takeLikely(asObject(line)) != nil, field)
	}
}
