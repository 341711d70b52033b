// Package edn reads EDN and JSON into one kind of value, and gives values a canonical text.
//
// Histories are written by Clojure's printer, which goes beyond the EDN specification: error
// fields hold #object[...], #error {...}, ratios, regular expressions and namespaced maps. The
// parser accepts those too. It streams the elements of a top-level vector with their line
// numbers and reuses its memory, so a file costs no more than its largest operation.
package edn
