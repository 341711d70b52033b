package drive

import "reflect"

// Add adds each field of more to the same field of sum. All fields must be exported integers.
func Add[T any](sum *T, more T) {
	to, from := reflect.ValueOf(sum).Elem(), reflect.ValueOf(more)
	for i := range to.NumField() {
		to.Field(i).SetInt(to.Field(i).Int() + from.Field(i).Int())
	}
}
