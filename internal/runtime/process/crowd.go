package process

import "github.com/viewstamp/viewstamp/internal/runtime/system"

// crowdGoroutines is how many goroutines must wait for a processor before the process counts as
// overloaded. Fewer goroutines can delay a heartbeat by 0.1 s only if the process gets too little
// CPU time. The failure detector must treat that as a fault of the node, and not excuse it as
// overload.
const crowdGoroutines = 256

// Crowded reports whether so many of the process's goroutines are runnable that a peer's message
// would have to wait for a processor.
func (*Shard) Crowded() bool { return system.Runnable() > crowdGoroutines }
