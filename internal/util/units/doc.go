// Package units parses sizes, durations and seed ranges, so that every flag and configuration
// key accepts the same spellings. Errors do not repeat the text; the caller names it and its place.
package units
