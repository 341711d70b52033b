package scaffold

import (
	"cmp"
	"fmt"
	"slices"
)

// First returns the first error that is not nil, prefixed with the module's name.
func First(module string, errs ...error) error {
	if err := cmp.Or(errs...); err != nil {
		return fmt.Errorf("%s: %w", module, err)
	}
	return nil
}

// In returns an error unless the constant's value lies between from and to, both included.
func In(name string, value, from, to int) error {
	if value < from || value > to {
		return fmt.Errorf("%s is %d, expected %d to %d", name, value, from, to)
	}
	return nil
}

// Known returns an error unless each of the mutants is a member of all.
func Known[B comparable](bugs, all []B) error {
	for _, bug := range bugs {
		if !slices.Contains(all, bug) {
			return fmt.Errorf("unknown bug %q, expected one of %v", fmt.Sprint(bug), all)
		}
	}
	return nil
}

// MustValidate panics if the configuration is invalid, which is the caller's bug.
func MustValidate(config interface{ Validate() error }) {
	if err := config.Validate(); err != nil {
		panic(err)
	}
}

// Refuse returns the formatted error if the constants are invalid, or else nil.
func Refuse(invalid bool, format string, args ...any) error {
	if invalid {
		return fmt.Errorf(format, args...)
	}
	return nil
}
