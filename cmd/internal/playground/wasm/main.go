//go:build js && wasm

// Command wasm is the playground's engine in a browser. It defines the global function
// viewstampPlay, and never exits. "make playground" builds it.
package main

import (
	"syscall/js"

	"github.com/viewstamp/viewstamp/internal/sim/scenario"
)

func main() {
	js.Global().Set("viewstampPlay", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return string(scenario.Play([]byte(args[0].String())))
	}))
	select {}
}
