// Package loadoption describes each option of a load once. The parsers take the names and the lists of values from
// here, and the command line's help, OpenAPI and docs/load-options.md the words too. To add an option, add a row in
// table.go, read it in the parser of its group, and run make reference.
package loadoption

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Group is a set of options that are accepted in the same places. Its value is its title.
type Group string

// The groups, in the order of the reference.
const (
	Delivery Group = "Where the file goes"
	Rejects  Group = "Rejected records"
	Columns  Group = "Columns"
	Layout   Group = "How the file is laid out"
	Cells    Group = "How cells are written"
	Split    Group = "One delivery for each period"
	Route    Group = "Options of one route"
)

// Option describes one option.
type Option struct {
	Name    string
	Group   Group
	Meaning string
	Default string // what holds without it, if that is worth saying

	Values  []string // all that it takes, if they are a list
	Aliases []string // other spellings of Values
	Example string   // of a value, if they are no list
}

// All returns the options of some groups, or of all.
func All(groups ...Group) []Option {
	return slices.DeleteFunc(slices.Clone(table), func(o Option) bool {
		return len(groups) > 0 && !slices.Contains(groups, o.Group)
	})
}

// Names returns the names of the options of some groups.
func Names(groups ...Group) (names []string) {
	for _, o := range All(groups...) {
		names = append(names, o.Name)
	}
	return names
}

// Lookup finds an option.
func Lookup(name string) (Option, bool) {
	i := slices.IndexFunc(table, func(o Option) bool { return o.Name == name })
	if i < 0 {
		return Option{}, false
	}
	return table[i], true
}

// Named is Lookup for a name in the source code.
func Named(name string) Option {
	o, ok := Lookup(name)
	if !ok {
		panic("BUG: no load option " + name)
	}
	return o
}

// Check refuses a value that is not on the option's list. An empty value means that the option is absent.
func Check(name, value string) error {
	if value == "" {
		return nil
	}
	if o := Named(name); !slices.Contains(o.Values, value) && !slices.Contains(o.Aliases, value) {
		return BadValue(name, value, o.Choices())
	}
	return nil
}

// BadValue returns the error for an invalid value.
func BadValue(name, value, want string) error {
	return errs.New(errs.Invalid, "bad-parameter", "%s=%q is not known", name, value).WithHint("use %s", want)
}

// Choices returns the option's values as "a, b or c", or else its example.
func (o Option) Choices() string {
	last := len(o.Values) - 1
	if last < 0 {
		return `such as "` + o.Example + `"`
	}
	separator := ", "
	if slices.Contains(o.Values, ",") {
		separator = " "
	}
	return strings.Join(o.Values[:last], separator) + " or " + o.Values[last]
}

// Help returns the meaning, the values and the default in one line.
func (o Option) Help() string {
	if o.Default == "" {
		return o.Meaning + " (" + o.Choices() + ")"
	}
	return o.Meaning + " (" + o.Choices() + "; default: " + o.Default + ")"
}
