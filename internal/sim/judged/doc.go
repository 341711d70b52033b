// Package judged makes the protocol cores of a simulated group run as they do in the server, and
// validates each of their steps against Core. Scenarios, the playground and sim run share it.
package judged
