package steplog

import "encoding/json"

// Go code can say more about a value than a line of JSON does. These are the further forms that its
// answers may have. No file has them, and as JSON each is written as its plain counterpart.

// Struct is a whole record. The name of a field fits whatever its case and its underscores.
type Struct []Field

// Field is a field of a [Struct].
type Field struct {
	Name  string
	Value any
	// IsOptional says that the record may lack the field, because its value is zero.
	IsOptional bool
}

// MarshalJSON writes an object.
func (s Struct) MarshalJSON() ([]byte, error) {
	object, _ := Fields(s)
	return []byte(Text(object)), nil
}

// Either fits what one of two values fits.
type Either struct{ First, Second any }

// MarshalJSON writes the first value.
func (e Either) MarshalJSON() ([]byte, error) { return json.Marshal(e.First) }

// Fields returns the fields of an object or of a [Struct], also if it is the first of an [Either].
func Fields(value any) (fields map[string]any, ok bool) {
	switch value := value.(type) {
	case Either:
		return Fields(value.First)
	case Struct:
		fields = make(map[string]any, len(value))
		for _, f := range value {
			fields[f.Name] = f.Value
		}
		return fields, true
	}
	fields, ok = value.(map[string]any)
	return fields, ok
}
