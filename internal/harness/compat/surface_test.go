package compat

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// surface is a set of facts that scripts can rely on, one line each.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

func (s surface) facts() []string { return slices.Sorted(maps.Keys(s)) }

var (
	flagLine    = regexp.MustCompile(`(?m)^ {2}(?:-\w, | {4})(--[a-z-]+)( \S+)? {2,}(.*)$`)
	flagDefault = regexp.MustCompile(`\(default (.*)\)$`)
	configTable = regexp.MustCompile(`^(?:# )?\[+([a-z_.]+)\]+$`)
	configKey   = regexp.MustCompile(`^(# )?([a-z_.]+) = (.*)$`)
	metricType  = regexp.MustCompile(`(?m)^# TYPE (viewstamp_\S+ \w+)$`)
	fieldName   = regexp.MustCompile(`^[A-Za-z_#][A-Za-z0-9_]*$`)
)

// commands adds a command, its flags and all commands below it.
func (s surface) commands(p program, path ...string) {
	name := strings.Join(append([]string{"viewstamp"}, path...), " ")
	help := p.run(slices.Concat(path, []string{"--help"})...)
	s.add("command %s: help exits %d", name, help.status)
	s.flags(name, help.stdout)
	for line := range strings.Lines(p.run(slices.Concat([]string{"__complete"}, path,
		[]string{""})...).stdout) {
		below, _, described := strings.Cut(line, "\t")
		if described && below != "help" && !strings.HasPrefix(below, "-") && len(path) < 3 {
			s.commands(p, slices.Concat(path, []string{below})...)
		}
	}
}

func (s surface) flags(command, help string) {
	for _, flag := range flagLine.FindAllStringSubmatch(help, -1) {
		s.add("flag %s %s: takes a value: %t", command, flag[1], flag[2] != "")
		if value := flagDefault.FindStringSubmatch(flag[3]); value != nil {
			s.add("default %s %s %s", command, flag[1], value[1])
		}
	}
}

// configuration adds the keys of the example configuration. A key in a comment shows its default.
func (s surface) configuration(example string) {
	table := ""
	for line := range strings.SplitSeq(example, "\n") {
		if match := configTable.FindStringSubmatch(line); match != nil {
			table = match[1] + "."
		}
		if match := configKey.FindStringSubmatch(line); match != nil {
			s.add("key %s%s", table, match[2])
			if match[1] != "" {
				s.add("default %s%s %s", table, match[2], match[3])
			}
		}
	}
}

// output adds the path and type of each field in a stream of JSON values.
func (s surface) output(origin, text string) {
	values := json.NewDecoder(strings.NewReader(text))
	for {
		var value any
		if values.Decode(&value) != nil {
			return
		}
		s.fields(origin, "", value)
	}
}

func (s surface) fields(origin, path string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for name, field := range value {
			if !fieldName.MatchString(name) {
				name = "*" // Data, such as a sentence or a number, rather than a field name.
			}
			s.fields(origin, path+"."+name, field)
		}
	case []any:
		for _, element := range value {
			s.fields(origin, path+"[]", element)
		}
	default:
		s.add("json %s: %s %T", origin, path, value)
	}
}

func get(t *testing.T, address, route string) (int, string) {
	t.Helper()
	response, err := (&http.Client{Timeout: time.Minute}).Get("http://" + address + route)
	require.NoError(t, err)
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	return response.StatusCode, string(body)
}

// routes adds the admin routes of a node that is ready.
func (s surface) routes(t *testing.T, address string) {
	t.Helper()
	require.Eventually(t, func() bool {
		status, _ := get(t, address, "/readyz")
		return status == http.StatusOK
	}, time.Minute, 50*time.Millisecond)
	for _, route := range []string{"/livez", "/readyz", "/status", "/metrics", "/nope"} {
		status, body := get(t, address, route)
		s.add("route %s %d", route, status)
		if status == http.StatusOK {
			s.output("GET "+route, body)
		}
		for _, metric := range metricType.FindAllStringSubmatch(body, -1) {
			s.add("metric %s", metric[1])
		}
	}
}

// observe runs the program beside the stored data of a release.
func observe(t *testing.T, release string) surface {
	t.Helper()
	s, c := surface{}, startCluster(t, release)
	s.commands(c.program)
	s.configuration(c.run("serve", "--example").stdout)
	s.routes(t, c.admin)
	c.copyIn(filepath.Join("testdata", release, "run.trace.jsonl.zst"), nil)
	c.copyIn(filepath.Join("testdata", release, "run.history.jsonl"), nil)
	c.copyIn(filepath.Join("testdata", "stale-read.jsonl"), nil)
	stopped := program{t: t, dir: filepath.Join(c.dir, "stopped")}
	require.NoError(t, os.Mkdir(stopped.dir, 0o700))
	stopped.unpackNode(release, 0)
	c.stdin = "hello\n"
	for _, probe := range lines(t, filepath.Join("testdata", "probes.txt")) {
		r := c.run(strings.Fields(probe)...)
		s.add("exit %d: %s", r.status, probe)
		command, _, _ := strings.Cut(strings.Replace(probe, "client --json", "client", 1), " -")
		s.output(command, r.stdout)
	}
	return s
}

func TestTheSurfaceOfTheLastReleaseRemains(t *testing.T) {
	t.Parallel()
	if *record != "" {
		// Fields that depend on timing are omitted when empty. Keep those of every run.
		facts := observe(t, *record).facts()
		for range 3 {
			again := observe(t, *record)
			facts = slices.DeleteFunc(facts, func(fact string) bool { return !again[fact] })
		}
		writeFacts(t, "surface.txt.zst", facts)
	}
	forEachStored(t, "surface.txt.zst", func(t *testing.T, release, file string) {
		released := lines(t, file)
		now := observe(t, release).facts()
		requireNoBreak(t, missing(released, now))

		// The negative control: the record has facts of each kind, and misses one that is lost.
		for _, kind := range strings.Fields("command flag default key exit json route metric") {
			i := slices.IndexFunc(now, func(fact string) bool {
				return strings.HasPrefix(fact, kind+" ") && slices.Contains(released, fact)
			})
			require.GreaterOrEqual(t, i, 0, kind)
			assert.Contains(t, missing(released, slices.Concat(now[:i], now[i+1:])), now[i])
		}
	})
}

func TestAChangedFlagKeyOrFieldIsFound(t *testing.T) {
	t.Parallel()
	of := func(help, example, output string) []string {
		s := surface{}
		s.flags("c", help)
		s.configuration(example)
		s.output("c", output)
		return s.facts()
	}
	released := of("      --all       all\n      --to int    where (default 3)\n",
		"[log]\n# level = \"info\"\nfile = \"x\"\n", `{"a":[{"n":1}],"ok":true}`)
	now := of("      --all int   all\n      --to int    where (default 4)\n",
		"[log]\n# level = \"warn\"\npath = \"x\"\n", `{"a":[{"n":"1"}],"ok":false,"new":1}`)
	assert.Equal(t, []string{
		"default c --to 3", `default log.level "info"`, "flag c --all: takes a value: false",
		"json c: .a[].n float64", "key log.file",
	}, missing(released, now))
}

func TestTheProgramNamesTheLastRelease(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	all := lines(t, "releases.txt")
	_, last, _ := strings.Cut(all[len(all)-1], " ")
	for _, argument := range []string{"version", "--version"} {
		assert.Contains(t, newProgram(t).run(argument).stdout, "\nrelease   newer than "+last+"\n")
	}
}
