package function

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// monthsText reads an interval with months from its text, such as 1 year 2 months 3 days. TO_INTERVAL takes months only
// from a constant, because they decide its type.
const monthsText = `TO_INTERVAL(
		12 * CAST(IFNULL(NULLIF(REGEXP_EXTRACT(x, '(-?[0-9]+) year', 1), ''), '0') AS SIGNED) +
		CAST(IFNULL(NULLIF(REGEXP_EXTRACT(x, '(-?[0-9]+) month', 1), ''), '0') AS SIGNED), 'month') +
	TO_INTERVAL(CONCAT('0 days ', REGEXP_REPLACE(x, '-?[0-9]+ (year|month)s?', '')))`

// ToDuration converts a value for a column that holds the text of a duration. It fails for one that is none.
func (b *Binder) ToDuration(x expr.Expr, d schema.Duration) (expr.Expr, error) {
	if x.Type() == d.Type() {
		return x, nil
	}
	if d.Type().Kind == schema.Time && !x.Type().IsInterval() {
		return expr.NewCast(x, schema.TypeTime, false)
	}

	text, err := expr.NewCast(x, schema.TypeVarchar, false)
	if err != nil {
		return nil, err
	}
	body := map[schema.Kind]string{
		schema.Time:          "CAST(x AS TIME)",
		schema.Interval:      "TO_INTERVAL(CONCAT(x, ' '))",
		schema.MonthInterval: monthsText,
	}
	return b.expandSQL(body[d.Type().Kind], []string{"x"}, text)
}

// ReadDuration returns the value of such a column. Below format level 4 a file can put any text into a TIME, which is
// NULL with a warning.
func (b *Binder) ReadDuration(column expr.Expr, d schema.Duration) (expr.Expr, error) {
	if d.Type().Kind == schema.Time {
		return expr.NewCall("time", column)
	}
	return b.ToDuration(column, d)
}
