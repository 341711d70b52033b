package mapfile

import (
	"errors"
	"fmt"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/input"
)

// Read reads a mapping from a TOML file.
func Read(path string) (*steplog.Mapping, error) {
	text, err := input.ReadFile(path)
	if err != nil {
		return nil, err
	}
	m := &steplog.Mapping{}
	err = toml.NewDecoder(strings.NewReader(text)).DisallowUnknownFields().Decode(m)
	if unknown, ok := errors.AsType[*toml.StrictMissingError](err); ok {
		line, _ := unknown.Errors[0].Position()
		return nil, fmt.Errorf("%s:%d: unknown key %.80q, expected skip_unknown, [actions], or [[rule]] "+
			"with when, skip, ignore, action, args, with, state, forbidden, node, clock, time and unlogged",
			path, line, strings.Join(unknown.Errors[0].Key(), "."))
	} else if malformed, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, _ := malformed.Position()
		return nil, fmt.Errorf("%s:%d: %w", path, line, err)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err := m.Prepare(path); err != nil {
		return nil, err
	}
	return m, nil
}
