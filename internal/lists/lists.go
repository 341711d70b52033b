package lists

import "strings"

// Map returns convert of each element, in order. It returns nil for an empty list.
func Map[T, U any](list []T, convert func(T) U) (converted []U) {
	for _, element := range list {
		converted = append(converted, convert(element))
	}
	return converted
}

// Filter returns the elements that keep accepts, in order. It returns nil if there are none.
func Filter[T any](list []T, keep func(T) bool) (kept []T) {
	for _, element := range list {
		if keep(element) {
			kept = append(kept, element)
		}
	}
	return kept
}

// Join returns the texts of the elements with a separator between them.
func Join[T any](list []T, separator string, text func(T) string) string {
	return strings.Join(Map(list, text), separator)
}
