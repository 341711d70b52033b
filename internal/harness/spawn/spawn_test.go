//go:build unix

package spawn_test

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

// role tells the test binary which program to be.
const role = "SPAWN_TEST_ROLE"

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "server":
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		fmt.Fprintln(os.Stderr, "serving")
		<-stop
	case "failure":
		fmt.Print("out", os.Getenv("VIEWSTAMP_ADDRESS"))
		fmt.Fprint(os.Stderr, "err")
		os.Exit(3)
	default:
		os.Exit(m.Run())
	}
}

func TestRunReturnsBothOutputsAndHidesTheVariablesOfTheProgram(t *testing.T) {
	t.Setenv("VIEWSTAMP_ADDRESS", "inherited")
	result := spawn.Run(t, spawn.Self(role+"=failure"))
	assert.Equal(t, spawn.Result{Stdout: "out", Stderr: "err", Status: 3}, result)
}

func TestOneLogCollectsAllStarts(t *testing.T) {
	t.Parallel()
	p := spawn.New(t, "server")
	p.Start(spawn.Self(role + "=server"))
	p.AwaitLog("serving")
	require.True(t, p.Kill())
	require.False(t, p.Started())

	p.Start(spawn.Self(role + "=server"))
	p.AwaitLog("serving\nserving")
	p.Stop()

	p.ClearLog()
	p.Start(spawn.Self(role + "=failure"))
	assert.Equal(t, 3, p.Wait())
	assert.Equal(t, "err", p.Log())
}

func TestKillTellsThatAProcessHadEndedByItself(t *testing.T) {
	t.Parallel()
	reader, writer, err := os.Pipe()
	require.NoError(t, err)
	command := spawn.Self(role + "=failure")
	command.Stdout = writer
	p := spawn.New(t, "failure")
	p.Start(command)
	require.NoError(t, writer.Close())
	_, err = io.ReadAll(reader) // The pipe closes when the process exits.
	require.NoError(t, err)
	require.NoError(t, reader.Close())
	assert.False(t, p.Kill())
}

func TestNoProcessOutlivesItsTest(t *testing.T) {
	t.Parallel()
	command := spawn.Self(role + "=server")
	t.Cleanup(func() { // It runs after the cleanup of the process.
		assert.ErrorIs(t, command.Process.Signal(syscall.SIGTERM), os.ErrProcessDone)
	})
	spawn.New(t, "server").Start(command)
}
