package record

// This part turns the events of a core into the events of a trace. Package record writes
// those to a file, and the node simulator validates them at once.
