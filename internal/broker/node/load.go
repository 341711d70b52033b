package node

import (
	_ "embed"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// A node's settings come from a TOML file, the environment and the command line. This file merges
// them, and turns each mistake into one line that names the key. It finds the keys by reflection on
// Config, so a new field needs no code here.

// Example is a configuration file that documents each key.
//
//go:embed example.toml
var Example string

// EnvironmentPrefix begins the names of environment variables that override keys.
const EnvironmentPrefix = "VIEWSTAMP_"

// LoadConfig reads a file, then the environment ("NAME=value"), then settings ("key=value"). Later
// values override earlier ones. It reads no file if the name is empty.
//
// Errors are one line and name the key and what was expected. The result has passed
// [Config.Check].
func LoadConfig(file string, environment, settings []string) (Config, error) {
	config := DefaultConfig()
	config.Clients.RequestMax = -1 // Marks the key as unset: no text parses to -1.
	if file != "" {
		content, err := input.ReadFile(file)
		if err != nil {
			return Config{}, fmt.Errorf("read configuration: %w", err)
		}
		if err := decode(content, &config); err != nil {
			return Config{}, fmt.Errorf("read configuration: %s: %w", file, err)
		}
		secrets := config.Cluster.Key + config.Cluster.AcceptedKey + config.Users.RootPassword
		if secrets != "" && input.Exposed(file) {
			config.secretsFile = file
		}
	}
	for _, name := range keys() {
		variable := environmentName(name)
		if value, found := lookup(environment, variable); found {
			if err := set(&config, name, value); err != nil {
				return Config{}, fmt.Errorf("read configuration: environment %s: %w", variable, err)
			}
		}
	}
	for _, setting := range settings {
		name, value, found := strings.Cut(setting, "=")
		if !found {
			return Config{}, fmt.Errorf("read configuration: setting %q, expected key=value", setting)
		}
		if err := set(&config, strings.TrimSpace(name), strings.TrimSpace(value)); err != nil {
			return Config{}, fmt.Errorf("read configuration: %w", err)
		}
	}
	if c := &config.Clients; c.RequestMax < 0 {
		c.RequestMax, c.requestMaxUnset = DefaultConfig().Clients.RequestMax, true
	}
	config.Log.Level = strings.ToLower(config.Log.Level)
	config.Log.Format = strings.ToLower(config.Log.Format)
	if err := config.Check(); err != nil {
		return Config{}, fmt.Errorf("check configuration: %w", err)
	}
	return config, nil
}

func decode(text string, config *Config) error {
	decoder := toml.NewDecoder(strings.NewReader(text)).DisallowUnknownFields()
	err := decoder.Decode(config)
	var unknown *toml.StrictMissingError
	var wrong *toml.DecodeError
	switch {
	case errors.As(err, &unknown) && len(unknown.Errors) > 0:
		first := &unknown.Errors[0]
		line, _ := first.Position()
		return fmt.Errorf("line %d: key %q is not known%s", line, strings.Join(first.Key(), "."),
			suggestKey(strings.Join(first.Key(), ".")))
	case errors.As(err, &wrong):
		line, _ := wrong.Position()
		reason := withoutGoTypes(strings.TrimPrefix(wrong.Error(), "toml: "))
		if key := strings.Join(wrong.Key(), "."); key != "" {
			return fmt.Errorf("line %d: key %q: %s", line, key, reason)
		}
		return fmt.Errorf("line %d: %s", line, reason)
	}
	return err
}

var wrongType = regexp.MustCompile(`^cannot decode TOML (\w+) into .* of type (\S+)$`)

// withoutGoTypes rewrites the decoder's type error, which names Go types, in terms of TOML.
func withoutGoTypes(reason string) string {
	found := wrongType.FindStringSubmatch(reason)
	if found == nil {
		return reason
	}
	expected := "a table"
	switch found[2] {
	case "int":
		expected = "a number"
	case "bool":
		expected = "true or false"
	case "string":
		expected = "a string"
	}
	return fmt.Sprintf("a %s, expected %s", found[1], expected)
}

// set assigns a value to one key. The value is given without TOML's quotes.
func set(config *Config, name, value string) error {
	field, found := fieldOf(name)
	if !found {
		return fmt.Errorf("key %q is not known%s", name, suggestKey(name))
	}
	text := strconv.Quote(value)
	if kind := field.Type.Kind(); kind == reflect.Bool {
		if text = value; value != "true" && value != "false" {
			return fmt.Errorf("key %q: %q, expected true or false", name, value)
		}
	} else if kind == reflect.Int {
		if _, err := strconv.Atoi(value); err != nil {
			return fmt.Errorf("key %q: %q, expected a number", name, value)
		}
		text = value
	}
	if err := decode(name+" = "+text, config); err != nil {
		// Drop the prefix "line 1: ", because the value has not come from a file.
		_, reason, _ := strings.Cut(err.Error(), ": ")
		return errors.New(reason)
	}
	return nil
}

// keys lists the configuration keys, in the order of Config. It leaves out the list of replicas.
func keys() []string {
	var names []string
	walk(reflect.TypeFor[Config](), "", func(name string, _ reflect.StructField) {
		names = append(names, name)
	})
	return names
}

func fieldOf(key string) (field reflect.StructField, found bool) {
	walk(reflect.TypeFor[Config](), "", func(name string, f reflect.StructField) {
		if name == key {
			field, found = f, true
		}
	})
	return field, found
}

// walk calls visit for each field of a configuration struct and of its nested structs, with the
// field's dotted key.
func walk(t reflect.Type, prefix string, visit func(string, reflect.StructField)) {
	for i := range t.NumField() {
		field := t.Field(i)
		name := prefix + field.Tag.Get("toml")
		if kind := field.Type.Kind(); field.Anonymous {
			walk(field.Type, prefix, visit)
		} else if kind == reflect.Struct {
			walk(field.Type, name+".", visit)
		} else if kind != reflect.Slice && name != prefix+"-" {
			// The list of replicas is skipped, because only a file can set it. So are fields tagged "-".
			visit(name, field)
		}
	}
}

// suggestKey returns a hint for an unknown key. It prefers known keys with the same last part,
// because the operator may have left out the TOML table, as in "replica" for "cluster.replica".
func suggestKey(key string) string {
	last := key[strings.LastIndex(key, ".")+1:]
	var alike []string
	for _, name := range keys() {
		if name[strings.LastIndex(name, ".")+1:] == last {
			alike = append(alike, name)
		}
	}
	if len(alike) == 0 {
		return ", " + suggest.Hint(key, keys()) + " 'viewstamp serve --example' prints all keys"
	}
	slices.Sort(alike)
	return ", expected " + strings.Join(alike, " or ")
}

func environmentName(key string) string {
	return EnvironmentPrefix + strings.ToUpper(strings.ReplaceAll(key, ".", "_"))
}

func lookup(environment []string, name string) (string, bool) {
	for _, entry := range environment {
		if value, found := strings.CutPrefix(entry, name+"="); found {
			return value, true
		}
	}
	return "", false
}
