package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"
	"strconv"

	"github.com/viewstamp/viewstamp/replicate"
)

// Only a service whose nodes change needs this file.
//
// PUT /members?add=ADDRESS, ?remove=NODE or both change the members, and ?reader=ADDRESS adds one
// that never votes. A caller of that route can destroy the cluster, so clients must not reach it.
// It is served only at the address of -admin. A new node needs no -format:
//
//	kv -join 127.0.0.1:7003 -dir data3 -http 127.0.0.1:8003 127.0.0.1:7000

var (
	own   = flag.String("join", "", "this node's address, to join the cluster of the given peers")
	admin = flag.String("admin", "", "address for changes of members, which only operators may reach")
)

func foundOrJoin(config *replicate.Config, peers []string) {
	if *own == "" {
		config.Peers = peers
		return
	}
	check(replicate.Join(context.Background(), *config, *own, peers...))
}

func serveMembers(node *replicate.Node[store]) {
	const route = "PUT /members"
	http.HandleFunc(route, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "members change only at the address of -admin", http.StatusForbidden)
	})
	if *admin == "" {
		return
	}
	routes := http.NewServeMux()
	routes.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) { change(node, w, r) })
	go func() { check(http.ListenAndServe(*admin, routes)) }()
}

// change answers with the members when the change is complete.
func change(node *replicate.Node[store], w http.ResponseWriter, r *http.Request) {
	var err error
	added, removes := r.FormValue("add"), r.URL.Query().Has("remove")
	switch removed, invalid := strconv.Atoi(r.FormValue("remove")); {
	case removes && invalid != nil:
		err = invalid
	case removes && added != "":
		err = node.ReplaceMember(r.Context(), removed, added)
	case removes:
		err = node.RemoveMember(r.Context(), removed)
	case added != "":
		err = node.AddMember(r.Context(), added)
	case r.FormValue("reader") != "":
		err = node.AddReader(r.Context(), r.FormValue("reader"))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	_ = json.NewEncoder(w).Encode(node.Members())
}

// exitIfRemoved exits with status 0, so that a supervisor does not restart a removed node.
func exitIfRemoved(err error) {
	if errors.Is(err, replicate.ErrRemoved) {
		log.Print(err)
		os.Exit(0)
	}
}
