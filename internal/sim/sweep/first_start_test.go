package sweep

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// The last node arrives at each stage of the founding, which the others have begun.
func TestAHealthyFirstStartRefusesNoDirectory(t *testing.T) {
	t.Parallel()
	for delay := time.Duration(0); delay <= 120*time.Millisecond; delay += 15 * time.Millisecond {
		t.Run(fmt.Sprint(delay), func(t *testing.T) {
			t.Parallel()
			withLogs(t, func(ctx context.Context, w *world) {
				c := fastLinks()
				c.sync = 20 * time.Millisecond
				w.set(c)
				peers, all := []string{w.newAddress(), w.newAddress(), w.newAddress()}, []*member{}
				for i := range peers {
					all = append(all, &member{world: w, database: new(database), config: w.format(peers, i)})
				}
				all[0].open()
				all[1].open()
				time.Sleep(delay)
				all[2].open()
				for _, m := range all {
					m.awaitReady(ctx)
				}
				time.Sleep(time.Second)
				assert.Empty(t, w.logs.linesWith("level=ERROR"))
			})
		})
	}
}
