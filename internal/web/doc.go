// Package web holds the front end of the playground and of the trace page, and finds the passages
// of the sources that both pages link to. The JavaScript is plain modules with JSDoc types:
//
//	dom.js, strip.js, sentences.js, references.js, shared.css   both pages
//	index.html, play.js, network.js, session.js, play.css       the playground
//	trace.html, trace.js, arrows.js, trace.css                  the trace page
//
// The trace page is one file, so its modules are concatenated. Their top-level names must differ,
// and each import must be on one line. "make test-web" lints, type-checks and tests both pages.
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
// shows the commands before the cut. A session that violates an invariant is saved as
// twin_session.txt.
//
// # Tools
//
// "make picture" regenerates the README's picture. It needs Node.js, npm and Chromium, as "make
// test-web" does. CHROMIUM names a browser that is not on PATH.
package web
