// Package schemacmd is the command "viewstamp schema", which prints the JSON Schemas of the formats
// that other programs read and write.
package schemacmd
