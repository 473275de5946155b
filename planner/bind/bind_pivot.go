package bind

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// maxPivotCells bounds the measures of a PIVOT or UNPIVOT times the elements of its IN list.
const maxPivotCells = 4096

// pivot binds PIVOT and UNPIVOT as a SELECT over their source.
func (b *Binder) pivot(p *sqlparse.Pivot) (logical.Node, *scope, error) {
	if len(p.Measures)*len(p.In) > maxPivotCells {
		return nil, nil, b.errorf(p.Pos, errs.TooLarge, "too-many-columns", 1117,
			"PIVOT and UNPIVOT take at most %d columns", maxPivotCells)
	}
	n, s, err := b.table(p.Source)
	if err != nil {
		return nil, nil, err
	}
	if p.Unpivot {
		n, err = b.columnsToRows(p, n, s)
	} else {
		n, err = b.rowsToColumns(p, n, s)
	}
	if err != nil {
		return nil, nil, err
	}
	s, err = b.derivedScope(n, p.Alias, p.Columns, p.Pos)
	return n, s, err
}

// rowsToColumns groups by the columns that PIVOT does not read, with one filtered aggregate per value and measure.
func (b *Binder) rowsToColumns(p *sqlparse.Pivot, n logical.Node, s *scope) (logical.Node, error) {
	q := &sqlparse.Select{Pos: p.Pos, GroupBy: p.GroupBy}
	if len(q.GroupBy) == 0 {
		q.GroupBy = unreadColumns(s, p.Pos, append([]sqlparse.SelectItem{{Expr: p.For}}, p.Measures...))
	}
	for _, k := range q.GroupBy {
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: k})
	}

	for _, in := range p.In {
		cond, err := b.pivotCondition(p, in)
		if err != nil {
			return nil, err
		}
		for _, m := range p.Measures {
			e, ok := filterAggregates(m.Expr, cond)
			if !ok {
				return nil, b.badPivot(m.Pos, "PIVOT needs an aggregate").WithHint("write PIVOT (MAX(x) FOR ...)")
			}
			name := pivotLabel(in)
			if len(p.Measures) > 1 || m.Alias != "" {
				name += "_" + itemName(m)
			}
			q.Items = append(q.Items, sqlparse.SelectItem{Expr: e, Alias: name})
		}
	}
	return b.selectOver(q, n, s)
}

// pivotCondition is true for the rows of one element of the IN list. A name there stands for its text: IN ([GLU], [K]).
func (b *Binder) pivotCondition(p *sqlparse.Pivot, in sqlparse.SelectItem) (cond sqlparse.Expr, err error) {
	keys, values := tupleItems(p.For), tupleItems(in.Expr)
	if len(keys) != len(values) {
		return nil, b.badPivot(in.Pos, "each element of IN needs one value for each column behind FOR")
	}
	for i, v := range values {
		test := operatorCall("=", keys[i], v)
		switch v := v.(type) {
		case *sqlparse.Column:
			test = operatorCall("=", keys[i], &sqlparse.Literal{Pos: v.Pos, Kind: sqlparse.StringLiteral, Text: v.Name})
		case *sqlparse.Literal:
			if v.Kind == sqlparse.NullLiteral {
				test = operatorCall("is null", keys[i])
			}
		}
		cond = conjunction(cond, test)
	}
	return cond, nil
}

// filterAggregates adds a FILTER to every aggregate of an expression and reports whether there is one.
func filterAggregates(e, cond sqlparse.Expr) (out sqlparse.Expr, found bool) {
	out = sqlparse.Rewrite(e, func(x sqlparse.Expr) sqlparse.Expr {
		if call, ok := x.(*sqlparse.Call); ok && call.Over == nil && isAggregate(call) {
			call.Filter, found = conjunction(call.Filter, cond), true
		}
		return x
	})
	return out, found
}

// columnsToRows pairs each row with the numbered elements of the IN list, so that the source is read once.
func (b *Binder) columnsToRows(p *sqlparse.Pivot, n logical.Node, s *scope) (logical.Node, error) {
	label, ok := p.For.(*sqlparse.Column)
	if !ok || len(p.Measures) != 1 || len(p.GroupBy) > 0 {
		return nil, b.badUnpivot(p.Pos)
	}
	measures := tupleItems(p.Measures[0].Expr)
	list := &logical.Values{Columns: append(system.Integers("element"), system.Texts("label")...)}
	for i, in := range p.In {
		if len(tupleItems(in.Expr)) != len(measures) {
			return nil, b.badUnpivot(in.Pos)
		}
		row := []schema.Value{schema.IntValue(schema.TypeInt64, int64(i)), schema.TextValue(pivotLabel(in))}
		list.Rows = append(list.Rows, row)
	}

	const table = "sql:unpivot"
	q := &sqlparse.Select{Pos: p.Pos}
	for _, c := range unreadColumns(s, p.Pos, p.In) {
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: c})
	}
	q.Items = append(q.Items, sqlparse.SelectItem{Expr: &sqlparse.Column{Table: table, Name: "label"}, Alias: label.Name})
	var allNull sqlparse.Expr
	for k, m := range measures {
		name, ok := m.(*sqlparse.Column)
		if !ok {
			return nil, b.badUnpivot(m.Position())
		}
		value := &sqlparse.Case{Pos: name.Pos, Operand: &sqlparse.Column{Table: table, Name: "element"}}
		for i, in := range p.In {
			value.Whens = append(value.Whens, integerLiteral(int64(i)))
			value.Thens = append(value.Thens, tupleItems(in.Expr)[k])
		}
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: value, Alias: name.Name})
		allNull = conjunction(allNull, operatorCall("is null", value))
	}
	if !p.IncludeNulls {
		q.Where = &sqlparse.Not{Pos: p.Pos, Operand: allNull}
	}

	for _, f := range list.Columns {
		s.cols = append(s.cols, scopeColumn{table: table, name: f.Name, typ: f.Type, qualified: true})
	}
	return b.selectOver(q, &logical.Join{Left: n, Right: list}, s)
}

// unreadColumns lists the columns of * that none of the items reads.
func unreadColumns(s *scope, p sqlparse.Pos, items []sqlparse.SelectItem) []sqlparse.Expr {
	read := map[int]bool{}
	for _, it := range items {
		columns, _ := sqlparse.References(it.Expr)
		for _, c := range columns {
			for _, i := range s.find(c.Table, c.Name) {
				read[i] = true
			}
		}
	}
	var out []sqlparse.Expr
	for _, i := range s.star("") {
		if !read[i] {
			out = append(out, &sqlparse.Column{Pos: p, Table: s.cols[i].table, Name: s.cols[i].name})
		}
	}
	return out
}

// pivotLabel names an element of the IN list: by its alias, else by its values or columns with _ between them.
func pivotLabel(in sqlparse.SelectItem) string {
	var parts []string
	for _, e := range tupleItems(in.Expr) {
		part := itemName(sqlparse.SelectItem{Expr: e, Text: in.Text})
		if l, ok := e.(*sqlparse.Literal); ok {
			part = cmp.Or(l.Text, part)
		}
		parts = append(parts, part)
	}
	return cmp.Or(in.Alias, strings.Join(parts, "_"))
}

func tupleItems(e sqlparse.Expr) []sqlparse.Expr {
	if t, ok := e.(*sqlparse.Tuple); ok {
		return t.Items
	}
	return []sqlparse.Expr{e}
}

func (b *Binder) badPivot(p sqlparse.Pos, detail string) *errs.Error {
	return b.errorf(p, errs.Meaning, "bad-arguments", 1210, "%s", detail)
}

func (b *Binder) badUnpivot(p sqlparse.Pos) error {
	return b.badPivot(p, "UNPIVOT needs a name for each value of an element of IN, and one for its label").
		WithHint("write UNPIVOT (value FOR name IN (a, b)) or UNPIVOT ((low, high) FOR name IN ((a, b), (c, d)))")
}
