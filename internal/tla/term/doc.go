// Package term holds TLA+ values in a form that is easy to compare, to change and to show. Each
// value has one text in TLA+, so two values are equal if their texts are.
package term
