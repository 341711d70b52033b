package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/rootcmd"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The first signal ends the checks with what they have; a second one ends the process.
	context.AfterFunc(ctx, stop)
	status := cli.Run(ctx, rootcmd.New, os.Args[1:], &cli.Env{Stdout: os.Stdout, Stderr: os.Stderr})
	stop()
	os.Exit(status)
}
