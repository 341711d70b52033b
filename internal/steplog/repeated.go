package steplog

import "github.com/viewstamp/viewstamp/internal/util/lists"

// A line such as {"x":4,"x":5} is valid JSON, and the decoder silently keeps the last value. The
// text then has more keys than the decoded value, which is how the reader notices the loss.

// keysWritten counts the keys in valid JSON. Each colon outside a string follows one.
func keysWritten(text []byte) (count int) {
	inString := false
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == '"':
			inString = !inString
		case text[i] == ':' && !inString:
			count++
		}
	}
	return count
}

// keysIn counts the keys in a decoded value, at any depth.
func keysIn(value any) (count int) {
	switch value := value.(type) {
	case []any:
		return lists.Sum(value, keysIn)
	case map[string]any:
		for _, part := range value {
			count += 1 + keysIn(part)
		}
	}
	return count
}
