package checkcmd

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"strconv"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// resolve reads the HOST:PORT of a flag.
func resolve(command *cobra.Command, flag string) (netip.AddrPort, error) {
	text := command.Flags().Lookup(flag).Value.String()
	host, digits, _ := net.SplitHostPort(text) // Both are empty after an error.
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil || port == 0 || host == "" {
		return netip.AddrPort{}, cli.Usage(command, "--%s %q: expected HOST:PORT, such as "+
			"127.0.0.1:10997", flag, text)
	}
	found, err := net.DefaultResolver.LookupNetIP(command.Context(), "ip4", host)
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("--%s %s: expected an IPv4 address or its name: %w",
			flag, text, err)
	}
	address := found[0].Unmap()
	if address.IsUnspecified() {
		return netip.AddrPort{}, cli.Usage(command, "--%s %s: expected the one address at which "+
			"the workers reach the server", flag, text)
	}
	return netip.AddrPortFrom(address, uint16(port)), nil
}

// server returns the distributed server that --serve asks for, or nil.
func (t *tool) server(command *cobra.Command) (*tlc.Server, error) {
	if !command.Flags().Changed("serve") {
		return nil, nil
	}
	address, err := resolve(command, "serve")
	if err != nil {
		return nil, err
	}
	probe, err := net.ListenTCP("tcp4", net.TCPAddrFromAddrPort(address))
	if err != nil {
		return nil, fmt.Errorf("--serve: %w; expected a free port at an address of this machine", err)
	}
	if !address.Addr().IsLoopback() {
		t.logTLC("warning: Java RMI has no authentication; let only trusted machines reach " +
			address.Addr().String())
	}
	// The server logs its first line when it is ready. Until then it may still refuse the cfg.
	var hint sync.Once
	log := func(line string) {
		hint.Do(func() {
			t.logTLC("start a worker on each machine with: viewstamp check --worker " + address.String())
		})
		t.logTLC(line)
	}
	return &tlc.Server{Address: address, Log: log}, probe.Close()
}

func (t *tool) logTLC(line string) { fmt.Fprintf(t.Stderr, "viewstamp: %s\n", cli.Escape(line)) }

// work is --worker.
func (t *tool) work(command *cobra.Command, f checkFlags) (err error) {
	command.Flags().Visit(func(flag *pflag.Flag) {
		if flag.Name != "worker" && flag.Name != "time" {
			err = cli.Usage(command, "--worker cannot be combined with --%s; the server decides "+
				"what is checked and prints the report", flag.Name)
		}
	})
	if err != nil {
		return err
	}
	address, err := resolve(command, "worker")
	if err != nil {
		return err
	}
	ctx, stop := f.limits.within(command.Context())
	defer stop()
	tools, err := tlc.Locate(ctx)
	if err == nil {
		err = tools.Work(ctx, address, runtime.GOMAXPROCS(0), t.logTLC)
	}
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = fmt.Errorf("the worker stopped before the search ended: %w", context.Cause(ctx))
	}
	t.logTLC(runner.OneLine(err.Error()))
	return cli.VerdictError{Status: runner.Undecided}
}
