// Package histgen makes histories whose verdict is known, to test and measure the checker.
//
// A history is linearizable by construction, or has one planted violation. The generator shares no
// code with the checker's models.
package histgen
