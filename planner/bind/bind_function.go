package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// function binds a scalar function or an operator over its bound arguments.
func (b *Binder) function(e *sqlparse.Call, args []expr.Expr) (out expr.Expr, err error) {
	if days := digitAge(e, args); days != nil {
		b.Warnings = slices.DeleteFunc(b.Warnings, func(w Warning) bool {
			return w.Code == "date-arithmetic" && w.Pos == e.Args[0].Position()
		})
		b.warnOnce(e.Pos, "date-as-number", "(date - date) / 10000 is taken as MySQL's idiom for years and computes with "+
			"the digits YYYYMMDD; write TIMESTAMPDIFF(YEAR, a, b) for years, DATEDIFF(b, a) / 10000 for days")
		if args[0], err = b.expand("(x + 0) - (y + 0)", []string{"x", "y"}, days.Operands...); err != nil {
			return nil, err
		}
	}
	switch e.Name {
	case "multiif":
		out, err = multiIf(args)
	case "convert", "try_convert":
		out, err = b.convert(e, args)
	case "datepart", "datename":
		out, err = b.datePart(e, args)
	default:
		out, err = b.callByName(e.Name, args)
	}
	if err != nil {
		return nil, err
	}
	b.checkDateNumbers(e, args, out)
	b.checkTextPatterns(e, args)
	return out, b.checkDateConstants(e, args)
}

// digitAge recognises (date - date) / 10000, by which MySQL's users compute an age, and returns the difference.
func digitAge(e *sqlparse.Call, args []expr.Expr) *expr.Call {
	if e.Name != "/" && e.Name != "div" || len(args) != 2 {
		return nil
	}
	written, _ := e.Args[0].(*sqlparse.Call)
	days, _ := args[0].(*expr.Call)
	by, _ := e.Args[1].(*sqlparse.Literal)
	if written == nil || written.Name != "-" || days == nil || days.Name != "datediff" || by == nil || by.Text != "10000" {
		return nil
	}
	return days
}

func constantText(e expr.Expr) (string, bool) {
	l, ok := e.(*expr.Literal)
	if !ok {
		return "", false
	}
	return l.Value.S, l.Value.Type.IsText() && !l.Value.Null
}

func textLiteral(s string) expr.Expr { return &expr.Literal{Value: schema.TextValue(s)} }

// checkDateNumbers warns where engines disagree on how dates and numbers mix.
func (b *Binder) checkDateNumbers(e *sqlparse.Call, args []expr.Expr, out expr.Expr) {
	c, ok := out.(*expr.Call)
	if !ok {
		return
	}
	if (e.Name == "+" || e.Name == "-") && (c.Name == "datediff" || c.Typ.Kind == schema.Date) &&
		!slices.ContainsFunc(types(args), schema.Type.IsInterval) {
		b.warnOnce(e.Pos, "date-arithmetic", "+ and - of dates count days here, where MySQL computes with the digits "+
			"YYYYMMDD; DATEDIFF(b, a) and d + INTERVAL n DAY mean the same in both")
	}
	for _, o := range c.Operands {
		for k, ok := o.(*expr.Cast); ok && !slices.Contains(args, expr.Expr(k)); k, ok = k.Operand.(*expr.Cast) {
			_, constant := k.Operand.(*expr.Literal)
			switch from := k.Operand.Type(); {
			case from.IsTemporal() && k.To.IsNumeric():
				b.warnOnce(e.Pos, "date-as-number", expr.Format(k.Operand)+" is used as the number of its digits "+
					"(YYYYMMDD, hhmmss); TO_DAYS, UNIX_TIMESTAMP and TIME_TO_SEC give days and seconds")
			case from.IsNumeric() && k.To.IsTemporal() && !constant:
				b.warnOnce(e.Pos, "number-as-date", expr.Format(k.Operand)+" is a number and is read as the digits "+
					"YYYYMMDD or hhmmss; CAST it if that is meant, and use FROM_UNIXTIME for seconds since 1970")
			}
		}
	}
}

// checkDateConstants examines the patterns and counts that MySQL takes without a word, whatever they are.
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
			b.warnOnce(e.Pos, "date-pattern", warning)
		}
		return err
	case "date_add", "date_sub":
		if e.Unit != "" && e.Unit != "second" && !strings.Contains(e.Unit, "_") && b.mayHaveFraction(args[1]) {
			b.warnOnce(e.Pos, "whole-interval", "INTERVAL n "+strings.ToUpper(e.Unit)+
				" counts whole units, as in MySQL; n * INTERVAL '1' HOUR or DAY keeps a fraction")
		}
	case "date_diff":
		unit, first := constantText(args[0])
		agree := strings.EqualFold(unit, "day") && !slices.ContainsFunc(types(args[1:]), func(t schema.Type) bool {
			return t.Kind != schema.Date
		})
		if first && !agree && !strings.ContainsAny(unit, "0123456789") { // a date there is BigQuery's order
			b.warnOnce(e.Pos, "whole-units", "DATE_DIFF(unit, a, b) counts whole units, as Athena does; write "+
				"TIMESTAMPDIFF(unit, a, b) for that, or DATEDIFF(unit, a, b) for the boundaries that DuckDB counts")
		}
	case "extract":
		if e.Unit == "dayofweek" {
			b.warnOnce(e.Pos, "weekday-number", "EXTRACT(DAYOFWEEK ...) gives 0 for Sunday, where BigQuery gives 1; "+
				"write EXTRACT(DOW FROM x) for 0, DAYOFWEEK(x) for 1")
		}
	}
	return nil
}

func (b *Binder) mayHaveFraction(n expr.Expr) bool {
	if l, ok := b.fold(n).(*expr.Literal); ok {
		_, fraction, _ := strings.Cut(l.Value.String(), ".")
		return strings.Trim(fraction, "0") != ""
	}
	return n.Type().Kind == schema.Double || n.Type().Scale > 0
}
