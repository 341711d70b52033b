package tlc

import (
	"bufio"
	"context"
	_ "embed" // For the launcher.
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
)

// Server makes a [Job] the server of TLC's distributed mode. The server keeps the queue and the
// fingerprints. Workers, which [Tools.Work] runs, compute the successors and check them.
//
// The mode needs a JDK. It examines a state only when it first reaches it, so [Tools.Check] refuses
// whatever depends on steps or on paths: temporal and action properties, action constraints,
// postconditions, TLCGet and TLCSet. It uses Java RMI, which has no authentication and no
// encryption.
type Server struct {
	// Address is where the server listens, and how workers must reach it. It must be an IPv4
	// address. The server opens one more port at that address.
	Address netip.AddrPort
	// Log, if not nil, gets a line when the server is ready, when a worker thread joins or is lost,
	// and once a minute with the progress.
	Log func(line string)
}

//go:embed Distributed.java
var launcher []byte

// The codes of the distributed server's messages (tlc2.output.EC).
const (
	codeServerReady  = 7000
	codeWorkerJoined = 7001
	codeWorkerStats  = 7003
	codeWorkerLost   = 7006
)

// undistributable returns what a configuration has that the distributed mode would get wrong, or
// "". The launcher refuses the rest, which shows only in the modules.
func undistributable(config tlccfg.Config) string {
	for _, s := range config.Sections {
		what := ""
		switch {
		case len(config.Names(s.Keyword)) == 0:
		case s.Keyword == tlccfg.Postcondition, s.Keyword == tlccfg.Possible:
			what = "cannot check a " + s.Keyword
		case s.Keyword == "ACTION_CONSTRAINT":
			what = "loses states under an ACTION_CONSTRAINT"
		case s.Keyword == "VIEW" && len(config.Names("CONSTRAINT")) > 0:
			// A state outside of the constraint hides the later ones with the same view.
			what = "loses states under a VIEW with a CONSTRAINT"
		}
		if what != "" {
			return fmt.Sprintf("configuration line %d: distributed TLC %s; check this cfg on one machine",
				s.Line, what)
		}
	}
	return ""
}

// serve runs the job as a distributed server.
func (t *Tools) serve(ctx context.Context, f folder, job Job, v *verdict) (exit, error) {
	arguments := []string{
		"server", "-tool", "-metadir", f.join(metaName), "-fp", "0", "-checkpoint", "0",
		"-config", configName,
	}
	if !v.config.ChecksDeadlock() { // The distributed server ignores the keyword.
		arguments = append(arguments, "-deadlock")
	}
	read := func(stdout io.Reader) { readMessages(stdout, serverOutput{v, job.Server}) }
	at := job.Server.Address
	ended, err := t.launch(ctx, f, at.Addr(), at.Port(), job.tuning(), read,
		append(arguments, job.Module)...)
	ended.cpuSeconds = 0 // The workers' time is unknown.
	return ended, err
}

// serverOutput passes a server's messages to the verdict, and some of them to the log.
type serverOutput struct {
	*verdict
	server *Server
}

func (o serverOutput) onMessage(m message) {
	logged := []int{codeServerReady, codeWorkerJoined, codeWorkerStats, codeWorkerLost, codeProgress}
	if o.server.Log != nil && slices.Contains(logged, m.code) {
		o.server.Log(oneLine(m.text))
	}
	if m.code != codeTraceFollows { // Here it precedes the cause, which must be the first error.
		o.verdict.onMessage(m)
	}
}

// Work runs a worker with so many threads for the [Server] at an address, and returns when that
// server ends the search. It waits for a server that is not there yet. The worker gets the modules
// from the server, and listens for it on a port of the local address that leads there. log gets
// the worker's output, line by line.
//
// Errors: the worker did not start or lost the server; the context's cause if it ended.
func (t *Tools) Work(
	ctx context.Context, server netip.AddrPort, threads int, log func(line string),
) (err error) {
	route, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(server)) // This sends nothing.
	if err != nil {
		return fmt.Errorf("find a route to the server: %w", err)
	}
	local, err := netip.ParseAddrPort(route.LocalAddr().String())
	if err = multierr.Combine(err, route.Close()); err != nil {
		return err
	}
	f, err := t.newFolder(nil, "")
	if err != nil {
		return err
	}
	defer func() { err = multierr.Append(err, f.remove()) }()
	var failure string
	read := func(stdout io.Reader) {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			line := f.withoutPath(lines.Text())
			cause, isError := strings.CutPrefix(line, "Error: ")
			if isError && failure == "" && !strings.Contains(cause, "has finished") {
				failure = cause
			}
			if line != "" && !strings.HasPrefix(line, "Parsing file ") &&
				!strings.HasPrefix(line, "Semantic processing ") {
				log(line)
			}
		}
		_, _ = io.Copy(io.Discard, stdout) // What follows a line that is too long.
	}
	tuning := append(slices.Clone(longRun),
		"-Dtlc2.tool.distributed.TLCWorker.threadCount="+strconv.Itoa(max(threads, 1)))
	ended, err := t.launch(ctx, f, local.Addr(), server.Port(), tuning, read, "worker",
		server.Addr().String())
	switch {
	case err != nil:
		return err
	case failure != "":
		return fmt.Errorf("the TLC worker failed: %s", failure)
	case ended.status != 0:
		return fmt.Errorf("the TLC worker ended with %s: %s", ended.words, firstLine(ended.stderr))
	}
	return nil
}

// launch runs the launcher. Java listens only on local, and takes names from a hosts file that
// holds only this machine, so it asks no name server. port is the server's.
func (t *Tools) launch(
	ctx context.Context, f folder, local netip.Addr, port uint16, tuning []string,
	read func(stdout io.Reader), arguments ...string,
) (exit, error) {
	if !local.Is4() || local.IsUnspecified() || port == 0 {
		return exit{}, fmt.Errorf("address %s, port %d: expected one IPv4 address and a port above 0",
			local, port)
	}
	host, err := os.Hostname()
	if err = multierr.Combine(err,
		os.WriteFile(f.join("hosts"), fmt.Appendf(nil, "%s %s\n", local, host), 0o644),
		os.WriteFile(f.join("Distributed.java"), launcher, 0o644)); err != nil {
		return exit{}, fmt.Errorf("prepare distributed TLC: %w", err)
	}
	tuning = append(slices.Clone(tuning), "-Djava.net.preferIPv4Stack=true",
		// A worker looks into RMI to learn its own port.
		"--add-opens=java.rmi/sun.rmi.server=ALL-UNNAMED",
		"--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
		"-Djdk.net.hosts.file="+f.join("hosts"), "-Djava.rmi.server.hostname="+local.String(),
		fmt.Sprintf("-Dtlc2.tool.distributed.TLCServer.port=%d", port))
	plain := *t
	plain.kit = kit{} // Its stand-ins are for a search within one JVM.
	ended, err := plain.java(ctx, f, tuning, read, "Distributed.java", arguments...)
	if err == nil && strings.Contains(ended.stderr, "jdk.compiler") {
		err = fmt.Errorf("%s has no compiler, which distributed TLC needs; install a JDK", t.Java)
	}
	return ended, err
}
