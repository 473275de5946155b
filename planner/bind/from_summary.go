package bind

// SUMMARIZE is an ordinary aggregation over the bound query, turned into one row per column by UNPIVOT. It sees only
// what that query may see, and reads it once:
//
//	SELECT * FROM (SELECT MIN(a) min0, MAX(a) max0, MIN(b) min1, MAX(b) max1 FROM t)
//	UNPIVOT ((min, max) FOR column_name IN ((min0, max0) a, (min1, max1) b))

import (
	"strconv"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

const maxSummaryColumns = 1000

func (b *fromBinder) bindSummary(t *sqlparse.Summary) (logical.Node, *scope, error) {
	n, s, err := b.bindDerived(t.Query, "", nil, t.Pos)
	if err != nil {
		return nil, nil, err
	}
	if len(s.cols) > maxSummaryColumns {
		return nil, nil, b.report.Errorf(t.Pos, errs.TooLarge, "too-many-columns", 1117,
			"SUMMARIZE takes at most %d columns", maxSummaryColumns).WithHint("write SUMMARIZE SELECT a, b FROM ...")
	}

	totals := &sqlparse.Select{Pos: t.Pos}
	unpivot := &sqlparse.Pivot{Pos: t.Pos, IncludeNulls: true, For: &sqlparse.Column{Name: "column_name"}}
	for i, c := range s.cols {
		s.cols[i].name = "c" + strconv.Itoa(i) // a query may repeat a name
		names, values := &sqlparse.Tuple{}, &sqlparse.Tuple{}
		for _, item := range summaryItems(&sqlparse.Column{Pos: t.Pos, Name: s.cols[i].name}, i, c.typ) {
			names.Items = append(names.Items, &sqlparse.Column{Name: item.Alias})
			item.Alias += "_" + strconv.Itoa(i)
			values.Items = append(values.Items, &sqlparse.Column{Name: item.Alias})
			totals.Items = append(totals.Items, item)
		}
		unpivot.Measures = []sqlparse.SelectItem{{Expr: names}}
		unpivot.In = append(unpivot.In, sqlparse.SelectItem{Expr: values, Alias: c.name})
	}

	if n, err = bindClauses(b.statement, totals, n, s); err != nil {
		return nil, nil, err
	}
	if n, err = b.pivots.columnsToRows(unpivot, n, newScope("", n.Fields())); err != nil {
		return nil, nil, err
	}
	return n, newScope("", n.Fields()), nil
}

// summaryItems returns the statistics of one column, named as in DuckDB. Values are text, so that every type keeps its
// digits.
func summaryItems(column sqlparse.Expr, position int, t schema.Type) []sqlparse.SelectItem {
	call := func(name string, args ...sqlparse.Expr) sqlparse.Expr {
		return &sqlparse.Call{Pos: column.Position(), Name: name, Args: args}
	}
	textIf := func(defined bool, e sqlparse.Expr) sqlparse.Expr {
		if !defined {
			e = &sqlparse.Literal{Kind: sqlparse.NullLiteral}
		}
		return &sqlparse.Cast{Operand: e, Type: "char"}
	}
	quartile := func(fraction string) sqlparse.Expr {
		at := &sqlparse.Literal{Kind: sqlparse.DecimalLiteral, Text: fraction}
		return textIf(t.IsNumeric(), call("percentile_cont", column, at))
	}

	ordered := t.Kind != schema.JSON && t.Kind != schema.Binary
	rows := &sqlparse.Call{Name: "count", Star: true}
	nulls := function.OperatorCall("-", rows, call("count", column))
	percent := function.OperatorCall("/", function.OperatorCall("*", nulls, integerLiteral(100)),
		call("nullif", rows, integerLiteral(0)))

	return []sqlparse.SelectItem{
		{Alias: sqlparse.SummaryPosition, Expr: integerLiteral(int64(position))},
		{Alias: "column_type", Expr: &sqlparse.Literal{Kind: sqlparse.StringLiteral, Text: t.String()}},
		{Alias: "min", Expr: textIf(ordered, call("min", column))},
		{Alias: "max", Expr: textIf(ordered, call("max", column))},
		{Alias: "approx_unique", Expr: call("least", call("approx_count_distinct", column), call("count", column))},
		{Alias: "avg", Expr: textIf(t.IsNumeric(), call("avg", column))},
		{Alias: "std", Expr: textIf(t.IsNumeric(), call("stddev_samp", column))},
		{Alias: "q25", Expr: quartile("0.25")},
		{Alias: "q50", Expr: quartile("0.5")},
		{Alias: "q75", Expr: quartile("0.75")},
		{Alias: "count", Expr: rows},
		{Alias: "null_percentage", Expr: call("round", percent, integerLiteral(2))},
	}
}
