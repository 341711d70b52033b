package steplog

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
)

// refuseLargeNumbers returns an error if a value has a number that TLC cannot hold. No state would
// fit that number, so a correct log would fail.
func refuseLargeNumbers(value any) error {
	switch value := value.(type) {
	case json.Number:
		if n, _ := value.Float64(); n < math.MinInt32 || n > math.MaxInt32 { // Too many digits give Inf.
			return fmt.Errorf("found the number %.40s, but TLC's numbers have 32 bits; log a smaller "+
				"unit or a string, or leave the value out", value)
		}
	case []any:
		for _, part := range value {
			if err := refuseLargeNumbers(part); err != nil {
				return err
			}
		}
	case map[string]any:
		if digits, isNumber := value["#bigint"].(string); isNumber {
			return refuseLargeNumbers(json.Number(digits))
		}
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if err := refuseLargeNumbers(value[key]); err != nil {
				return err
			}
		}
	}
	return nil
}
