// Package spawn starts real processes for tests, and makes sure that none outlives its test.
//
// A test that kills a node and starts it again needs a [Process]:
//
//	node := spawn.New(t, "node 0")
//	node.Start(spawn.Command(program, "serve", "--config", file))
//	node.AwaitLog("msg=serving")
//	node.Kill()
//	node.Start(spawn.Command(program, "serve", "--config", file))
//
// [Run] is for a command that ends by itself. [Self] makes the test binary the program, so that
// nothing has to be built. Each wait fails the test after [Patience].
//
// The package signals only the processes that it has started, by their ids. On Linux the kernel
// also kills them if the test binary dies.
package spawn
