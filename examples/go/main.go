// Command go is a textbook replica of Viewstamped Replication with switches for planted bugs. It
// speaks the node protocol on its standard streams:
//
//	go build -o node ./examples/go
//	viewstamp test --exec "./node [--durable] [BUG]"
//
// replica.go is the implementation, adapter.go attaches it, and replica_test.go tests it in
// process. It is the same replica as examples/python/vsr.py.
package main

import (
	"flag"
	"log"
	"os"
	"slices"

	"github.com/viewstamp/viewstamp/vsrtest"
)

var bugs = []string{
	"commit_without_quorum", "counts_duplicate_oks", "counts_old_oks", "reply_before_commit",
	"prepare_over_gap", "prepare_from_old_view", "prepare_in_view_change", "no_client_table",
	"small_view_change_quorum", "primary_keeps_own_log", "longest_log_wins", "start_view_repeated",
	"transfer_truncates", "transfer_keeps_stale_ops", "recovering_votes", "recovery_forgets_view",
	"recovery_without_nonce", "restart_forgets_vote", "client_table_keeps_dropped",
	"no_retransmission", "no_heartbeat", "no_recovery_retry", "no_cached_reply",
}

func main() {
	durable := flag.Bool("durable", false, "keep the log across a restart")
	flag.Parse()
	bug := flag.Arg(0)
	if flag.NArg() > 1 || bug != "" && !slices.Contains(bugs, bug) {
		log.Fatalf("usage: node [--durable] [BUG]; the bugs are %v", bugs)
	}
	node := &replica{settings: settings{*durable, bug}}
	if err := vsrtest.Serve(node, os.Stdin, os.Stdout); err != nil {
		log.Fatal(err)
	}
}
