package libraries

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

func TestOnlyVerifiedFilesAreStoredAndRead(t *testing.T) {
	t.Parallel()
	files := parse(fmt.Sprintf("o/r/c\n%x  LICENSE\n%x  m/A.tla\n", sha256.Sum256([]byte("terms")),
		sha256.Sum256([]byte("right"))))
	dir := filepath.Join(t.TempDir(), "cache")
	fetchFrom := func(served map[string]string) (int, error) {
		folder := fstest.MapFS{}
		for path, text := range served {
			folder["o/r/c/"+path] = &fstest.MapFile{Data: []byte(text)}
		}
		server := httptest.NewServer(http.FileServerFS(folder))
		defer server.Close()
		return fetch(t.Context(), files, server.URL+"/", dir)
	}
	_, err := fetchFrom(nil)
	require.ErrorContains(t, err, "status 404")
	_, err = fetchFrom(map[string]string{"LICENSE": "terms", "m/A.tla": "wrong"})
	require.ErrorContains(t, err, "o/r/c/m/A.tla: it has sha256")
	assert.FileExists(t, filepath.Join(dir, "LICENSE-r"))
	text, err := read(files, dir, "A")
	require.NoError(t, err)
	assert.Nil(t, text)

	for range 2 {
		count, err := fetchFrom(map[string]string{"m/A.tla": "right"})
		require.NoError(t, err)
		assert.Equal(t, 1, count)
		text, err = read(files, dir, "A")
		require.NoError(t, err)
		assert.Equal(t, "right", string(text))

		require.NoError(t, os.WriteFile(filepath.Join(dir, "A.tla"), []byte("damaged"), 0o600))
		_, err = read(files, dir, "A")
		require.ErrorContains(t, err, Command)
	}
}

func TestNoStandardModuleAndNoPlaceholderIsSupplied(t *testing.T) {
	t.Parallel()
	for _, module := range append(strings.Fields("RealTime CSV IOUtils SVG Statistics GraphViz"),
		sany.StandardModules...) {
		assert.False(t, Has(module), module)
	}
	assert.True(t, Has("SequencesExt") && Has("TLAPS"))
}

func TestOnlyARefusalThatMayPassIsRetried(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]int32{429: 5, 503: 5, 404: 1, 403: 1} {
		var requests atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(status)
		}))
		_, err := download(t.Context(), server.URL)
		server.Close()
		assert.ErrorContains(t, err, fmt.Sprint("status ", status))
		assert.Equal(t, want, requests.Load(), status)
	}
}

func TestAWaitIsObeyedOrNamed(t *testing.T) {
	t.Parallel()
	client := retryingClient()
	refusal := &http.Response{
		StatusCode: http.StatusTooManyRequests, Header: http.Header{"Retry-After": {"60"}},
	}
	ctx, cancel := context.WithTimeout(t.Context(), fileTimeMax)
	defer cancel()
	retries, err := client.CheckRetry(ctx, refusal, nil)
	require.NoError(t, err)
	assert.True(t, retries)
	assert.Equal(t, time.Minute, client.Backoff(client.RetryWaitMin, client.RetryWaitMax, 0, refusal))

	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "600")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	_, err = download(t.Context(), server.URL)
	assert.ErrorContains(t, err, "status 429, and asks for a wait of 10m0s")
	assert.EqualValues(t, 1, requests.Load())
}
