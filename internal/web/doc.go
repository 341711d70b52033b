// Package web holds the front end of the playground and of the trace page, and finds the passages
// of the sources that both pages link to. The JavaScript is plain modules with JSDoc types:
//
//	dom.js, strip.js, sentences.js, references.js, shared.css   both pages
//	index.html, play.js, network.js, session.js, play.css       the playground
//	trace.html, trace.js, arrows.js, trace.css                  the trace page
//
// The trace page is one file, so its modules are concatenated. Their top-level names must differ,
// and each import must be on one line. "make test-web" lints, type-checks and tests both pages.
package web
