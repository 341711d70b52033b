package traces

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// parseHeader decodes and checks a header line. It looks at format and version first, because in an
// unknown version the other fields may have different types.
func parseHeader(line []byte, h *Header) *FormatError {
	var id struct {
		Format  *string      `json:"format"`
		Version *json.Number `json:"version"`
	}
	if bad := parseObject(line, "a header", &id); bad != nil {
		return bad
	}
	switch {
	case id.Format == nil:
		return wrong(`"format":`+quote(Format), "no format")
	case *id.Format != Format:
		return wrong(`"format":`+quote(Format), quote(*id.Format))
	case id.Version == nil:
		return wrong("version 1, 2, 3 or 4", "no version")
	case !slices.Contains([]json.Number{"1", "2", "3", "4"}, *id.Version):
		return wrong("version 1, 2, 3 or 4",
			"version "+excerpt(id.Version.String())+", which this program does not know")
	}
	if bad := parseObject(line, "a header", h); bad != nil {
		return bad
	}
	h.Groups = nilIfEmpty(h.Groups)
	h.Open, h.Files = nilIfEmpty(h.Open), nilIfEmpty(h.Files)
	return checkHeader(h)
}

// parseEvent decodes an event line. It checks only that replica is present, because 0 is a valid
// replica. checkEvent checks the other fields.
func parseEvent(line []byte, version int, e *Event) *FormatError {
	var parsed struct {
		Event
		Replica *int `json:"replica"` // A pointer, so that a missing replica differs from replica 0.
		Epoch   any  `json:"epoch"`   // Version 1 ignores this field, whatever its type.
		Choices any  `json:"choices"` // Versions 1 and 2 ignore this one.
	}
	// The JSON decoder writes through a pointer that an interface holds. So the fields that this
	// version has are decoded into the embedded Event.
	if version >= VersionEpochs {
		parsed.Epoch = &parsed.Event.Epoch
	}
	if version >= VersionChoices {
		parsed.Choices = &parsed.Event.Choices
	}
	if bad := parseObject(line, "an event", &parsed); bad != nil {
		return bad
	}
	if parsed.Replica == nil {
		return missing("replica")
	}
	parsed.Args.Quorum = nilIfEmpty(parsed.Args.Quorum)
	parsed.After.Hollow = nilIfEmpty(parsed.After.Hollow)
	parsed.After.Pipeline = nilIfEmpty(parsed.After.Pipeline)
	parsed.Open = nilIfEmpty(parsed.Open)
	if epoch := parsed.Event.Epoch; epoch != nil {
		epoch.Voters = nilIfEmpty(epoch.Voters)
	}
	*e = parsed.Event
	e.Replica = *parsed.Replica
	return nil
}

// parseObject decodes one JSON object, or returns why it cannot. what names the object in the
// error.
func parseObject(line []byte, what string, into any) *FormatError {
	what += " as one JSON object"
	if len(bytes.TrimSpace(line)) == 0 {
		return wrong(what, "an empty line")
	}
	err := json.Unmarshal(line, into)
	if err == nil {
		return nil
	}
	var kind *json.UnmarshalTypeError
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &kind) && kind.Field == "":
		return wrong(what, excerpt(kind.Value))
	case errors.As(err, &kind):
		field := strings.TrimPrefix(kind.Field, "Event.") // The struct that parseEvent embeds.
		return wrong(fmt.Sprintf("%s to be %s", field, kindName(kind.Type)), excerpt(kind.Value))
	case errors.As(err, &syntax) && endsEarly(line):
		return wrong(what, fmt.Sprintf("half an object of %d bytes: the line is truncated",
			len(line)))
	case errors.As(err, &syntax):
		return wrong(what, fmt.Sprintf("bad JSON in column %d: %s", syntax.Offset, syntax.Error()))
	default:
		return wrong(what, excerpt(err.Error()))
	}
}

// endsEarly reports whether the invalid JSON in line is a prefix of valid JSON. The syntax error
// alone does not distinguish a truncated line from a bad last character.
func endsEarly(line []byte) bool {
	var object json.RawMessage
	err := json.NewDecoder(bytes.NewReader(line)).Decode(&object)
	return errors.Is(err, io.ErrUnexpectedEOF)
}

// kindName says in words which JSON value a Go type needs.
func kindName(t reflect.Type) string {
	names := map[reflect.Kind]string{ //nolint:exhaustive // The other kinds name themselves.
		reflect.Uint32: "an integer from 0 to 2^32-1", reflect.Uint64: "an integer from 0 to 2^64-1",
		reflect.Int: "an integer", reflect.Bool: "true or false", reflect.String: "a text",
		reflect.Slice: "a list", reflect.Struct: "an object",
	}
	return cmp.Or(names[t.Kind()], t.String())
}

// nilIfEmpty makes an empty list and an absent one the same value.
func nilIfEmpty[T any](s []T) []T {
	if len(s) == 0 {
		return nil
	}
	return s
}
