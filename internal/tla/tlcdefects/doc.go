// Package tlcdefects finds expressions that older versions of TLC can evaluate wrongly.
//
// https://github.com/tlaplus/tlaplus/issues/1332 lists the wrong results of those versions, the
// pinned one among them. Three of the defects have triggers that show in the syntax tree. This
// package finds their usual forms, and a warning stands for the rest.
package tlcdefects
