// Package canonical writes the values of Go models as canonical text, so that a
// model's state can be compared with TLC's byte for byte. Package internal/tla/tlaval defines the
// text and writes it for TLC's values.
//
// In short: a record or function is [key:value,...], sorted by the text of the key. A sequence is a
// function on 1 to n. A set is {...}, sorted by the texts of its elements. A boolean is T or F.
package canonical
