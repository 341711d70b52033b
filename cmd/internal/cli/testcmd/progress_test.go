package testcmd

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAFileGetsLinesOfProgress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var file strings.Builder
		p, stop := showProgress(&file, "seeds", 200)
		p.finished(7)
		p.begin() // The run that tries the pre-vote.
		p.begin()
		<-time.After(progressEvery * 3 / 2)
		p.begin()
		<-time.After(progressEvery)
		stop()
		require.Equal(t, "progress: 7 of 200 seeds, 5 s\n"+
			"progress: 7 of 200 seeds (shrinking a failure, run 3), 10 s\n", file.String())
	})
}
