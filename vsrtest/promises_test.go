package vsrtest_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// contract holds the inputs of one run to the node protocol of release 0.2.0. An adapter may rely
// on each of these promises, for example with a fixed table of clients.
type contract struct {
	recovery vsrtest.Recovery
	replicas int
	// answered holds the number of the latest reply to each client.
	answered   [4]int
	sent       map[string]bool
	recovering map[int]bool
}

func messageKey(from, to int, body []byte) string { return fmt.Sprint(from, to, string(body)) }

// admit returns the promise that an input breaks, or nil.
func (c *contract) admit(replica int, in vsrtest.Input) error {
	switch in.Type {
	case vsrtest.Init:
		if replica == 0 {
			*c = contract{
				recovery: c.recovery, replicas: in.Replicas,
				sent: map[string]bool{}, recovering: map[int]bool{},
			}
		}
	case vsrtest.Request:
		if len(in.Client) != 1 || in.Client < "a" || in.Client > "d" {
			return fmt.Errorf("client %q is not one of four", in.Client)
		}
		i := in.Client[0] - 'a'
		if in.Number < 1 || in.Number > c.answered[i]+1 {
			return fmt.Errorf("request %d follows the reply to %d", in.Number, c.answered[i])
		}
	case vsrtest.Deliver:
		if !c.sent[messageKey(in.From, replica, in.Message)] {
			return fmt.Errorf("replica %d has not sent %s in this run", in.From, in.Message)
		}
	case vsrtest.Restart:
		c.recovering[replica] = true
		if c.recovery == vsrtest.NoRestarts ||
			c.recovery == vsrtest.Diskless && len(c.recovering) > (c.replicas-1)/2 {
			return fmt.Errorf("%d replicas restart with recovery %s", len(c.recovering), c.recovery)
		}
	case vsrtest.Tick, vsrtest.Timeout:
	default:
		return fmt.Errorf("unknown input %q", in.Type)
	}
	return nil
}

func (c *contract) note(replica int, out vsrtest.Output) {
	for _, m := range out.Send {
		c.sent[messageKey(replica, m.To, m.Message)] = true
	}
	for _, reply := range out.Replies {
		i := reply.Client[0] - 'a'
		c.answered[i] = max(c.answered[i], reply.Number)
	}
	if out.State.Status == vsrtest.Normal {
		delete(c.recovering, replica)
	}
}

// strict returns correct nodes that fail on an input that the contract does not allow. They answer
// init with the given limits of clients, by replica.
func strict(recovery vsrtest.Recovery, maxClients map[int]int) func() vsrtest.Node {
	c, nodes := &contract{recovery: recovery}, plain(variations{}, recovery == vsrtest.Durable)
	return func() vsrtest.Node {
		node, replica := nodes(), 0
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			if in.Type == vsrtest.Init {
				replica = in.Replica
			}
			if err := c.admit(replica, in); err != nil {
				return vsrtest.Output{}, err
			}
			out, err := node.Handle(in)
			c.note(replica, out)
			out.MaxClients = maxClients[replica]
			return out, err
		})
	}
}

func TestAnAdapterForRelease020KeepsWorking(t *testing.T) {
	t.Parallel()
	for recovery, replicas := range map[vsrtest.Recovery]int{
		vsrtest.NoRestarts: 3, vsrtest.Diskless: 5, vsrtest.Durable: 3,
	} {
		result := run(t, strict(recovery, nil),
			vsrtest.Options{Replicas: replicas, Recovery: recovery, FirstSeed: 1, Seeds: 60})
		require.True(t, result.Passed(), "%v", result)
		require.Greater(t, result.Coverage.LongestLog, 256)
		require.Contains(t, result.String(), `more than 4 clients (see "max_clients")`)
	}
}

func TestMoreClientsNeedTheConsentOfEveryNode(t *testing.T) {
	t.Parallel()
	o := vsrtest.Options{FirstSeed: 1, Seeds: 20}
	run(t, strict(vsrtest.NoRestarts, map[int]int{0: 20, 2: 20}), o)
	_, err := vsrtest.Run(t.Context(), strict(vsrtest.NoRestarts, map[int]int{0: 20, 1: 5, 2: 99}), o)
	require.ErrorContains(t, err, `client "e" is not one of four`)
}
