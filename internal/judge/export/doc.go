// Package export converts a trace for other tools and for reading:
//
//   - [WriteITF]: the Informal Trace Format of the TLA+ tools
//   - [WriteShiViz]: a ShiViz log with vector clocks
//   - [WritePerfetto]: trace-event JSON for Perfetto
//   - [WriteMermaid]: a Mermaid sequence diagram
//   - [WriteHTML]: one self-contained HTML page; [Page] adds the steps that a checker rejected
//
// It does not validate the trace, and does not read these formats.
//
// # Messages
//
// A trace records steps, not packets, so [Messages] infers a message only if the trace shows both
// ends. The receiving step must name the sender, or the protocol must allow only one (the primary
// of the view). An earlier step of that replica must have sent the message. If a trace does not
// record whose prepare_ok formed a quorum, or which replica served a repair, nothing is drawn.
//
// # Invariants
//
//   - A message is received after it was sent, and never by its sender.
//   - A step's vector clock counts the steps of its own replica. It is at least the clock of every
//     step from which it received a message.
//   - Equal traces give equal bytes. Text from a trace is never interpreted as markup.
package export
