package steplog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

// sizeMax is the largest log, in bytes after decompression. Decoded JSON takes about ten times the
// memory of its text.
const sizeMax = 128 << 20

// record is one JSON object of a log.
type record struct {
	// line is where the object begins, from 1. For a state of ITF it is the number of the state.
	line   int
	fields map[string]any
	// isITF says that the fields are a state of a trace in the Informal Trace Format.
	isITF bool
	// isLabel says that the line is a bare action, such as Set(1).
	isLabel bool
	// isText says that the line is neither JSON nor an action. within has the JSON objects in it.
	isText bool
	within []map[string]any
	// repeated counts the values that a later one with the same key has replaced.
	repeated int
	// read has the paths that a mapping has tested or read, and has left in the line.
	read []string
	// unlogged has the fields of the step that a mapping allows before the line, or nil.
	unlogged map[string]any
}

// separators may stand between records. Brackets and commas make an array of records a log too. A
// byte order mark remains where files were concatenated, and a crash can leave zeros.
const separators = " \t\r\n[],\x00"

// label matches an action with optional arguments, as in Set(1).
var label = regexp.MustCompile(`^\s*([\w!]*[A-Za-z][\w!]*)\s*(?:\((.*)\))?\s*$`)

// tolerance says which lines that are no records count as plain text.
type tolerance int

const (
	noLines    tolerance = iota // Each is an error.
	plainLines                  // Those that do not begin like a JSON object.
	anyLines
)

// readRecords splits a file into records. If the file breaks off, cutAt is the line at which.
func readRecords(path string, allowed tolerance) (records []record, cutAt int, err error) {
	text, isTruncated, err := ReadText(path)
	if err != nil {
		return nil, 0, err
	}
	if records, cutAt, err = splitRecords(text, isTruncated, allowed); err != nil {
		return nil, 0, fmt.Errorf("%s:%w", path, err)
	}
	return records, cutAt, nil
}

// splitRecords is readRecords for a text. An error begins with the number of its line.
func splitRecords(
	text []byte, isTruncated bool, allowed tolerance,
) (records []record, cutAt int, err error) {
	line := 1
	skip := func(n int) {
		line += bytes.Count(text[:n], []byte("\n"))
		text = text[n:]
	}
	for text = bytes.TrimRight(text, " \t\r\n\x00"); ; {
		skip(len(text) - len(bytes.TrimLeft(text, separators)))
		if len(text) == 0 && isTruncated {
			return records, line + 1, nil
		} else if len(text) == 0 {
			return records, 0, nil
		}
		fields, size, err := firstRecord(text)
		first, _, hasMore := bytes.Cut(text, []byte("\n"))
		switch {
		case errors.Is(err, io.ErrUnexpectedEOF) && !hasMore:
			return records, line, nil
		case err != nil && (allowed == anyLines || allowed == plainLines && text[0] != '{'):
			records = append(records, record{line: line, isText: true, within: objectsWithin(first)})
			skip(len(first))
			continue
		case err != nil:
			return nil, 0, fmt.Errorf("%d: found %.60q, expected one JSON object on each line (%w); "+
				"repair or remove the line", line, first, err)
		case allowed != anyLines && !utf8.Valid(text[:size]):
			// The decoder replaces each such byte, so two different values would become equal.
			return nil, 0, fmt.Errorf("%d: found other bytes in %.60q, expected text in UTF-8; convert "+
				"the file, or log binary values in hex or base64", line, first)
		}
		found := unwrapITF(record{line: line, fields: fields, isLabel: text[0] != '{'})
		if len(found) > 0 && text[0] == '{' {
			found[0].repeated = keysWritten(text[:size]) - keysIn(fields)
		}
		records = append(records, found...)
		skip(size)
	}
}

// bracesMax is the number of opening braces in a line of text at which an object is looked for.
const bracesMax = 16

// objectsWithin returns the JSON objects in a line, such as the one that follows a date.
func objectsWithin(line []byte) (objects []map[string]any) {
	for range bracesMax {
		start := bytes.IndexByte(line, '{')
		if start < 0 {
			break
		}
		value, size, _ := Decode(line[start:]) // Other text gives nil.
		if object, isObject := value.(map[string]any); isObject {
			objects = append(objects, object)
		}
		line = line[start+max(size, 1):]
	}
	return objects
}

// ReadText returns the text of a log. isTruncated says that compressed data has ended early.
func ReadText(path string) (text []byte, isTruncated bool, err error) {
	file, err := input.Open(path)
	if err != nil {
		return nil, false, fmt.Errorf("read log: %w", err)
	}
	defer func() { _ = file.Close() }() // It was only read.
	text, err = io.ReadAll(io.LimitReader(file, sizeMax+1))
	switch {
	case errors.Is(err, input.ErrTruncated):
		return text, true, nil
	case err != nil:
		return nil, false, fmt.Errorf("read log %s: %w", path, err)
	case len(text) > sizeMax:
		return nil, false, fmt.Errorf("%s: the log is larger than the limit of %d MiB; keep only the "+
			"lines with steps, or record a shorter run", path, sizeMax>>20)
	}
	return text, false, nil
}

// firstRecord decodes the record at the start of a text. A bare action stands for an object.
func firstRecord(text []byte) (fields map[string]any, size int, err error) {
	if text[0] != '{' && text[0] != '"' {
		line, _, _ := bytes.Cut(text, []byte("\n"))
		if !label.Match(line) {
			return nil, 0, errors.New("it is neither JSON nor the name of an action")
		}
		return map[string]any{"action": string(line)}, len(line), nil
	}
	value, size, err := Decode(text)
	if name, ok := value.(string); ok {
		return map[string]any{"action": name}, size, err
	}
	fields, _ = value.(map[string]any)
	return fields, size, err
}

// Decode returns the first JSON value of a text, and the number of bytes up to its end.
func Decode(text []byte) (value any, size int, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // A float64 would round large numbers.
	err = decoder.Decode(&value)
	return value, int(decoder.InputOffset()), err
}

// unwrapITF returns the states of a trace in the Informal Trace Format, or else the record itself.
func unwrapITF(r record) []record {
	states, ok := r.fields["states"].([]any)
	if !ok || r.fields["vars"] == nil {
		return []record{r}
	}
	records := make([]record, len(states))
	for i, state := range states {
		records[i].line, records[i].isITF = i+1, true
		records[i].fields, _ = state.(map[string]any)
	}
	return records
}
