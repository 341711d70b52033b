package protocol

import (
	"fmt"
	"strings"
)

// BodyError says why a body cannot be decoded or encoded.
type BodyError struct {
	// Verb is "encode" or "decode". Body is the name of the body's type.
	Verb, Body string
	// Field is the field's name in snake_case. Offset is its position, in bytes from the body's start.
	Field  string
	Offset int
	// Got describes the value that was found, and Want the expected one.
	Got, Want string
}

// Error returns the body, the field and the expected value in one line.
func (e *BodyError) Error() string {
	return fmt.Sprintf("%s %s: %s at byte %d: got %s, expected %s",
		e.Verb, e.Body, e.Field, e.Offset, e.Got, e.Want)
}

func nameOf(b Body) string {
	name := fmt.Sprintf("%T", b)
	return name[strings.LastIndexByte(name, '.')+1:]
}
