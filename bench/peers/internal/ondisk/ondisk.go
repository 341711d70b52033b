package ondisk

import (
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/examples/boltkv/store"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

// keys is how many keys the commands overwrite in turn, so that all peers have a store of one size.
const keys = 10_000

var commands atomic.Uint64

// Wanted reports whether the benchmark asks for the store.
func Wanted(c peer.Config) bool { return c.Option == "store" }

// Open creates the store, and moves c.Dir to an empty directory beside it.
func Open(c *peer.Config) *store.Store {
	opened := peer.Must(store.Open(c.Dir))
	c.Dir = filepath.Join(c.Dir, "log")
	peer.Check(os.Mkdir(c.Dir, 0o750))
	return opened
}

// Command returns what a peer replicates for a payload.
func Command(c peer.Config, payload []byte) []byte {
	if !Wanted(c) {
		return payload
	}
	return store.Put(strconv.FormatUint(commands.Add(1)%keys, 10), payload)
}
