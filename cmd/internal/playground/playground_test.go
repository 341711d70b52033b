package playground_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/playground"
)

func TestTheSiteHasEachModuleThatItImports(t *testing.T) {
	t.Parallel()
	site, err := playground.Site("server")
	require.NoError(t, err)
	imports := regexp.MustCompile(`from "\./(.*)";`)
	require.Regexp(t, imports, string(site["play.js"]))
	for name, text := range site {
		for _, imported := range imports.FindAllStringSubmatch(string(text), -1) {
			assert.NotEmpty(t, site[imported[1]], "%s imports %s", name, imported[1])
		}
	}
}

func TestOnlyItsOwnPageIsServed(t *testing.T) {
	t.Parallel()
	handler, err := playground.Handler()
	require.NoError(t, err)
	const own, session = "127.0.0.1:7370", `{"text":"cluster\n----\n"}`
	for _, c := range []struct {
		method, path, host, origin, body string
		status                           int
		answer                           string
	}{
		{"GET", "/", own, "", "", http.StatusOK, "<!DOCTYPE html>"},
		{"GET", "/data.json", "localhost:9000", "", "", http.StatusOK, `"engine":"server"`},
		{"POST", "/play", own, "http://" + own, session, http.StatusOK, `"frames"`},
		{"POST", "/play", own, "", "{", http.StatusOK, `"error"`},
		{"GET", "/", "other.example:7370", "", "", http.StatusForbidden, "foreign"},
		{"GET", "/", "localhost.example", "", "", http.StatusForbidden, "foreign"},
		{"POST", "/play", own, "http://other.example", session, http.StatusForbidden, "foreign"},
		{"POST", "/play", own, "http://127.0.0.1:1", session, http.StatusForbidden, "foreign"},
		{"POST", "/play", own, "null", session, http.StatusForbidden, "foreign"},
		{"POST", "/play", own, "", strings.Repeat(" ", 2<<20), http.StatusRequestEntityTooLarge, "MiB"},
		{"GET", "/web.go", own, "", "", http.StatusNotFound, ""},
		{"PUT", "/", own, "", "", http.StatusMethodNotAllowed, ""},
	} {
		request := httptest.NewRequest(c.method, c.path, strings.NewReader(c.body))
		request.Host = c.host
		request.Header.Set("Origin", c.origin)
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)
		assert.Equal(t, c.status, response.Code, "%s %s, %s from %s", c.method, c.path, c.host, c.origin)
		assert.Contains(t, response.Body.String(), c.answer)
	}
}
