// Package tracefile records the steps of a real node's replicas in a file, for trace validation.
// The server and the library both use it.
//
// Validation needs every event that another node may have observed, even from a process that was
// killed. So each event reaches the operating system before the messages of its step are sent. The
// file is never synced. A power loss can therefore cut it short, and validation then fails.
//
// A recording never stops its node. It ends if the file cannot be written, or if a write hangs.
package tracefile
