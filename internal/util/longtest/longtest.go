package longtest

import "testing"

// Skip ends the test under -short.
func Skip(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
}

// Size returns the size of a sample: short under -short, and full otherwise.
func Size[T any](full, short T) T {
	if testing.Short() {
		return short
	}
	return full
}
