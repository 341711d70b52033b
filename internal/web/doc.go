// Package web holds the front end of the playground and of the trace page, and finds the passages
// of the sources that both pages link to. The JavaScript is plain modules with JSDoc types:
//
//	dom.js, strip.js, sentences.js, references.js, shared.css       both pages
//	index.html, play.js, network.js, session.js, play.css,
//	frame_facts.js, votes.js, message.js, hints.js, address.js      the playground
//	trace.html, trace.js, steps.js, arrows.js, run.js, tested.js,
//	trace.css                                                       the trace page
//
// The trace page is one file, so its modules are concatenated. Their top-level names must differ,
// and each import must be on one line. "make test-web" lints, type-checks and tests both pages.
//
// # Sentences
//
// Each sentence about a step is made from facts, by the function tell of sentences.js. The modules
// frame_facts.js, votes.js and steps.js read those facts from a step, and contain no sentence. A
// new kind of fact needs its words in sentences.js, and its test in facts_test.go or a file beside
// it. A fact without a test counts as false. The same test covers the arrows that a page draws as
// lost, the log views that a lesson states, and the terminal's account of a mutant's steps.
//
// A sentence states only what its step shows: what a replica received, stored, recorded, lost or
// sent. It gives no rule, because a defect may break that rule. The reason for a refusal is the one
// that the replica has recorded. A command of many steps, such as settle, is only named.
//
// # Lessons
//
// Lessons are the scenarios in traces/testdata/lessons. The first comment is the title, and each
// later comment is shown during the commands below it. A file with the same name after twin_ has
// the same commands with a mutant, and gives the lesson its defect switch.
//
// # Links
//
// A session's link ends in &at=STEP. Without that end, the page reports an incomplete link and
// offers the commands before the cut. A session that violates an invariant is saved as
// twin_session.txt.
//
// # Tools
//
// "make picture" regenerates the README's picture. It needs Node.js, npm and Chromium, as "make
// test-web" does. CHROMIUM names a browser that is not on PATH. With SCREENSHOTS=FOLDER, the tests
// save each kind of page there, in dark mode and at two widths.
//
// # Controls of the playground
//
//   - Step (right arrow): executes a committed op, or else delivers the oldest message, or else
//     lets time pass until a replica acts.
//   - Back, the slider (left arrow, Home, End): shows an earlier step; acting there replaces the
//     later steps, which stay in the browser's history.
//   - Play, Pause (space): keeps stepping; stops at a violation and at the end of a lesson.
//   - Send request (R): sends a write to the newest primary, or to a chosen replica; the client
//     does not retry.
//   - Deliver, Drop, Duplicate: acts on one message in flight.
//   - Cut a link: loses all messages between two replicas, until pressed again.
//   - Time out: makes a replica leave its view; a primary or a recovering replica fires its next
//     timer.
//   - Crash, Restart: stops a replica, and starts it from its disk.
//   - Corrupt: only with the defect that nacks a corrupt op: corrupts the body of a replica's
//     newest op.
//   - Slow, Resume: pauses a replica's state machine, and resumes it.
//
// # Invariants of the playground
//
//   - CommitAgree: every op that a replica takes for committed is the one that a primary first
//     committed there.
//   - AckedDurable: a quorum holds each committed op; a disk that was ever damaged still counts.
//   - PrepareOKBacked: an undamaged replica holds each op that it acknowledged in its log view.
//   - OneVote: no replica votes twice in one view.
//   - Assertions: no assertion of the core has failed; a failure marks the replica as stopped and
//     ends the session.
//
// # Marks of the trace page
//
//   - viewstamp trace show --html FILE marks the step that the header says must be refused. Its
//     step numbers are those of trace show.
//   - viewstamp check --html FILE marks the state that violates the property, and the first step
//     that the correct model refuses; modules Core and VSR only. Its step numbers are the states of
//     the printed counterexample; the initial state is 1 and has no row. For Core it also marks the
//     messages of those two steps. With --spec, the first state has a row, the mark names the false
//     part of the property, and a loop is shaded. Package explain writes that page's data.
//   - viewstamp trace conform --html FILE marks the rejected step, with the checker's reason. Its
//     step numbers are event numbers; for recorded states, line numbers.
//   - viewstamp test --html FILE marks the failure and the first deviation. Its step numbers are
//     those of the printed table. Package vsrtest writes that page's data.
//
// A failure of liveness marks no step. It marks the lane that starves, if the report names one.
package web
