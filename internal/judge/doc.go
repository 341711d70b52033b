// Package judge decides whether a recorded run is allowed.
//
// # Packages
//
//   - corecheck: validates a server's trace against Core.
//   - coreeval: checks those steps on Core.tla.
//   - corerun: the runs of Core, and their messages for drawing.
//   - diskeval, diskimage: hold a node's writes and boots to Disk.tla, and read its disk.
//   - states: judges the states that another implementation reports.
//   - partial: validates a trace that records only part of each state.
//   - tlcbatch: lets TLC validate traces of VSR.
//   - plain: replays the order of each simulated history that passes, and gives it to Porcupine.
//   - planecheck: checks histories that mix metadata operations and sends.
//   - tracemerge, export, iggysim: merge traces, convert them, and import Apache Iggy's logs.
//   - tamper: spoils a valid trace, to show that validation rejects it.
//   - histgen, porcupinesuite: histories whose verdict is known.
package judge
