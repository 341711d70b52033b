package main

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"os"
)

// adapt applies the steps that "viewstamp trace replay" sends, and answers each with the state.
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
		switch step.Action {
		case "Init":
			for _, name = range names {
				nodes[name] = newNode(name, bug, slog.New(slog.DiscardHandler))
			}
		case "Timeout":
			nodes[name].timeout()
		case "Grant":
			nodes[name].onAsk(m)
		case "Count":
			nodes[name].onVote(m)
		}
		if err := out.Encode(map[string]any{"state": nodes[name].state()}); err != nil {
			return err
		}
	}
}
