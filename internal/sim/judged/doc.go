// Package judged makes the protocol cores of a simulated group run as they do in the server, and
// validates each of their steps against Core. Scenarios, the playground, sim run and the driver of
// Core's runs share it.
package judged
