// Package steplog reads the logs with which users check a system against their own specification.
//
// A log has one JSON object for each step, with an action, any of its arguments and any part of
// the state after the step:
//
//	{"action":"Grant","args":["n3",{"src":"n1"}],"state":{"term":{"n3":1}},"clock":7}
//
// The format has no types, so values stay decoded JSON, with numbers as json.Number. [Read] checks
// every name against the specification's [Vocabulary], and [Streams] finds the sequences of events
// whose order is known. docs/conformance/logs.md describes the format.
//
// # Packages
//
//   - mapfile: the files that map a log's fields to a specification.
package steplog
