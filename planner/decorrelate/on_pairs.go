package decorrelate

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// matchedPairs holds the matches of an outer join whose ON has subqueries that reference both inputs.
//
// The matches are computed as an inner join between the right input and the distinct values that ON reads from the
// left. Left rows then find their matches by those values. If ON reads only l.x, the rows (x=1, y=7) and (x=1, y=8)
// both use the matches of x=1. This avoids row IDs, which would cost a sort and differ between nodes.
type matchedPairs struct {
	node    logical.Node // the left columns that ON reads, then all right columns
	left    []int        // left ordinals that ON reads
	right   []int        // right ordinals that ON reads
	notNull map[int]bool // columns of either input that are never NULL in a match
}

func (d *Decorrelator) findMatches(
	j *sqlparse.Join, left, right logical.Node, on expr.Expr, subs *Subqueries,
) (*matchedPairs, error) {
	l, r := len(left.Fields()), len(right.Fields())
	m := &matchedPairs{notNull: map[int]bool{}}
	for _, c := range slices.Sorted(maps.Keys(subs.columnsRead(on))) {
		m.notNull[c] = comparesColumn(on, c)
		if c < l {
			m.left = append(m.left, c)
		} else {
			m.right = append(m.right, c-l)
		}
	}

	if m.left == nil {
		m.left = []int{0} // an Aggregate without keys would return a row even for empty input
	}

	width := len(m.left)
	move := func(e expr.Expr) expr.Expr {
		return remapInputs(e, func(i int) int {
			if i >= l {
				return i - l + width
			}
			return slices.Index(m.left, i)
		})
	}
	values := logical.SelectColumns(left, m.left)
	distinct := &logical.Aggregate{Input: left, Keys: values.Exprs, Names: values.Names}
	joiner := d.NewJoiner(&logical.Join{Left: distinct, Right: right}, subs.mapOuter(move), map[int]expr.Expr{})
	if err := joiner.AddFilter(move(on), j.On.Position()); err != nil {
		return nil, err
	}
	m.node = logical.SelectColumns(joiner.Plan, logical.Ordinals(0, width+r))
	return m, nil
}

// leftJoin joins each left row to its matches, or to NULLs if it has none.
func (m *matchedPairs) leftJoin(left logical.Node) (logical.Node, error) {
	l, width := len(left.Fields()), len(m.left)
	on, err := rowEquality(left, m.left, m.node, logical.Ordinals(0, width), func(c int) bool { return m.notNull[c] })
	if err != nil {
		return nil, err
	}
	return logical.SelectColumns(&logical.Join{
		Kind:  logical.LeftJoin,
		Left:  left,
		Right: m.node,
		On:    on,
	}, append(logical.Ordinals(0, l), logical.Ordinals(l+width, len(m.node.Fields())-width)...)), nil
}

// comparesColumn reports whether a conjunct of on compares the column, and so rejects NULL in it.
func comparesColumn(on expr.Expr, column int) bool {
	return slices.ContainsFunc(expr.Conjuncts(on), func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return ok && slices.Contains([]string{"=", "<", "<=", ">", ">=", "<>"}, c.Name) &&
			slices.ContainsFunc(c.Operands, func(x expr.Expr) bool {
				col, ok := x.(*expr.Column)
				return ok && col.Index == column
			})
	})
}

// rowEquality builds the join condition that the listed columns are pairwise equal. It matches grouping: NULL equals
// NULL, and JSON is compared as text.
func rowEquality(
	left logical.Node, leftCols []int, right logical.Node, rightCols []int, notNull func(int) bool,
) (expr.Expr, error) {
	var on []expr.Expr
	width := len(left.Fields())
	for i, c := range leftCols {
		pair := []expr.Expr{
			logical.ColumnRefs(left)[c], logical.ShiftColumns(logical.ColumnRefs(right)[rightCols[i]], width),
		}
		for k, e := range pair {
			if e.Type().Kind != schema.JSON {
				continue
			}
			var err error
			if pair[k], err = expr.NewCast(e, schema.TypeVarchar, false); err != nil {
				return nil, err
			}
		}

		same, err := equality(pair[0], pair[1], !notNull(c))
		if err != nil {
			return nil, err
		}
		on = append(on, same)
	}
	return logical.And(on...), nil
}
