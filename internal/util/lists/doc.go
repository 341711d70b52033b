// Package lists has the operations on slices that package slices lacks.
package lists
