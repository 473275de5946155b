package bind

import (
	"fmt"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// alignColumns projects both queries onto common types and the first query's column names.
func alignColumns(report *diag.Reporter, left, right logical.Node, p sqlparse.Pos) (l, r *logical.Project, err error) {
	lf := left.Fields()
	rf := right.Fields()
	if len(lf) != len(rf) {
		return nil, nil, report.Errorf(p, errs.Meaning, "column-count", 1222,
			"one query of the UNION returns %s, the other %d", plural.Count(len(lf), "column"), len(rf))
	}

	l, r = logical.Identity(left), logical.Identity(right)
	for i := range lf {
		both, _, err := expr.Unify([]expr.Expr{branchColumn(left, i, lf[i]), branchColumn(right, i, rf[i])})
		if err != nil {
			return nil, nil, report.Locate(fmt.Errorf("column %d of the UNION: %w", i+1, err), p)
		}
		l.Exprs[i] = withConcreteType(both[0])
		r.Exprs[i] = withConcreteType(both[1])
		r.Names[i] = lf[i].Name
	}
	return l, r, nil
}

func planUnion(report *diag.Reporter, left, right logical.Node, p sqlparse.Pos) (*logical.Union, error) {
	l, r, err := alignColumns(report, left, right, p)
	if err != nil {
		return nil, err
	}
	inputs := []logical.Node{l}
	if u, ok := left.(*logical.Union); ok && logical.PassesThrough(l) {
		inputs = u.Branches // flatten chains of UNION ALL
	}
	return &logical.Union{Branches: append(inputs[:len(inputs):len(inputs)], r)}, nil
}

// branchColumn returns column i of a query. A NULL literal becomes untyped so that it can adopt the other side's type.
func branchColumn(n logical.Node, i int, f batch.Field) expr.Expr {
	if p, ok := n.(*logical.Project); ok {
		if l, ok := p.Exprs[i].(*expr.Literal); ok && l.Value.Null {
			return &expr.Literal{Value: schema.NullValue(schema.TypeNull)}
		}
	}
	return &expr.Column{Index: i, Name: f.Name, Typ: f.Type}
}

// planIntersectExcept plans INTERSECT and EXCEPT as one aggregation, in which NULL equals NULL. It tags the rows with a
// bit for their side, concatenates them and groups by all other columns. For {a, b} and {b, c}:
//
//	row  BIT_OR(side)
//	a    1             in EXCEPT
//	b    3             in INTERSECT
//	c    2
//
// With ALL, duplicates are numbered first so that each matches at most one row.
func (st *statement) planIntersectExcept(
	q *sqlparse.SetOperation, left, right logical.Node, collations []collation,
) (logical.Node, error) {
	l, r, err := alignColumns(st.report, left, right, q.Pos)
	if err != nil {
		return nil, err
	}
	if !q.Distinct && st.caseless(l.Exprs, collations) != nil {
		return nil, st.report.Errorf(q.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: INTERSECT ALL and EXCEPT ALL under a collation that ignores case").
			WithHint("leave out ALL, or select BINARY x or BINARY LOWER(x)")
	}

	sides := &logical.Union{}
	for i, side := range []logical.Node{l, r} {
		if !q.Distinct {
			if side, err = numberDuplicates(side); err != nil {
				return nil, err
			}
		}
		p := logical.Identity(side)
		p.AddColumn(literal.Int(1<<i), "side")
		sides.Branches = append(sides.Branches, p)
	}

	all := logical.Identity(sides)
	last := len(all.Exprs) - 1
	seen, err := logical.ResolveCall("bit_or", all.Exprs[last])
	if err != nil {
		return nil, err
	}
	groups := &logical.Aggregate{Input: sides, Keys: all.Exprs[:last], Names: all.Names[:last]}
	groups.Calls = []logical.Call{seen}

	want := literal.Int(3)
	if q.Kind == sqlparse.Except {
		want = literal.Int(1)
	}
	cond, err := expr.NewCall("=", logical.ColumnRefs(groups)[last], want)
	if err != nil {
		return nil, err
	}
	rows, err := st.collateGroups(groups, collations)
	if err != nil {
		return nil, err
	}
	return logical.SelectColumns(&logical.Filter{Input: rows, Cond: cond}, logical.Ordinals(0, len(l.Exprs))), nil
}

// numberDuplicates appends a column that numbers each row among its duplicates.
func numberDuplicates(n logical.Node) (logical.Node, error) {
	spec, err := window.Resolve("row_number", schema.TypeInt64, 1, window.DefaultFrame())
	if err != nil {
		return nil, err
	}
	return &logical.Window{
		Input:     n,
		Partition: logical.Ordinals(0, len(n.Fields())),
		Calls:     []logical.WindowCall{{Spec: spec, Name: "ROW_NUMBER()"}},
	}, nil
}
