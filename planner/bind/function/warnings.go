package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// checkLeastGreatest warns when LEAST or GREATEST compares numbers as text. Parameters are converted to numbers where
// possible.
func (b *Binder) checkLeastGreatest(e *sqlparse.Call, args []expr.Expr) {
	if !slices.ContainsFunc(logical.ExprTypes(args), schema.Type.IsNumeric) {
		return
	}
	for i := range args {
		if _, param := e.Args[i].(*sqlparse.Param); param {
			args[i] = expr.NumberIfPossible(args[i])
		}
	}
	if slices.ContainsFunc(logical.ExprTypes(args), func(t schema.Type) bool { return t.IsText() || t.IsTemporal() }) {
		b.report.WarnOnce(e.Pos, "compared-as-text", strings.ToUpper(e.Name)+" compares text and numbers as text, "+
			"so '2' is above '10'; write TRY_CAST(x AS DOUBLE) to compare numbers")
	}
}

// checkDateNumbers warns where engines disagree on how dates and numbers mix.
func (b *Binder) checkDateNumbers(e *sqlparse.Call, args []expr.Expr, out expr.Expr) {
	c, ok := out.(*expr.Call)
	if !ok {
		return
	}

	for _, o := range c.Operands {
		for k, ok := o.(*expr.Cast); ok && !slices.Contains(args, expr.Expr(k)); k, ok = k.Operand.(*expr.Cast) {
			_, constant := k.Operand.(*expr.Literal)
			switch from := k.Operand.Type(); {
			case from.IsTemporal() && k.To.IsNumeric():
				b.report.WarnOnce(e.Pos, "date-as-number",
					expr.Format(k.Operand)+" is used as the number of its digits "+
						"(YYYYMMDD, hhmmss); TO_DAYS, UNIX_TIMESTAMP and TIME_TO_SEC give days and seconds")
			case from.IsNumeric() && k.To.IsTemporal() && !constant:
				b.report.WarnOnce(e.Pos, "number-as-date",
					expr.Format(k.Operand)+" is a number and is read as the digits "+
						"YYYYMMDD or hhmmss; CAST it if that is meant, and use FROM_UNIXTIME for seconds since 1970")
			}
		}
	}
}

// checkDateConstants checks format strings and units that MySQL accepts silently even when they are mistakes.
func (b *Binder) checkDateConstants(e *sqlparse.Call, args []expr.Expr) error {
	if len(args) < 2 {
		return nil
	}

	switch e.Name {
	case "date_format", "time_format", "from_unixtime", "str_to_date":
		format, ok := constantText(b.fold(args[1]))
		if !ok {
			return nil
		}
		warning, err := expr.CheckFormat(format, e.Name == "str_to_date")
		if warning != "" {
			b.report.WarnOnce(e.Pos, "date-pattern", warning)
		}
		return err
	case "date_diff":
		unit, first := constantText(args[0])
		agree := strings.EqualFold(unit, "day") &&
			!slices.ContainsFunc(logical.ExprTypes(args[1:]), func(t schema.Type) bool {
				return t.Kind != schema.Date
			})
		if first && !agree && !strings.ContainsAny(unit, "0123456789") {
			// a leading date means BigQuery's argument order
			b.report.WarnOnce(e.Pos, "whole-units", "DATE_DIFF(unit, a, b) counts whole units, as Athena does; write "+
				"TIMESTAMPDIFF(unit, a, b) for that, or DATEDIFF(unit, a, b) for the boundaries that DuckDB counts")
		}
	case "extract":
		if e.Unit == "dayofweek" {
			b.report.WarnOnce(e.Pos, "weekday-number",
				"EXTRACT(DAYOFWEEK ...) gives 0 for Sunday, where BigQuery gives 1; "+
					"write EXTRACT(DOW FROM x) for 0, DAYOFWEEK(x) for 1")
		}
	}
	return nil
}
