package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
)

// Options configure a local development cluster.
type Options struct {
	// Dir holds the cluster's data. If it is empty, a temporary directory is used and removed at the
	// end.
	Dir string
	// Replicas is the number of processes. For an existing directory, it must match the number that
	// the cluster was created with.
	Replicas int
	// Program returns the command line that runs a node with the given configuration file.
	Program func(config string) []string
	// Log receives the standard error of the processes.
	Log io.Writer
	// Iggy makes a new cluster imitate Apache Iggy (the Iggy profile).
	Iggy bool
	// Port is the client port of the first process of a new cluster. With 0 it is drawn at random.
	Port uint16
}

// Cluster is a running cluster. Its JSON form is that of `viewstamp dev --json`.
type Cluster struct {
	ClientAddresses  []string `json:"client_addresses"`
	MetricsAddresses []string `json:"metrics_addresses"`
	PIDs             []int    `json:"pids"`
	Dirs             []string `json:"dirs"`
	Configs          []string `json:"configs"`
	Password         string   `json:"password"`
	// Export is the shell command that points 'viewstamp client' at the cluster.
	Export string `json:"-"`

	// temporary is the directory to remove at the end, or "".
	temporary string
	lock      *process.DirectoryLock
	children  []*child
}

// child is the server process of one node.
type child struct {
	command *exec.Cmd
	// ended is closed when the process has exited. err is then the result of waiting for it.
	ended chan struct{}
	err   error
}

// Start starts the processes and returns when all are ready. After an error, or the end of the
// context, nothing is left running.
//
// Errors: process.ErrBusy if another cluster runs in the directory; a directory that holds other
// files; a process that exited, or was not ready in time.
func Start(ctx context.Context, options Options) (*Cluster, error) {
	c := &Cluster{}
	if err := c.start(ctx, options); err != nil {
		return nil, multierr.Append(err, c.stop())
	}
	return c, nil
}

// start locks and prepares the directory, launches the nodes, and waits until all are ready. After
// an error the caller must call stop.
func (c *Cluster) start(ctx context.Context, options Options) error {
	if options.Dir == "" {
		dir, err := os.MkdirTemp("", "viewstamp-dev-")
		if err != nil {
			return fmt.Errorf("make a directory: %w", err)
		}
		options.Dir, c.temporary = dir, dir
	}
	if err := checkKinds(options.Dir, filepath.Join(options.Dir, layoutName)); err != nil {
		return err
	}
	if err := os.MkdirAll(options.Dir, 0o750); err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	var err error
	// Without the lock, the processes of another cluster in this directory would answer the readiness
	// checks in place of ours.
	c.lock, err = process.LockDirectory(options.Dir)
	if err != nil {
		return err
	}
	layout, err := prepare(options)
	if err != nil {
		return err
	}
	if err := layout.writeEnv(options.Dir); err != nil {
		return err
	}
	c.ClientAddresses, c.MetricsAddresses = layout.Clients, layout.Metrics
	c.Export = layout.export()
	_, c.Password = layout.root()
	for i := range layout.Clients {
		home := filepath.Join(options.Dir, fmt.Sprint(i))
		c.Dirs = append(c.Dirs, filepath.Join(home, "data"))
		c.Configs = append(c.Configs, filepath.Join(home, configName))
		if err := c.launch(options, c.Configs[i]); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	for i, address := range c.MetricsAddresses {
		if err := c.children[i].await(ctx, "http://"+address+"/readyz"); err != nil {
			return fmt.Errorf("replica %d: %w", i, err)
		}
	}
	return nil
}

// launch starts one process. The goroutine that starts it stays locked to its thread until the
// process ends. The child is set to die with its parent (Pdeathsig), and Linux kills such a child
// as soon as the thread that started it exits.
func (c *Cluster) launch(options Options, config string) error {
	line := options.Program(config)
	p := &child{command: exec.Command(line[0], line[1:]...), ended: make(chan struct{})}
	p.command.Stderr, p.command.SysProcAttr = options.Log, childOf()
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := p.command.Start()
		started <- err
		if err == nil {
			p.err = p.command.Wait()
			close(p.ended)
		}
	}()
	if err := <-started; err != nil {
		return fmt.Errorf("start %s: %w", line[0], err)
	}
	c.children = append(c.children, p)
	c.PIDs = append(c.PIDs, p.command.Process.Pid)
	return nil
}

func (p *child) await(ctx context.Context, url string) error {
	retry := time.NewTicker(20 * time.Millisecond)
	defer retry.Stop()
	for {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
		if err != nil {
			return err
		}
		if response, err := http.DefaultClient.Do(request); err == nil {
			_ = response.Body.Close() // Nothing in it is of interest.
			if response.StatusCode == http.StatusOK && !p.hasEnded() {
				return nil
			}
		}
		select {
		case <-p.ended:
			return fmt.Errorf("exited before it was ready: %w", p.err)
		case <-ctx.Done():
			return fmt.Errorf("not ready: %w", ctx.Err())
		case <-retry.C:
		}
	}
}

// hasEnded reports whether the process has exited. An answer on its port then comes from another
// process.
func (p *child) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Wait returns when the context is done, after all processes have been stopped, or when all
// have ended by themselves.
//
// Errors: a process did not exit cleanly when it was stopped; all processes exited by themselves.
func (c *Cluster) Wait(ctx context.Context) error {
	for _, p := range c.children {
		select {
		case <-ctx.Done():
			return c.stop()
		case <-p.ended:
		}
	}
	return multierr.Append(errors.New("all nodes have exited"), c.stop())
}

// How long the processes may take to become ready, and to end.
const startLimit, stopLimit = 30 * time.Second, 15 * time.Second

func (c *Cluster) stop() error {
	// told marks the processes that got the signal. Only their exit status can be an error of the
	// stop.
	told := make([]bool, len(c.children))
	for i, p := range c.children {
		told[i] = !p.hasEnded() && p.command.Process.Signal(syscall.SIGTERM) == nil
	}
	limit := time.NewTimer(stopLimit)
	defer limit.Stop()
	var err error
	for i, p := range c.children {
		select {
		case <-p.ended:
		case <-limit.C:
			limit.Reset(0) // The limit has passed for the remaining processes too.
			err = multierr.Append(err, fmt.Errorf("replica %d did not exit within %s",
				i, stopLimit))
			_ = p.command.Process.Kill() // It may have ended just now.
			<-p.ended
			continue
		}
		if told[i] && p.err != nil {
			err = multierr.Append(err, fmt.Errorf("replica %d: %w", i, p.err))
		}
	}
	if c.temporary != "" {
		err = multierr.Append(err, os.RemoveAll(c.temporary))
	}
	if c.lock != nil {
		err = multierr.Append(err, c.lock.Close())
	}
	return err
}
