//go:build unix

package vsrtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

func TestAProcessThatBreaksTheProtocolGetsAClearError(t *testing.T) {
	t.Parallel()
	const state = `"state":{"status":"normal","view":0,"log":[],"commit":0}`
	after := func(answer string) string {
		return `read l; echo {}; while read l; do printf '%s\n' '` + answer + `'; done`
	}
	for _, tc := range []struct{ command, want string }{
		{"read l; echo {}; sleep 600", "no answer within"},
		{"read l; echo {}", "it must keep reading"},
		{"echo broken >&2; exit 7", "(exit status 7) without an answer"},
		{`printf 'bad\033[2J\n' >&2; exit 1`, "standard error:\n  bad?[2J"},
		{"read l; echo starting; cat", "log to standard error\nanswer: starting"},
		{`read l; printf '{}\n{}\n'; cat`, "more than one line"},
		{after(`{"send":[]}`), `no "state"`},
		{after(`{"send":{},` + state + `}`), `"send" has a JSON object; expected a list` + "\n"},
		{after(`{"send":[{"kind":"Prepare"}],` + state + `}`), `no "to"`},
		{after(`{"send":[{"to":1}],` + state + `}`), `"to":1; the replicas are 0 to 0`},
		{after(`{"state":{"status":"up","view":0,"log":[],"commit":0}}`), `"status" is "up"`},
		{after(`{"state":{"status":"normal","view":0,"log":["a:1"],"commit":0}}`), "no client has sent"},
		{`read l; echo '{"state":{"status":"normal","view":0,"log":[],"commit":1}}'`, "must forget"},
	} {
		t.Run(tc.want, func(t *testing.T) {
			t.Parallel()
			limit := time.Minute
			if tc.want == "no answer within" {
				limit = time.Second
			}
			p, err := vsrtest.Command(t.Context(), tc.command, limit, nil)
			require.NoError(t, err)
			_, err = vsrtest.Run(t.Context(), func() vsrtest.Node { return p },
				vsrtest.Options{Replicas: 1})
			require.ErrorAs(t, err, new(*vsrtest.NodeError))
			require.ErrorContains(t, err, tc.want)
			require.ErrorContains(t, err, `last input: {"type":`)
			require.NoError(t, p.Close())
		})
	}
}

func TestAProcessCanAcceptMoreClients(t *testing.T) {
	t.Parallel()
	const script = `read x; echo '{"max_clients":9}'; read x`
	p, err := vsrtest.Command(t.Context(), script, time.Minute, nil)
	require.NoError(t, err)
	out, err := p.Handle(vsrtest.Input{Type: vsrtest.Init, Replicas: 1})
	require.NoError(t, err)
	require.Equal(t, 9, out.MaxClients)
	require.NoError(t, p.Close())
}

func TestAProcessCanOfferDamageAndReportItsEffects(t *testing.T) {
	t.Parallel()
	const script = `read x; echo '{"damage":["tail"]}'; read x
		[ "$x" = '{"type":"restart","damage":"tail","op":2}' ] && echo '{"state":{` +
		`"status":"recovering","view":0,"log":["a.1"],"commit":1,"hollow":[1],"untrusted":true}}'
		read x`
	p, err := vsrtest.Command(t.Context(), script, time.Minute, nil)
	require.NoError(t, err)
	out, err := p.Handle(vsrtest.Input{Type: vsrtest.Init, Replicas: 3})
	require.NoError(t, err)
	require.Equal(t, []string{"tail"}, out.Damage)
	out, err = p.Handle(vsrtest.Input{Type: vsrtest.Restart, Damage: "tail", Op: 2})
	require.NoError(t, err)
	require.Equal(t, "recovering view=0 log=[a.1] commit=1 executed=0 hollow=[1] untrusted",
		out.State.String())
	require.NoError(t, p.Close())
}

func TestNewFieldsOfAnotherTypeAreIgnoredWithANote(t *testing.T) {
	t.Parallel()
	const script = `while read x; do echo '{"damage":3,"state":{"status":"normal","view":0,"log":[],` +
		`"commit":0,"hollow":"no","untrusted":[]}}'; done`
	p, err := vsrtest.Command(t.Context(), script, time.Minute, nil)
	require.NoError(t, err)
	s := vsrtest.Schedule{Format: "viewstamp.schedule", Version: 1, Replicas: 1, Recovery: "none"}
	result := replay(t, func() vsrtest.Node { return p }, s, vsrtest.Options{})
	for _, field := range []string{"damage", "hollow", "untrusted"} {
		require.Contains(t, result.String(), `"`+field+`" was ignored where it was not `)
	}
	require.NoError(t, p.Close())
}
