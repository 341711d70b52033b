package main

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"os"
)

// adapt applies the steps that "viewstamp trace replay" sends, and answers each with the state
// and the messages that were sent.
func adapt(bug string) error {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	nodes := map[string]*node{}
	for {
		var name string
		var m message
		step := struct {
			Action string
			Args   []any
		}{Args: []any{&name, &m}}
		if err := in.Decode(&step); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var sent []message
		switch step.Action {
		case "Init":
			for _, name = range names {
				nodes[name] = newNode(name, bug, slog.New(slog.DiscardHandler))
			}
		case "Timeout":
			sent = nodes[name].timeout()
		case "Grant":
			sent = nodes[name].onAsk(m)
		case "Count":
			nodes[name].onVote(m)
		}
		if err := out.Encode(map[string]any{"state": nodes[name].state(), "sent": sent}); err != nil {
			return err
		}
	}
}
