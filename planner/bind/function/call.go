package function

import (
	"errors"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// BindCall binds a scalar function or an operator. args are the bound e.Args; the slice may be modified.
func (b *Binder) BindCall(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	if out, err := b.bindAthena(e, args); err != nil {
		return nil, b.callError(e, err)
	} else if out != nil {
		return out, nil
	}

	if e.Operator {
		switch e.Name {
		case "||":
			return b.bindConcat(e, args)
		case "at time zone":
			return b.bindAtTimeZone(e, args)
		case "xor":
			return exclusiveOr(args)
		}
	}

	if out, err := b.bindPostgresPattern(e, args); out != nil || err != nil {
		return out, err
	}
	if e.Name == "convert_tz" {
		args = b.withZoneOfInstant(e, b.withSystemZone(args))
	}
	if e.Unit != "" {
		args = withUnitArg(e, args)
	}
	out, err := b.numericCall(e, args)
	if err != nil {
		return nil, b.callError(e, err)
	}
	return out, nil
}

// numericCall binds a call and applies the numeric rules that depend on the statement.
func (b *Binder) numericCall(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	switch {
	case e.Name == "least" || e.Name == "greatest":
		b.checkLeastGreatest(e, args)
	case e.Truncating && args[0].Type().IsInteger() && args[1].Type().IsInteger():
		b.report.WarnOnce(e.Pos, "other-dialect", "47 / 10 is 4.7, as in MySQL, and 4 in SQL Server and Postgres; "+
			"write a DIV b for a whole number, or 1.0 * a / b")
	case e.Name == "^":
		b.warnOfCaret(e)
	case e.Name == "is null":
		b.AllowInvalidDates(args)
	case (e.Name == "coalesce" || e.Name == "ifnull") && len(args) > 0:
		b.AllowInvalidDates(args[:len(args)-1])
	case e.Name == "try" && len(args) == 1: // folding is bottom-up and would not see the TRY
		args[0] = expr.Fold(args[0], b.env.InTry())
	}

	b.CheckJSONComparison(e.Pos, e.Name, args)
	out, err := b.resolveCall(e, args)
	if err != nil {
		return nil, err
	}
	if e.Name == "try_strptime" { // NULL is intended, so it must not warn
		return expr.NewCall("try", expr.Fold(out, b.env.InTry()))
	}
	return expr.AdjustQuotientScale(out, b.divIncrement), nil
}

// AllowInvalidDates takes operands whose NULL the statement expects, as in COALESCE(STR_TO_DATE(x, a), STR_TO_DATE(x,
// b)). A text that they cannot read as a date is no mistake.
func (b *Binder) AllowInvalidDates(operands []expr.Expr) {
	if b.AsMySQL {
		return
	}
	for i, e := range operands {
		switch e := e.(type) {
		case *expr.Cast: // such as DATE(x)
			if e.Warn && e.To.IsTemporal() {
				quiet := *e
				quiet.Warn = false
				operands[i] = &quiet
			}
		case *expr.Call:
			if e.Name != "str_to_date" {
				continue
			}
			if tried, err := expr.NewCall("try", expr.Fold(e, b.env.InTry())); err == nil {
				operands[i] = tried
			}
		}
	}
}

// resolveCall picks the rewrite, macro or built-in for a call and checks its arguments for likely mistakes.
func (b *Binder) resolveCall(e *sqlparse.Call, args []expr.Expr) (out expr.Expr, err error) {
	if days := ageIdiom(e, args); days != nil {
		b.report.WarnOnce(e.Pos, "date-as-number",
			"(date - date) / 10000 is taken as MySQL's idiom for years and computes with "+
				"the digits YYYYMMDD; write TIMESTAMPDIFF(YEAR, a, b) for years, DATEDIFF(b, a) / 10000 for days")
		if args[0], err = b.expandSQL("(x + 0) - (y + 0)", []string{"x", "y"}, days.Operands...); err != nil {
			return nil, err
		}
	}

	switch e.Name {
	case "date_add", "date_sub":
		if len(args) == 3 {
			out, err = b.AddInterval(e.Name, args[0], args[1], args[2])
		} else {
			out, err = b.callByName(e.Name, args)
		}
	case "addtime", "subtime":
		out, err = b.bindAddTime(e.Name, args)
	case "multiif":
		out, err = multiIf(args)
	case "convert", "try_convert":
		out, err = b.bindConvert(e, args)
	case "datepart", "datename":
		out, err = b.bindDatePart(e, args)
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

// bindAddTime adds elapsed time to an instant, as + does. The built-in function counts on the clock, which is right for
// a date and a time of day.
func (b *Binder) bindAddTime(name string, args []expr.Expr) (expr.Expr, error) {
	sum, err := expr.NewCall(name, args...)
	if err != nil || args[0].Type().Kind != schema.Timestamp || len(sum.Args()) != 2 {
		return sum, err
	}
	return expr.NewCall(map[string]string{"addtime": "+", "subtime": "-"}[name], sum.Args()...)
}

// ageIdiom recognizes (date - date) / 10000, a MySQL idiom for age in years, and returns the subtraction.
func ageIdiom(e *sqlparse.Call, args []expr.Expr) *expr.Call {
	if e.Name != "/" && e.Name != "div" || len(args) != 2 {
		return nil
	}

	written, _ := e.Args[0].(*sqlparse.Call)
	days, _ := args[0].(*expr.Call)
	by, _ := e.Args[1].(*sqlparse.Literal)
	if written == nil || written.Name != "-" || days == nil || days.Name != "datediff" {
		return nil
	}
	if by == nil || by.Text != "10000" {
		return nil
	}
	return days
}

// callError suggests alternatives to an unknown function, or points the error at the offending argument.
func (b *Binder) callError(e *sqlparse.Call, err error) error {
	if k := errs.As(err); k != nil && k.Code == "unknown-function" {
		if form := replacementHints[e.Name]; form != "" {
			k.WithHint("%s", form)
		} else {
			near := sqlparse.Nearest(e.Name, functionNames())
			k.Suggest(near[:min(1, len(near))]...)
		}
	}
	if m, ok := errors.AsType[*expr.ArgumentError](err); ok {
		at := m.At
		if e.Unit != "" && e.Name != "date_add" && e.Name != "date_sub" {
			at-- // the unit was prepended to the arguments
		}
		if at >= 0 && at < len(e.Args) {
			return b.report.Locate(err, e.Args[at].Position())
		}
	}
	return b.report.Locate(err, e.Pos)
}
