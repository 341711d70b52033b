// Package mapfile reads a [steplog.Mapping] from a TOML file.
//
// A user's tests import package steplog through replicatetest and explore. This package is separate
// so that their modules do not depend on a TOML parser.
package mapfile
