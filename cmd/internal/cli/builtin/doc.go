// Package builtin keeps a check of the embedded modules from passing in place of an edited ./spec.
package builtin
