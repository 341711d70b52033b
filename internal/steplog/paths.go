package steplog

import (
	"maps"
	"slices"
	"strconv"
)

// A path names a value inside a line. In {"req":{"id":[2,10]}}, the path req.id.1 names 10. Some
// loggers write keys with dots, such as "log.level", so a key may be several parts of a path.

// split returns the first key of a path in an object, and the rest of the path.
func split(object map[string]any, path string) (key, rest string, ok bool) {
	for end := len(path); end > 0; end-- {
		if _, has := object[path[:end]]; has && (end == len(path) || path[end] == '.') {
			return path[:end], path[min(end+1, len(path)):], true
		}
	}
	return "", "", false
}

// asObject returns an object, or an array with its positions as keys. It is nil for a scalar.
func asObject(value any) map[string]any {
	array, isArray := value.([]any)
	if !isArray {
		object, _ := value.(map[string]any)
		return object
	}
	object := map[string]any{}
	for i, part := range array {
		object[strconv.Itoa(i)] = part
	}
	return object
}

// lookUp returns the value at a path, or nil.
func lookUp(value any, path string) any {
	found, _ := find(value, path)
	return found
}

// find is [lookUp], and tells a null from a path that is missing.
func find(value any, path string) (found any, isPresent bool) {
	object := asObject(value)
	key, rest, ok := split(object, path)
	switch {
	case !ok:
		return nil, false
	case rest == "" || object[key] == nil:
		return object[key], true
	}
	return find(object[key], rest)
}

// without returns a copy of an object without the value at a path, and without what that leaves
// empty. The rest of an array becomes an object, so that its positions stay.
func without(object map[string]any, path string) map[string]any {
	key, rest, ok := split(object, path)
	if !ok || rest != "" && len(asObject(object[key])) == 0 {
		return object
	}
	object = maps.Clone(object)
	if rest != "" {
		if remainder := without(asObject(object[key]), rest); len(remainder) > 0 {
			object[key] = remainder
			return object
		}
	}
	delete(object, key)
	return object
}

// Merge returns the entries of two objects. Where both have an object it merges those too, and
// otherwise the later value counts.
func Merge(earlier, later map[string]any) map[string]any {
	merged := map[string]any{}
	maps.Copy(merged, earlier)
	for _, key := range slices.Sorted(maps.Keys(later)) {
		old, wasObject := merged[key].(map[string]any)
		value, isObject := later[key].(map[string]any)
		merged[key] = later[key]
		if wasObject && isObject {
			merged[key] = Merge(old, value)
		}
	}
	return merged
}
