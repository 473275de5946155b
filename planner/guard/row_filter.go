package guard

import (
	"math/big"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// rowFilter returns the predicate for the visible rows, or nil if all are.
func rowFilter(t *schema.Table, view access.TableView) (expr.Expr, error) {
	var sources expr.Expr
	if len(view.Sources) > 0 {
		sources = matchExpr(columnExpr(t, schema.VirtualSourceID), view.Sources, false)
	}
	if !view.Filtered {
		return sources, nil
	}
	if len(view.Rows) == 0 {
		return noRows(), nil
	}

	var alternatives []expr.Expr
	for _, matches := range view.Rows {
		var terms []expr.Expr
		for _, m := range matches {
			terms = append(terms, matchExpr(columnExpr(t, m.Column.ID), m.Values, m.Not))
		}
		alternatives = append(alternatives, logical.And(terms...))
	}
	policies, err := expr.NewLogic(expr.Or, alternatives...)
	return logical.And(sources, policies), err
}

func noRows() expr.Expr { return &expr.Literal{Value: schema.BoolValue(false)} }

// matchExpr converts the values, never the column, so it cannot fail on a row. A value that does not fit the column's
// type matches nothing; in a list of exclusions it hides every row, since its intent is unknown.
func matchExpr(column *expr.Column, texts []string, not bool) expr.Expr {
	in := &expr.In{Operand: column, Negate: not}
	for _, text := range texts {
		if v, ok := ParseValue(text, column.Typ); ok {
			in.List = append(in.List, v)
		} else if not {
			return noRows()
		}
	}
	if len(in.List) == 0 {
		return noRows()
	}

	slices.SortFunc(in.List, schema.Value.Compare)
	in.List = slices.CompactFunc(in.List, func(a, b schema.Value) bool { return a.Compare(b) == 0 })
	return in
}

// ParseValue converts a value of a row policy to a column's type, without rounding and with times in UTC.
func ParseValue(text string, t schema.Type) (schema.Value, bool) {
	if t.Kind == schema.Varchar {
		return schema.Value{Type: t, S: text}, true
	}

	cast, err := expr.NewCast(&expr.Literal{Value: schema.TextValue(text)}, t, true)
	if err != nil {
		return schema.Value{}, false
	}
	l, ok := expr.Fold(cast, &expr.Env{}).(*expr.Literal)
	if !ok || l.Value.Null {
		return schema.Value{}, false
	}
	if !t.IsInteger() && t.Kind != schema.Decimal {
		return l.Value, true
	}

	want, ok := new(big.Rat).SetString(text)
	got, _ := new(big.Rat).SetString(l.Value.String())
	return l.Value, ok && got.Cmp(want) == 0
}

// columnExpr refers to a stored or virtual column as bind.Access requires.
func columnExpr(t *schema.Table, id uint32) *expr.Column {
	i := t.ColumnByID(id)
	if i < 0 {
		i = len(t.Columns) + slices.IndexFunc(schema.VirtualColumns(), func(c schema.Column) bool { return c.ID == id })
	}
	f := logical.ColumnField(t, id)
	return &expr.Column{Index: i, Name: f.Name, Typ: f.Type}
}
