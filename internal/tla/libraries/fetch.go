package libraries

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-retryablehttp"
	"go.uber.org/multierr"
)

const (
	// EnvMirror is the environment variable that names another server in place of [Origin].
	EnvMirror = "VIEWSTAMP_LIBRARY_MIRROR"
	// Origin serves each file at /OWNER/REPOSITORY/COMMIT/PATH.
	Origin = "https://raw.githubusercontent.com"

	// The largest file has less than 100 KiB.
	fileBytesMax = 1 << 20
	// fileTimeMax includes the pauses between the attempts, of which there are at most five.
	fileTimeMax = 3 * time.Minute
)

// Fetch puts the libraries and their licences into the folder of [Dir]. It asks the server only for
// files that are missing or damaged, and returns their number. After an error, the folder keeps the
// files that were verified.
func Fetch(ctx context.Context, server, dir string) (fetched int, err error) {
	return fetch(ctx, parse(listing), server, dir)
}

func fetch(ctx context.Context, files []file, server, dir string) (fetched int, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return 0, fmt.Errorf("create the cache folder: %w", err)
	}
	for _, f := range files {
		if _, err := f.read(dir); err == nil {
			continue
		}
		text, err := download(ctx, strings.TrimRight(server, "/")+"/"+f.source)
		if err == nil {
			err = f.verify(text)
		}
		if err != nil {
			return fetched, fmt.Errorf("fetch %s: %w; %s can name a mirror, as in https://HOST/PATH",
				f.source, err, EnvMirror)
		}
		if err := store(filepath.Join(dir, f.name), text); err != nil {
			return fetched, fmt.Errorf("store %s: %w", f.name, err)
		}
		fetched++
	}
	return fetched, nil
}

func download(ctx context.Context, address string) (_ []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, fileTimeMax)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, errors.New("the address is no URL") // Go's error would show its password.
	}
	response, err := retryingClient().StandardClient().Do(request)
	if err != nil {
		return nil, errors.Unwrap(err) // The caller names the file.
	}
	defer func() { err = multierr.Append(err, response.Body.Close()) }()
	if wait := askedWait(response); !endsInTime(ctx, wait) {
		return nil, fmt.Errorf("%s answers with status %d, and asks for a wait of %v; try again then",
			request.URL.Host, response.StatusCode, wait.Round(time.Second))
	} else if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers with status %d", request.URL.Host, response.StatusCode)
	}
	return io.ReadAll(io.LimitReader(response.Body, fileBytesMax))
}

// retryingClient returns a client that asks again after a 429 or a 5xx. GitHub answers some
// anonymous requests in that way. A machine without a network gets its error at once.
func retryingClient() *retryablehttp.Client {
	client := retryablehttp.NewClient()
	client.HTTPClient, client.Logger = http.DefaultClient, nil
	client.ErrorHandler = retryablehttp.PassthroughErrorHandler
	client.CheckRetry = func(ctx context.Context, response *http.Response, err error) (bool, error) {
		mayPass := err == nil && (response.StatusCode == http.StatusTooManyRequests ||
			response.StatusCode >= http.StatusInternalServerError)
		return mayPass && endsInTime(ctx, askedWait(response)), nil
	}
	return client
}

// askedWait returns the wait in the header Retry-After of a refusal, or 0.
func askedWait(response *http.Response) time.Duration {
	return retryablehttp.DefaultBackoff(0, 0, 0, response)
}

// endsInTime reports whether a wait ends before the deadline that a context must have.
func endsInTime(ctx context.Context, wait time.Duration) bool {
	deadline, _ := ctx.Deadline()
	return wait == 0 || wait < time.Until(deadline) //nolint:forbidigo // The wait is a real time.
}

// store gives a file its name only when it is whole, because a check may be reading the folder.
func store(path string, text []byte) error {
	fresh, err := os.CreateTemp(filepath.Dir(path), "fetch-")
	if err != nil {
		return err
	}
	_, err = fresh.Write(text)
	if err = multierr.Combine(err, fresh.Chmod(0o644), fresh.Close()); err == nil {
		err = os.Rename(fresh.Name(), path)
	}
	if err != nil {
		return multierr.Append(err, os.Remove(fresh.Name()))
	}
	return nil
}
