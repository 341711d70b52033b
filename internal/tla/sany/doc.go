// Package sany reads the syntax tree that SANY, the parser of TLA+, exports as XML.
//
// SANY has resolved every name. A use of a name is therefore a reference to an entry of the tree,
// and two definitions with one name are two entries.
package sany
