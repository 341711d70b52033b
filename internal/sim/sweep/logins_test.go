package sweep

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/client"
)

// A login takes a whole op, so slow logins must not lead to further ones.

func TestLoginsThatComeTogetherWaitForTheirTurn(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		b := w.newBrokers()
		b.options.Silence = endlessSilence // Pings would open connections too.
		_, path := b.openWatched()
		before, slow := path.dials.Load(), usual
		slow.sync = 40 * time.Millisecond
		w.set(slow)
		const clients = 100
		var opening errgroup.Group
		for range clients {
			opening.Go(func() error {
				c, err := client.Open(w.t.Context(), b.options)
				if err == nil {
					c.Close()
				}
				return err
			})
		}
		require.NoError(w.t, opening.Wait())
		assert.EqualValues(w.t, clients, path.dials.Load()-before, "no login is refused")
	})
}

func TestAWaitIsNotRepeatedWhileItsLoginIsSlow(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		c, path := w.newBrokers().openWatched()
		consumer := c.NewConsumer(jobs, client.ConsumerOptions{})
		for range 10 { // The client finds the primary.
			_, err := consumer.Poll(w.t.Context())
			require.NoError(w.t, err)
			time.Sleep(time.Second)
		}
		before, slow := path.dials.Load(), usual
		slow.sync = 900 * time.Millisecond
		w.set(slow)
		go func() { _ = c.Wait(w.t.Context(), consumer) }() // It ends with the test.
		time.Sleep(slow.sync)
		assert.EqualValues(w.t, 1, path.dials.Load()-before, "during the login")
		w.set(usual)
		time.Sleep(5 * time.Second)
		assert.EqualValues(w.t, 2, path.dials.Load()-before, "once the wait has lasted")
	})
}
