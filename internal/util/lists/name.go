package lists

import "fmt"

// Name returns the name that a list has at a value's position, or else one such as "kind(7)".
func Name[N ~uint8](names []string, value N, kind string) string {
	if int(value) >= len(names) || names[value] == "" {
		return fmt.Sprintf("%s(%d)", kind, uint8(value))
	}
	return names[value]
}
