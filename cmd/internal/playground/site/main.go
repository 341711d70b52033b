// Command site writes the playground's static files into the folder that is its only argument.
// "make playground" runs it and adds the engine. The exit status is 1 after an error.
package main

import (
	"log"
	"os"
	"path/filepath"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/playground"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: site DIR")
	}
	site, err := playground.Site("wasm")
	for name, text := range site {
		err = multierr.Combine(err, os.WriteFile(filepath.Join(os.Args[1], name), text, 0o644))
	}
	if err != nil {
		log.Fatal(err)
	}
}
