package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// pivotBinder rewrites PIVOT and UNPIVOT as a SELECT over their bound source.
type pivotBinder struct{ *statement }

// maxPivotCells bounds the measures of a PIVOT or UNPIVOT times the elements of its IN list.
const maxPivotCells = 4096

// rowsToColumns groups by the columns that PIVOT does not read, with one filtered aggregate per value and measure.
func (b *pivotBinder) rowsToColumns(p *sqlparse.Pivot, n logical.Node, s *scope) (logical.Node, error) {
	q := &sqlparse.Select{Pos: p.Pos, GroupBy: p.GroupBy}
	if len(q.GroupBy) == 0 {
		q.GroupBy = b.unreadColumns(s, p.Pos, append([]sqlparse.SelectItem{{Expr: p.For}}, p.Measures...))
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
	return bindClauses(b.statement, q, n, s)
}

// pivotCondition matches the rows of one element of the IN list. An identifier there is read as a string: IN ([GLU],
// [K]).
func (b *pivotBinder) pivotCondition(p *sqlparse.Pivot, in sqlparse.SelectItem) (cond sqlparse.Expr, err error) {
	keys, values := tupleItems(p.For), tupleItems(in.Expr)
	if len(keys) != len(values) {
		return nil, b.badPivot(in.Pos, "each element of IN needs one value for each column after FOR")
	}

	for i, v := range values {
		test := function.OperatorCall("=", keys[i], v)
		switch v := v.(type) {
		case *sqlparse.Column:
			test = function.OperatorCall("=", keys[i],
				&sqlparse.Literal{Pos: v.Pos, Kind: sqlparse.StringLiteral, Text: v.Name})
		case *sqlparse.Literal:
			if v.Kind == sqlparse.NullLiteral {
				test = function.OperatorCall("is null", keys[i])
			}
		}
		cond = function.Conjunction(cond, test)
	}
	return cond, nil
}

// filterAggregates adds a FILTER to every aggregate of an expression and reports whether there is one.
func filterAggregates(e, cond sqlparse.Expr) (out sqlparse.Expr, found bool) {
	out = sqlparse.Rewrite(e, func(x sqlparse.Expr) sqlparse.Expr {
		if call, ok := x.(*sqlparse.Call); ok && call.Over == nil && function.IsAggregate(call) {
			call.Filter, found = function.Conjunction(call.Filter, cond), true
		}
		return x
	})
	return out, found
}

// columnsToRows pairs each row with the numbered elements of the IN list, so that the source is read once.
func (b *pivotBinder) columnsToRows(p *sqlparse.Pivot, n logical.Node, s *scope) (logical.Node, error) {
	label, ok := p.For.(*sqlparse.Column)
	if !ok || len(p.Measures) != 1 || len(p.GroupBy) > 0 {
		return nil, b.badUnpivot(p.Pos)
	}
	measures := tupleItems(p.Measures[0].Expr)
	list := &logical.Values{Columns: []batch.Field{
		{Name: "element", Type: schema.TypeInt64},
		{Name: "label", Type: schema.TypeVarchar},
	}}
	for i, in := range p.In {
		if len(tupleItems(in.Expr)) != len(measures) {
			return nil, b.badUnpivot(in.Pos)
		}
		row := []schema.Value{schema.IntValue(schema.TypeInt64, int64(i)), schema.TextValue(pivotLabel(in))}
		list.Rows = append(list.Rows, row)
	}

	const table = "sql:unpivot"
	q := &sqlparse.Select{Pos: p.Pos}
	for _, c := range b.unreadColumns(s, p.Pos, p.In) {
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: c})
	}
	q.Items = append(q.Items, sqlparse.SelectItem{
		Expr:  &sqlparse.Column{Table: table, Name: "label"},
		Alias: label.Name,
	})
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
		allNull = function.Conjunction(allNull, b.keepResults(s, value))
	}
	if !p.IncludeNulls {
		q.Where = &sqlparse.Not{Pos: p.Pos, Operand: allNull}
	}

	for _, f := range list.Columns {
		s.cols = append(s.cols, scopeColumn{table: table, name: f.Name, typ: f.Type, qualified: true})
	}
	return bindClauses(b.statement, q, &logical.Join{Left: n, Right: list}, s)
}

// keepResults keeps limits and words where a column of text makes all values text. It returns the test for a row
// without a result.
func (b *pivotBinder) keepResults(s *scope, value *sqlparse.Case) (missing sqlparse.Expr) {
	if !b.totals.companions {
		return function.OperatorCall("is null", value)
	}

	isText := func(e sqlparse.Expr) bool {
		c, ok := e.(*sqlparse.Column)
		return ok && slices.ContainsFunc(s.lookup(c.Table, c.Name), func(i int) bool { return s.cols[i].typ.IsText() })
	}
	if slices.ContainsFunc(value.Thens, isText) {
		for i, e := range value.Thens {
			if !isText(e) {
				value.Thens[i] = &sqlparse.Call{Pos: value.Pos, Name: sqlparse.ResultText, Args: []sqlparse.Expr{e}}
			}
		}
	}
	return &sqlparse.Call{Pos: value.Pos, Name: sqlparse.MissingTest, Args: []sqlparse.Expr{value}}
}

// unreadColumns lists the columns of * that none of the items reads.
func (b *pivotBinder) unreadColumns(s *scope, p sqlparse.Pos, items []sqlparse.SelectItem) []sqlparse.Expr {
	read := map[int]bool{}
	for _, it := range items {
		columns, _ := sqlparse.References(it.Expr)
		for _, c := range columns {
			for _, i := range s.inDatabase(c.Database, s.lookup(c.Table, c.Name)) {
				read[i] = true
			}
		}
	}

	var out []sqlparse.Expr
	for _, i := range s.starColumns("") {
		if s.cols[i].denied {
			b.partialStars = append(b.partialStars, p)
		} else if !read[i] {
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

func (b *pivotBinder) badPivot(p sqlparse.Pos, detail string) *errs.Error {
	return b.report.Errorf(p, errs.Meaning, "bad-arguments", 1210, "%s", detail)
}

func (b *pivotBinder) badUnpivot(p sqlparse.Pos) error {
	return b.badPivot(p, "UNPIVOT needs a name for each value of an element of IN, and one for its label").
		WithHint("write UNPIVOT (value FOR name IN (a, b)) or UNPIVOT ((low, high) FOR name IN ((a, b), (c, d)))")
}
