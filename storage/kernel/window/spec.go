package window

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// Spec is one resolved window function.
//
// Its argument columns are the function's own and then, for a RANGE frame with offsets, the ORDER BY value and the
// value of each such bound, all of one type.
type Spec struct {
	Name        string
	Number      int64           // LAG, LEAD: offset; NTILE: buckets; NTH_VALUE: position
	IgnoreNulls bool            // LAG, LEAD and the VALUE functions: skip NULL values
	FromLast    bool            // NTH_VALUE: count from the end of the frame
	Aggregate   *aggregate.Spec // not nil for an aggregate
	Frame       Frame
	Result      schema.Type

	// StatesOnly computes an aggregate with plain accumulators. It changes no result, and is not sent to other nodes.
	StatesOnly bool
}

// Frame selects the rows that a function reads for each row: Start through End inclusive, minus Exclude. RANGE and
// GROUPS treat peers as a unit. The zero Frame is invalid; see DefaultFrame.
type Frame struct {
	Unit       Unit
	Descending bool // RANGE: preceding rows have larger values
	Start, End Bound
	Exclude    Exclusion
}

// Unit is the unit of a frame's offsets. Its values are part of the wire format: append only.
type Unit uint8

// The units: values of the ORDER BY, rows, groups of peers.
const (
	ByRange Unit = iota
	ByRows
	ByGroups
)

// Exclusion is a frame's EXCLUDE clause. Its values are part of the wire format: append only.
type Exclusion uint8

// A frame excludes nothing, the current row, the row and its peers, or only its peers.
const (
	ExcludeNone Exclusion = iota
	ExcludeCurrentRow
	ExcludeGroup
	ExcludeTies
)

// Bound is one end of a frame. Rows is the offset for ROWS and GROUPS; for RANGE an argument column holds the bound.
type Bound struct {
	Kind BoundKind
	Rows int64
}

// BoundKind is the kind of a frame bound. Its values are part of the wire format: append only.
type BoundKind uint8

// The bounds, from the first row to the last.
const (
	UnboundedPreceding BoundKind = iota
	Preceding
	CurrentRow
	Following
	UnboundedFollowing
)

// DefaultFrame is everything up to the row and its peers; without ORDER BY all rows are peers.
func DefaultFrame() Frame {
	return Frame{Start: Bound{Kind: UnboundedPreceding}, End: Bound{Kind: CurrentRow}}
}

func (b Bound) hasOffset() bool { return b.Kind == Preceding || b.Kind == Following }

// Values returns the number of argument columns that the frame's RANGE offsets need.
func (f Frame) Values() int {
	if f.Unit != ByRange || !f.Start.hasOffset() && !f.End.hasOffset() {
		return 0
	}
	n := 1
	for _, b := range []Bound{f.Start, f.End} {
		if b.hasOffset() {
			n++
		}
	}
	return n
}

// Reach is how far beyond the current row a function reads.
type Reach uint8

// The values of Reach, from nearest to farthest.
const (
	ReachesRow   Reach = iota // no row after its own
	ReachesPeers              // no row after its peers
	ReachesAll                // any row of its partition
)

// IsTotal reports whether the function aggregates its whole partition, given the number of ORDER BY columns.
func (s *Spec) IsTotal(orderColumns int) bool {
	f := s.Frame
	allPeers := f.Unit != ByRows && orderColumns == 0 && f.End.Kind == CurrentRow
	return s.Aggregate != nil && f.Exclude == ExcludeNone && f.Start.Kind == UnboundedPreceding &&
		(f.End.Kind == UnboundedFollowing || allPeers)
}

// Reach returns how far ahead the function reads.
func (s *Spec) Reach() Reach {
	switch s.Name {
	case "row_number", "rank", "dense_rank", "lag":
		return ReachesRow
	case "lead", "ntile", "percent_rank", "cume_dist":
		return ReachesAll
	}

	switch end := s.Frame.End.Kind; {
	case end > CurrentRow:
		return ReachesAll
	case s.Frame.Unit == ByRows: // EXCLUDE cannot involve later rows either
		return ReachesRow
	}
	return ReachesPeers
}

// Ordered reports whether the result depends on the order of peers.
func (s *Spec) Ordered() bool {
	switch s.Name {
	case "rank", "dense_rank", "percent_rank", "cume_dist":
		return false
	}
	whole := s.Frame.Start.Kind == UnboundedPreceding && s.Frame.End.Kind == UnboundedFollowing
	return s.Aggregate == nil || s.Frame.Unit == ByRows && !whole
}

// Resolve returns the Spec of a non-aggregate window function over a value of type t. Functions without a frame ignore
// that argument.
func Resolve(name string, t schema.Type, number int64, frame Frame) (Spec, error) {
	d, ok := Lookup(name)
	if !ok {
		return Spec{}, errs.New(errs.Meaning, "unknown-function", "there is no window function %q", name)
	}

	s := Spec{Name: d.Name, Number: number, Result: t}
	switch d.Name {
	case "row_number", "rank", "dense_rank", "ntile":
		s.Result = schema.TypeInt64
	case "percent_rank", "cume_dist":
		s.Result = schema.TypeDouble
	}

	if d.Framed {
		s.Frame = frame
	}
	return s, s.check()
}

func (s *Spec) check() error {
	if s.Number < 0 || s.Number == 0 && (s.Name == "ntile" || s.Name == "nth_value") {
		e := errs.New(errs.Meaning, "bad-arguments", "%s needs a whole number above 0", strings.ToUpper(s.Name))
		e.MySQL = 1210
		return e
	}

	d, known := Lookup(s.Name)
	if s.IgnoreNulls && !d.Nulls || s.FromLast && s.Name != "nth_value" {
		return errs.New(errs.Meaning, "bad-arguments", "%s has neither IGNORE NULLS nor FROM LAST",
			strings.ToUpper(s.Name))
	}
	if !known || d.Framed {
		return s.Frame.Check()
	}
	return nil
}

// Check rejects invalid frames with MySQL's errors 3584 to 3586.
func (f Frame) Check() error {
	fail := func(errno int, text string) error {
		e := errs.New(errs.Meaning, "bad-frame", "%s", text)
		e.MySQL = errno
		return e
	}
	switch {
	case f.Start.Kind == UnboundedFollowing:
		return fail(3584, "a frame cannot start with UNBOUNDED FOLLOWING")
	case f.End.Kind == UnboundedPreceding:
		return fail(3585, "a frame cannot end with UNBOUNDED PRECEDING")
	case f.Start.Kind > f.End.Kind:
		return fail(3586, "the frame ends before it starts")
	case f.Unit != ByRange && (f.Start.Rows < 0 || f.End.Rows < 0):
		return fail(3586, "the distance of a frame's end cannot be negative")
	}
	return nil
}

// Validate checks a Spec from another node against the types of its argument columns.
func (s *Spec) Validate(args []schema.Type) error {
	bad := func(format string, a ...any) error { return errs.New(errs.Invalid, "bad-window", format, a...) }
	if f := s.Frame; f.Start.Kind > UnboundedFollowing || f.End.Kind > UnboundedFollowing || f.Unit > ByGroups ||
		f.Exclude > ExcludeTies {
		return bad("the frame of %s is unknown", s.Name)
	}
	if err := s.check(); err != nil {
		return err
	}

	var numArgs int
	if s.Aggregate != nil {
		if _, err := aggregate.StateTypes(*s.Aggregate); err != nil {
			return err
		}
		if s.Name != s.Aggregate.Name || s.Result != s.Aggregate.Result {
			return bad("%s does not match its aggregate %s", s.Name, s.Aggregate.Name)
		}
		if numArgs = len(s.Aggregate.Args); numArgs > len(args) || !slices.Equal(args[:numArgs], s.Aggregate.Args) {
			return bad("%s has the wrong argument columns", s.Name)
		}
	} else {
		d, ok := Lookup(s.Name)
		if !ok || d.Name != s.Name {
			return bad("the window function %q is unknown to this node", s.Name)
		}
		if numArgs = d.Values; (s.Name == "lag" || s.Name == "lead") && len(args) == 2 {
			numArgs = 2
		}

		want, err := Resolve(s.Name, s.Result, s.Number, s.Frame)
		if err != nil || want.Result != s.Result || want.Frame != s.Frame {
			return bad("%s has the wrong result type or frame", s.Name)
		}

		for _, t := range args[:min(numArgs, len(args))] {
			if t != s.Result {
				return bad("%s of %s gives %s", s.Name, t, s.Result)
			}
		}
	}

	values := s.Frame.Values()
	if len(args) != numArgs+values {
		return bad("%s takes %d columns, not %d", s.Name, numArgs+values, len(args))
	}

	for _, t := range args[numArgs:] {
		if t != args[numArgs] {
			return bad("the bounds of a frame have different types")
		}
	}
	return nil
}
