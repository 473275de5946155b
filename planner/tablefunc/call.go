package tablefunc

import (
	"math"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Kind selects a function.
type Kind uint8

// The kinds and their arguments, in wire order: append only.
const (
	Numbers   Kind = iota // start, stop, step: three numbers of one type, or two TIMEs and an interval
	Times                 // start, stop, step, and the number of the step's days that follow the calendar
	Split                 // text, delimiter
	JSONTable             // document
)

// Call is one use of a function. It is immutable once built.
type Call struct {
	Kind Kind

	Type      schema.Type // of the values of Numbers
	Exclusive bool        // a series ends before its stop
	Anchored  bool        // Times adds multiples of the step to the start, rather than the step to the last value

	Levels  []Level // of JSONTable; a level comes after its parent
	Columns []Column
}

// Equal reports whether two calls return the same rows for the same arguments.
func (c Call) Equal(o Call) bool {
	return c.Kind == o.Kind && c.Type == o.Type && c.Exclusive == o.Exclusive && c.Anchored == o.Anchored &&
		slices.Equal(c.Levels, o.Levels) && slices.Equal(c.Columns, o.Columns)
}

// String names the function for EXPLAIN.
func (c Call) String() string {
	return [...]string{Numbers: "series", Times: "series", Split: "split", JSONTable: "json_table"}[c.Kind]
}

// Arity returns the number of arguments.
func (c Call) Arity() int { return [...]int{Numbers: 3, Times: 4, Split: 2, JSONTable: 1}[c.Kind] }

// Fields returns the result columns. Those of JSONTable are the row number of each level, then the JSON of each column.
func (c Call) Fields() []batch.Field {
	switch c.Kind {
	case Numbers:
		return []batch.Field{{Name: "series", Type: c.Type}}
	case Times:
		return []batch.Field{{Name: "series", Type: schema.TypeTimestamp}}
	case Split:
		return []batch.Field{{Name: "part", Type: schema.TypeVarchar}}
	}

	var out []batch.Field
	for _, l := range c.Levels {
		out = append(out, batch.Field{Name: "ordinality of " + l.Path, Type: schema.TypeInt64})
	}
	for _, column := range c.Columns {
		out = append(out, batch.Field{Name: column.Name, Type: schema.TypeJSON})
	}
	return out
}

// Arity returns the number of arguments of all calls.
func Arity(calls []Call) (n int) {
	for _, c := range calls {
		n += c.Arity()
	}
	return n
}

// Fields returns the columns of calls that run side by side over an input: the row number, the results of each call,
// then the input's columns after the arguments.
func Fields(calls []Call, input []batch.Field) []batch.Field {
	out := []batch.Field{{Name: "ordinality", Type: schema.TypeInt64}}
	for _, c := range calls {
		out = append(out, c.Fields()...)
	}
	return append(out, input[min(Arity(calls), len(input)):]...)
}

// Generator yields the rows of a call.
type Generator interface {
	// Start begins the rows for the arguments in a row of args, which must stay valid until the next Start.
	Start(args []*batch.Vector, row int) error
	// Next moves to the next row and reports whether there is one. After false or an error, only Start may be called.
	Next() (bool, error)
	// Write appends the current row to one builder per field.
	Write(out []*batch.Builder)
}

// New returns a generator for c, whose arguments have the given types. A nil zone is UTC.
func New(c Call, args []batch.Field, zone *time.Location) (Generator, error) {
	var g Generator
	var want []schema.Class
	switch class := c.Type.Class(); c.Kind {
	case Numbers:
		g, want = newNumbers(c), []schema.Class{class, class, class}
	case Times:
		g = &times{call: c, zone: timefmt.NewZone(zone)}
		want = slices.Repeat([]schema.Class{schema.ClassInt64}, c.Arity())
	case Split:
		g, want = &splitter{}, []schema.Class{schema.ClassBytes, schema.ClassBytes}
	case JSONTable:
		table, err := newJSONTable(c)
		if err != nil {
			return nil, err
		}
		g, want = table, []schema.Class{schema.ClassBytes}
	}

	if !slices.EqualFunc(args, want, func(f batch.Field, class schema.Class) bool { return f.Type.Class() == class }) {
		return nil, errs.New(errs.Invalid, "bad-fragment", "the arguments of %s have the wrong types", c)
	}
	return g, nil
}

// usualRows is the assumed number of rows of a call whose arguments are unknown.
const usualRows = 10

// EstimateRows estimates the rows of one call. args is nil unless the arguments are constants.
func (c Call) EstimateRows(args []schema.Value) float64 {
	if args == nil || c.Kind != Numbers && c.Kind != Times {
		return usualRows
	}

	size := func(v schema.Value) float64 {
		switch {
		case v.Type.Kind == schema.Double:
			return v.F
		case v.Type.IsInterval():
			months, micros := schema.SplitInterval(v.Type.Kind, v.I)
			return float64(months)*float64(30*timefmt.MicrosPerDay) + float64(micros)
		}
		return v.Wide().Float64()
	}
	steps := (size(args[1]) - size(args[0])) / size(args[2])
	if math.IsNaN(steps) || steps < 0 {
		return 1
	}
	return steps + 1
}

func hasNull(args []*batch.Vector, row int) bool {
	return slices.ContainsFunc(args, func(v *batch.Vector) bool { return v.IsNull(row) })
}

func badSeries(what string) *errs.Error {
	e := errs.New(errs.Meaning, "bad-series", "%s", what)
	e.MySQL = 1210
	return e
}

func zeroStep() error {
	return badSeries("the step of a series is zero").WithHint("write NULLIF(step, 0) to get no rows for such a step")
}
