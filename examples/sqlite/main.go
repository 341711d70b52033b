// Command sqlite replicates the balances of accounts in SQLite. POST /NAME?add=N changes a balance,
// and GET /NAME reads it. To start from an existing database, import it once, and restore the
// result at each node. Without one, run each node once with -format new.
//
//	sqlite -import old.db -backup first.backup
//	sqlite -self 0 -dir data0 -backup first.backup 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002
//	sqlite -self 0 -dir data0 -http 127.0.0.1:8000 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002
//
// BANK_KEY is the secret that nodes on different machines need. A failure gives exit status 1. The
// example is a module of its own, so that importers of package replicate do not depend on SQLite.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/sqlite/bank"
)

type service struct{ node *replicate.Node[*bank.Bank] }

func (s service) add(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	amount, err := strconv.ParseInt(r.URL.Query().Get("add"), 10, 64)
	if err != nil {
		http.Error(w, "expected ?add=N with a whole number", http.StatusBadRequest)
		return
	}
	balance, err := s.node.Submit(ctx, bank.Add(r.PathValue("name"), amount))
	switch {
	case errors.Is(err, replicate.ErrNotApplied): // Nothing has changed, so the client may retry.
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil: // A retry could add twice.
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	case len(balance) == 0:
		http.Error(w, "the balance would be negative or too large", http.StatusConflict)
	default:
		fmt.Fprintf(w, "%s\n", balance)
	}
}

func (s service) get(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	var balance int64
	var unread error
	err := s.node.Read(ctx, func(b *bank.Bank) {
		balance, unread = b.Balance(ctx, r.PathValue("name"))
	})
	if err = errors.Join(err, unread); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, balance)
}

func main() {
	config := replicate.Config{Cluster: "bank", Key: []byte(os.Getenv("BANK_KEY"))}
	flag.IntVar(&config.Self, "self", 0, "this node's index among the peers")
	directory := flag.String("dir", "", "directory for the database and the node's data")
	clients := flag.String("http", "127.0.0.1:8000", "address for clients")
	format := flag.String("format", "", "format the directory and exit: new or lost")
	database := flag.String("import", "", "write this database to the file of -backup, and exit")
	backup := flag.String("backup", "", "restore the directory from this file, and exit")
	flag.Parse()
	// The database and the node's data share a parent, so that they are lost or erased together.
	config.Dir, config.Peers = filepath.Join(*directory, "node"), flag.Args()
	switch {
	case *database != "" && *backup == "":
		log.Fatal("-backup is missing, expected the file that -import writes")
	case *database != "":
		check(bank.Import(*database, *backup))
	case *directory == "":
		log.Fatal("-dir is missing, expected the node's directory")
	case *backup != "":
		check(replicate.Restore(config, *backup))
	case *format != "":
		check(replicate.Format(config, replicate.Origin(*format)))
	default:
		serve(config, *directory, *clients)
	}
}

func serve(config replicate.Config, directory, clients string) {
	node, err := replicate.OpenFunc(config, func() (*bank.Bank, error) { return bank.Open(directory) })
	check(err)
	stop, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(stop, func() { _ = node.Close() }) // Wait returns its error.
	http.HandleFunc("POST /{name}", service{node}.add)
	http.HandleFunc("GET /{name}", service{node}.get)
	go func() { check(http.ListenAndServe(clients, nil)) }()
	check(node.Wait())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
