package playground

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp"
	"github.com/viewstamp/viewstamp/internal/sim/scenario"
	"github.com/viewstamp/viewstamp/internal/web"
	"github.com/viewstamp/viewstamp/traces/testdata"
)

// requestBytesMax leaves space for the JSON escapes of the longest scenario that Play accepts.
const requestBytesMax = 1 << 20

// Site returns the files of the playground by name. engine is "server" or "wasm".
func Site(engine string) (map[string][]byte, error) {
	references, err := web.References(viewstamp.Sources())
	site, lessons := map[string][]byte{}, map[string]string{}
	for _, name := range strings.Fields(`index.html shared.css play.css dom.js strip.js sentences.js
		references.js network.js session.js votes.js message.js address.js frame_facts.js hints.js
		play.js`) {
		text, readErr := web.Files.ReadFile(name)
		site[name], err = text, multierr.Combine(err, readErr)
	}
	names, _ := fs.Glob(testdata.Files(), "lessons/*.txt") // The pattern is well formed.
	for _, name := range names {
		text, readErr := fs.ReadFile(testdata.Files(), name)
		name = strings.TrimSuffix(strings.TrimPrefix(name, "lessons/"), ".txt")
		lessons[name], err = string(text), multierr.Combine(err, readErr)
	}
	if err != nil {
		return nil, fmt.Errorf("assemble the playground: %w", err)
	}
	site["data.json"], err = json.Marshal(map[string]any{
		"engine": engine, "lessons": lessons, "references": references,
	})
	return site, err
}

// Handler serves the playground to pages of its own origin on this machine.
func Handler() (http.Handler, error) {
	site, err := Site("server")
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
		name := cmp.Or(r.URL.Path[1:], "index.html")
		if site[name] == nil {
			http.NotFound(w, r)
			return
		}
		if strings.HasSuffix(name, ".js") { // The system's table of types may be wrong.
			w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		}
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(site[name]))
	})
	mux.HandleFunc("POST /play", func(w http.ResponseWriter, r *http.Request) {
		request, err := io.ReadAll(http.MaxBytesReader(w, r.Body, requestBytesMax))
		if err != nil {
			http.Error(w, "the request is cut off or over 1 MiB", http.StatusRequestEntityTooLarge)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(scenario.Play(request)) // The page has gone.
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// A foreign Host is a site whose name was pointed at loopback (DNS rebinding).
		host, origin := (&url.URL{Host: r.Host}).Hostname(), r.Header.Get("Origin")
		if !slices.Contains([]string{"127.0.0.1", "localhost", "::1"}, host) ||
			origin != "" && origin != "http://"+r.Host {
			http.Error(w, "foreign Host or Origin; open the address that 'viewstamp play' printed",
				http.StatusForbidden)
			return
		}
		w.Header().Set("Content-Security-Policy", "frame-ancestors 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	}), nil
}
