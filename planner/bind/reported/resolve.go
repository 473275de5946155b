package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Tables is what the principal may know about companions. Columns are ordinals of the scan's table.
type Tables interface {
	// Read returns a column as the principal sees it, over the scan's output, or nil if it is hidden or always NULL.
	Read(scan *logical.Scan, column int) expr.Expr
	// MayHold reports whether a column may have values. The answer must not depend on anything hidden.
	MayHold(scan *logical.Scan, column int) bool
	// MasksAlone reports whether a companion is masked although its base column is not.
	MasksAlone(scan *logical.Scan, companion int) bool
	// ValueOfUnit returns the value whose unit a column is, or -1.
	ValueOfUnit(scan *logical.Scan, column int) int
	// TestOf returns the column that names the test of a value, or -1.
	TestOf(scan *logical.Scan, value int) int
	// Budget returns that of the statement, or nil.
	Budget() *steps.Budget
}

// Resolve replaces each Companion in a bound plan with the column that it stands for, or NULL if there is none yet.
func Resolve(n logical.Node, tables Tables) (logical.Node, error) {
	var err error
	n = logical.BottomUp(n, func(n logical.Node) logical.Node {
		if err == nil && slices.ContainsFunc(logical.Expressions(n), hasMarker) {
			n, err = resolveNode(n, tables)
		}
		return n
	})
	return n, err
}

// Has reports whether an output column of a resolved plan comes with a companion.
func Has(n logical.Node, column int, role schema.Role, tables Tables) bool {
	t := tracer{tables: tables, role: role}
	_, at := t.trace(n, column)
	return at >= 0
}

func hasMarker(e expr.Expr) bool {
	return isCall(e, companionMarker) || slices.ContainsFunc(e.Args(), hasMarker)
}

func resolveNode(n logical.Node, tables Tables) (logical.Node, error) {
	var err error
	in := newInputs(n)
	logical.ChargeNode(tables.Budget(), n)
	resolve := func(x expr.Expr) expr.Expr {
		if !isCall(x, companionMarker) {
			return x
		}
		args := x.Args()
		t := tracer{tables: tables, role: schema.Role(args[1].(*expr.Literal).Value.S)}
		var fallback expr.Expr
		if len(args) > 2 {
			fallback = args[2]
		}
		t.marksLost = expr.Equal(fallback, lostSign())

		out := t.carry(args[0], in, fallback)
		err = cmp.Or(err, t.err)
		if t.lost && fallback == nil && err == nil {
			err = errs.New(errs.Meaning, "companions-lost",
				"%s is computed or grouped without its limits and words, so they are unknown", expr.Format(args[0])).
				WithHint("use CERTAINLY_ABOVE, CERTAINLY_BELOW, AS_REPORTED and LIMITS_AS on the column itself, " +
					"before it is computed with or passes GROUP BY, DISTINCT or UNION")
		}
		return cmp.Or(out, nullText())
	}

	out := in.withExprs(n, func(e expr.Expr) expr.Expr { return expr.Rewrite(e, resolve) })
	return out, err
}

// inputs are those of one node while they gain columns. New columns of a join's left input would move the right one's,
// so until rebuild they are numbered from addedLeft.
type inputs struct {
	nodes []logical.Node
	first int // the original width of nodes[0]
}

const addedLeft = 1 << 23

func newInputs(n logical.Node) *inputs {
	nodes := n.Inputs()
	return &inputs{nodes: nodes, first: logical.Width(nodes[0])}
}

// companion returns a reference to the companion of an input column, or nil.
func (in *inputs) companion(t *tracer, column int) *expr.Column {
	isJoin := len(in.nodes) == 2
	side, offset := 0, 0
	switch {
	case column >= addedLeft: // itself a companion
		return nil
	case isJoin && column >= in.first:
		side, offset = 1, in.first
	}

	key := carried{in: in, column: column, marksMerged: t.marksMerged}
	if known, ok := t.columns[key]; ok {
		return known
	}

	n, at := t.trace(in.nodes[side], column-offset)
	if at < 0 {
		return nil
	}
	in.nodes[side] = n
	if isJoin && side == 0 && at >= in.first {
		offset = addedLeft
	}
	out := &expr.Column{Index: at + offset, Name: logical.ColumnRef(n, at).Name, Typ: schema.TypeVarchar}
	remember(&t.columns, key, out)
	return out
}

// withExprs returns n with rewritten expressions, which may ask for companions. It has the columns that n has.
func (in *inputs) withExprs(n logical.Node, rewrite func(expr.Expr) expr.Expr) logical.Node {
	out := in.rebuild(mapExprs(n, rewrite))
	if width := logical.Width(n); logical.Width(out) > width {
		return logical.SelectColumns(out, logical.Ordinals(0, width))
	}
	return out
}

// rebuild puts n on the widened inputs. Its own columns keep their ordinals.
func (in *inputs) rebuild(n logical.Node) logical.Node {
	added := logical.Width(in.nodes[0]) - in.first
	switch n := n.(type) {
	case *logical.Join:
		out := n.With(in.nodes[0], in.nodes[1], nil)
		if n.On != nil {
			out.On = expr.Remap(n.On, func(i int) int {
				switch {
				case i >= addedLeft:
					return i - addedLeft
				case i >= in.first:
					return i + added
				}
				return i
			})
		}
		return moveToEnd(out, in.first, added)
	case *logical.Window:
		out := n.WithInput(in.nodes[0])
		out.Ties = slices.Concat(n.Ties, logical.Ordinals(in.first, added))
		return moveToEnd(out, in.first, added)
	case *logical.Sort:
		out := *n
		out.Input = in.nodes[0]
		for _, c := range logical.Ordinals(in.first, added) { // 60 and >60 must not tie under a LIMIT
			out.Keys = append(slices.Clip(out.Keys), logical.SortKey{Column: c})
		}
		return &out
	case *logical.Limit:
		return n.Widened(in.nodes[0])
	}
	return logical.MapInputs(n, func(logical.Node) logical.Node { return in.nodes[0] })
}

func moveToEnd(n logical.Node, from, count int) logical.Node {
	if count == 0 {
		return n
	}
	all := logical.Ordinals(0, logical.Width(n))
	return logical.SelectColumns(n, slices.Concat(all[:from], all[from+count:], all[from:from+count]))
}
