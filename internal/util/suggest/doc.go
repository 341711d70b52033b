// Package suggest looks up a name that a user typed. The lookup ignores letter case, and the
// error for an unknown name lists the nearest known ones.
package suggest
