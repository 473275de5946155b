package ways

import (
	"reflect"
	"slices"
	"strings"
)

// A switch is a bool field with a tag such as `disable:"eager"`, which turns an optimization off. The tag is its name
// in the session variable assay_disable. Fields of several structs may share a name.
const switchTag = "disable"

// Switches returns the names of the switches in a struct.
func Switches(options any) (names []string) {
	for field := range reflect.TypeOf(options).Fields() {
		if name := field.Tag.Get(switchTag); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// Disable returns options with the switches of a comma-separated list set. It ignores names that T lacks.
func Disable[T any](options T, list string) T {
	if list == "" {
		return options
	}
	names, out := strings.Split(list, ","), options
	for field, value := range reflect.ValueOf(&out).Elem().Fields() {
		if name := field.Tag.Get(switchTag); name != "" && slices.Contains(names, name) {
			value.SetBool(true)
		}
	}
	return out
}
