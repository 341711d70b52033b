package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// The stored cluster of the library was formatted with nodes 0 to 2, and node 3 has replaced node
// 0. It has applied "command 0" to "command 599". The last 100 are in the WAL alone, and its
// backup was taken before them.
const storedCommands, commandsInBackup = 600, 500

// commandList is the state machine that wrote the directories of release 0.3.0.
type commandList struct{ Items []string }

func (l *commandList) Apply(c replicate.Command) []byte {
	l.Items = append(l.Items, string(c.Data))
	return nil
}

func (l *commandList) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(l) }
func (l *commandList) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(l) }

func (l *commandList) items() []string { return slices.Clone(l.Items) }

// fileList is the state machine of the releases that keep state on disk. Only Sync and Restore
// write its file.
type fileList struct {
	Index uint64
	Items []string
	file  string
}

var _ replicate.Durable = (*fileList)(nil)

func openFileList(t *testing.T, file string) *fileList {
	t.Helper()
	l := &fileList{file: file}
	if text, err := os.ReadFile(file); !errors.Is(err, fs.ErrNotExist) {
		assert.NoError(t, multierr.Combine(err, json.Unmarshal(text, l)))
	}
	return l
}

func (l *fileList) Apply(replicate.Command) []byte { panic("the node calls ApplyBatch") }

func (l *fileList) ApplyBatch(batch []replicate.Command) ([][]byte, error) {
	for _, c := range batch {
		l.Index, l.Items = c.Index, append(l.Items, string(c.Data))
	}
	return make([][]byte, len(batch)), nil
}

func (l *fileList) AppliedIndex() (uint64, error) { return l.Index, nil }
func (l *fileList) Snapshot(w io.Writer) error    { return json.NewEncoder(w).Encode(l) }
func (l *fileList) Close() error                  { return nil }
func (l *fileList) items() []string               { return slices.Clone(l.Items) }

func (l *fileList) Restore(r io.Reader) error {
	l.Index, l.Items = 0, nil
	if err := json.NewDecoder(r).Decode(l); err != nil {
		return err
	}
	return l.Sync()
}

func (l *fileList) Sync() error {
	text, err := json.Marshal(l)
	return multierr.Combine(err, os.WriteFile(l.file, text, 0o600))
}

// list is either of the state machines above.
type list interface {
	replicate.Machine
	items() []string
}

// commands returns the first n commands of the stored cluster.
func commands(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint("command ", i))
	}
	return all
}

// openList runs a node until the test ends.
func openList(t *testing.T, config replicate.Config, machine func() list) *replicate.Node[list] {
	t.Helper()
	config.Log = slog.New(slog.DiscardHandler)
	node, err := replicate.Open(config, machine)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, node.Close()) })
	return node
}

func readList(ctx context.Context, t *testing.T, node *replicate.Node[list]) (items []string) {
	t.Helper()
	require.NoError(t, node.Read(ctx, func(l list) { items = l.items() }))
	return items
}

// storedMachine returns the constructor of node i's state machine. A release whose state is on disk
// has stored the file of node 2, which had restarted. The other nodes had not synced theirs yet.
func storedMachine(t *testing.T, stored, dir string, i int) func() list {
	t.Helper()
	state, file := filepath.Join(stored, "state2.json.zst"), filepath.Join(dir, fmt.Sprint("state", i))
	if _, err := os.Stat(state); err != nil {
		return func() list { return &commandList{} }
	}
	if i == 2 {
		require.NoError(t, os.WriteFile(file, decompress(t, state), 0o600))
	}
	return func() list { return openFileList(t, file) }
}

func TestTheStoredLibraryOfEachReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	forEachThatStored(t, "library/d1.tar.zst", func(t *testing.T, _, file string) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		stored, dir := filepath.Dir(file), t.TempDir()
		addresses, err := ports.Free(4)
		require.NoError(t, err)
		var nodes []*replicate.Node[list]
		for i := 1; i <= 3; i++ {
			archive := filepath.Join(stored, fmt.Sprintf("d%d.tar.zst", i))
			untar(t, bytes.NewReader(decompress(t, archive)), dir)
			config := replicate.Config{
				Dir: filepath.Join(dir, fmt.Sprint("d", i)), Cluster: "list", Listen: addresses[i],
			}
			if i < 3 {
				config.Peers, config.Self = addresses[:3], i
			}
			nodes = append(nodes, openList(t, config, storedMachine(t, stored, dir, i)))
		}
		for i := 1; i <= 3; i++ { // The directories have the ports on which the release ran.
			require.NoError(t, nodes[0].MoveMember(ctx, i, addresses[i]))
		}
		_, err = nodes[0].Submit(ctx, []byte("new"))
		require.NoError(t, err)
		for _, node := range nodes {
			spawn.Eventually(t, "the node has adopted level 5 by itself", func() bool {
				return node.Status().FeatureLevel == 5
			})
			assert.Equal(t, append(commands(storedCommands), "new"), readList(ctx, t, node))
		}
	})
}

func TestTheStoredBackupOfEachReleaseOfTheLibraryRestoresWhole(t *testing.T) {
	t.Parallel()
	forEachThatStored(t, "library/backup.zst", func(t *testing.T, _, file string) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		dir := t.TempDir()
		whole, cut := filepath.Join(dir, "whole"), filepath.Join(dir, "cut")
		require.NoError(t, os.WriteFile(whole, decompress(t, file), 0o600))
		require.NoError(t, os.WriteFile(cut, cutShort(decompress(t, file)), 0o600))
		address, err := ports.Free(1)
		require.NoError(t, err)
		config := replicate.Config{Dir: filepath.Join(dir, "other"), Cluster: "new", Peers: address}
		assert.Error(t, replicate.Restore(config, cut), "the negative control")

		config.Dir = filepath.Join(dir, "d0")
		require.NoError(t, replicate.Restore(config, whole))
		node := openList(t, config, storedMachine(t, filepath.Dir(file), dir, 0))
		assert.Equal(t, commands(commandsInBackup), readList(ctx, t, node))
	})
}

// From 0.5.0 on, a release stores a whole program of the library with its data. The program checks
// that data itself. It uses the fixed loopback ports that its directories name, so no other
// test runs beside it.
func TestTheStoredProgramOfEachReleaseReadsItsData(t *testing.T) {
	forEachStored(t, "program/data.tar.zst", readStoredData)
}

// From 0.13.0 on, a release also stores three named voters and a reader. One voter is marked as an
// old copy, and must heal.
func TestTheStoredNamesReaderAndMarkOfEachReleaseOpen(t *testing.T) {
	forEachStored(t, "named/north.tar.zst", readStoredData)
}

// fixedPorts is held while a stored program runs. The programs of all releases use the same ports.
var fixedPorts sync.Mutex

// readStoredData builds the program that has written the archives beside a file, and lets it
// check their data.
func readStoredData(t *testing.T, _, file string) {
	fixedPorts.Lock()
	defer fixedPorts.Unlock()
	dir, folder := t.TempDir(), filepath.Dir(file)
	program, source := filepath.Join(dir, "program"), filepath.Join(folder, "main.go")
	if _, err := os.Stat(source); err != nil { // The data is that of the last release's program.
		source = filepath.Join("testdata", lastRelease(t), filepath.Base(folder), "main.go")
	}
	out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, source).
		CombinedOutput()
	require.NoError(t, err, "%s", out)
	read := func() ([]byte, error) {
		return exec.CommandContext(t.Context(), program, "read", dir).CombinedOutput()
	}
	_, err = read()
	require.Error(t, err, "the negative control: no data")

	archives, err := filepath.Glob(filepath.Join(folder, "*.tar.zst"))
	require.NoError(t, err)
	for _, archive := range archives {
		untar(t, bytes.NewReader(decompress(t, archive)), dir)
	}
	out, err = read()
	require.NoError(t, err, "%s", out)
}
