package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/viewstamp/viewstamp/cmd/tidy/house"
)

// The exit statuses, which are those of viewstamp.
const (
	exitPassed    = 0
	exitFailed    = 1
	exitUsage     = 2
	exitUndecided = 3
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM,
		syscall.SIGHUP)
	status, err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "nightly:", err)
		status = exitUsage
	}
	os.Exit(status)
}

func run(ctx context.Context) (status int, err error) {
	gate := flag.Bool("status", false, "print the suites that are not current, and run none")
	list := flag.Bool("list", false, "print each suite with its state and first command")
	again := flag.Bool("again", false, "also run the suites that are current")
	flag.Parse()
	if *gate && flag.NArg() > 0 {
		return 0, errors.New("-status covers all suites, and takes no names; -list takes them")
	}
	root, err := house.FindRoot(".")
	if err != nil {
		return 0, err
	}
	m := machine{root: root}
	if !*gate && !*list {
		unlock, err := m.lock()
		if err != nil {
			return 0, err
		}
		defer unlock()
	}
	t, err := loadTree(ctx, root)
	if err != nil {
		return 0, err
	}
	suites, err := allSuites(t)
	if err != nil {
		return 0, err
	}
	n, err := newNight(t, suites, filepath.Join(root, recordFile), os.Stdout)
	if err != nil {
		return 0, err
	}
	if *gate {
		return n.status(), nil
	}
	if suites, err = n.selected(flag.Args()); err != nil {
		return 0, err
	}
	if *list {
		for _, s := range suites {
			more := strings.Repeat(" ...", min(1, len(s.commands)-1))
			fmt.Printf("%-44s %-10s %s%s\n", s.name, n.state(s), s.commands[0], more)
		}
		return exitPassed, nil
	}
	n.reload = func(ctx context.Context) (*tree, error) { return loadTree(ctx, root) }
	if err := m.build(ctx, os.Stderr); err != nil {
		return 0, err
	}
	return n.run(ctx, suites, *again, m.execute)
}
