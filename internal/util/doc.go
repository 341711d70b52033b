// Package util has helpers that know nothing of replication.
//
// # Packages
//
//   - input: reads text files as people save them.
//   - pemfile: reads certificates and keys.
//   - units: parses sizes and durations.
//   - suggest: the nearest name for a misspelt one.
//   - child: talks to another program, line by line.
//   - combine: lets concurrent calls share one request.
//   - buffers, lazy, wake: reuse large buffers, time out cheaply, and wake a goroutine.
//   - collector: tunes the garbage collector of a node's process.
//   - socket, ports: TCP options, and free loopback ports.
//   - cpu: CPU time.
//   - longtest: keeps long tests out of a run with -short.
//   - lists, boxed, u128: operations on slices, values of any type, and the bytes of 128-bit
//     numbers.
package util
