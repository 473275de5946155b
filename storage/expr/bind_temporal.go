package expr

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func isInterval(e Expr) bool { return e.Type().IsInterval() }
func isDated(e Expr) bool    { return hasDate(e.Type()) }

// bindCall applies standard SQL semantics to date arithmetic and intervals, and otherwise calls the function's binder.
func bindCall(f *function, args []Expr) (Expr, error) {
	sum := (f.Name == "+" || f.Name == "-") && len(args) == 2
	switch {
	case sum && (args[0].Type().IsTemporal() || args[1].Type().IsTemporal()):
		return bindTemporalSum(f, args[0], args[1])
	case slices.ContainsFunc(args, isInterval):
		return bindOverIntervals(f, args)
	}
	return f.bind(f, args)
}

// bindTemporalSum binds x + y and x - y, where MySQL would compute with the digits YYYYMMDD.
func bindTemporalSum(f *function, x, y Expr) (Expr, error) {
	minus := f.Name == "-"
	x, y = summand(x), summand(y)
	if !minus && (isDated(y) || isInterval(x) && y.Type().IsTemporal() || !x.Type().IsTemporal()) {
		x, y = y, x
	}

	var b builder
	tx, ty := x.Type(), y.Type()
	v, constant := isLiteral(y)
	switch {
	case tx.Kind == schema.Null || ty.Kind == schema.Null:
		return &Literal{schema.NullValue(schema.TypeNull)}, nil
	case isZeroConstant(y) && !minus && !isInterval(x):
		return f.bind(f, []Expr{x, y}) // x + 0 is MySQL's idiom for the digits
	case minus && tx.Kind == schema.Date && ty.Kind == schema.Date:
		return NewCall("datediff", x, y)
	case minus && (isDated(x) && isDated(y) || tx.Kind == schema.Time && ty.Kind == schema.Time):
		return NewCall("elapsed", y, x)
	case tx.Kind == schema.Date && ty.IsExact() && ty.Scale == 0 &&
		!(constant && toFloat(v) > float64(timefmt.MaxDay-timefmt.MinDay)):
		return NewCall(dateAddName(minus), x, y, textConst("day"))
	case tx.IsTemporal() && (isInterval(y) || ty.Kind == schema.Time):
		return plusInterval(x, b.check(toInterval(y)), minus)
	}
	return nil, errs.New(errs.Meaning, "type-mismatch", "%s %s %s has no meaning", tx, f.Name, ty).
		WithHint("name the unit, as in x %s INTERVAL n DAY; CAST a text or a number AS DATE or TIMESTAMP", f.Name)
}

func dateAddName(minus bool) string {
	if minus {
		return "date_sub"
	}
	return "date_add"
}

// summand infers the type of a text constant from its content.
func summand(e Expr) Expr {
	s, err := literalText(e)
	if err != nil {
		return e
	}

	s = strings.TrimSpace(s)
	c, dated := timefmt.ParseDateTime(s)
	n, number := parseNumber(s)
	switch {
	case number && !dated:
		return &Literal{n}
	case readsAsTime(s):
		return cast(e, schema.TypeTime)
	case dated && c.DateOnly:
		return cast(e, schema.TypeDate)
	case dated:
		return cast(e, schema.TypeTimestamp)
	}

	if iv, err := toInterval(e); err == nil {
		return iv
	}
	return e
}

// plusInterval adds an interval to a date, a time or another interval.
func plusInterval(x, y Expr, minus bool) (Expr, error) {
	var b builder
	if isInterval(x) {
		if minus {
			y = b.call("-", y)
		}
		return b.result(b.call("interval_add", x, y))
	}

	name := dateAddName(minus)
	if n, u, ok := countedUnits(y); ok && n.Type().IsInteger() {
		return NewCall(name, x, n, u) // keeps a DATE a DATE and can be pruned
	}
	if y.Type().Kind == schema.MonthInterval {
		x = b.call(name, x, b.part("all months", y), textConst("month"))
	}
	return b.result(b.call(name, x, b.part("rest", y), textConst("microsecond")))
}

func (b *builder) part(name string, x Expr) Expr { return b.call("interval_part", textConst(name), x) }

// countedUnits matches INTERVAL n unit.
func countedUnits(e Expr) (n, unit Expr, ok bool) {
	c, ok := e.(*Call)
	if !ok || c.Name != "to_interval" || len(c.Operands) != 2 || !c.Operands[0].Type().IsNumeric() {
		return nil, nil, false
	}
	return c.Operands[0], c.Operands[1], true
}

// isDayCount recognises DATE - DATE, which is an interval in Trino and BigQuery.
func isDayCount(e Expr) bool {
	c, ok := e.(*Call)
	return ok && c.Name == "datediff"
}

func isZeroConstant(e Expr) bool {
	v, ok := isLiteral(e)
	return ok && v.Type.IsNumeric() && !v.Null && toFloat(v) == 0
}

// toInterval converts a value that has a unit. The only bare number allowed is 0.
func toInterval(e Expr) (Expr, error) {
	switch t := e.Type(); {
	case t.IsInterval():
		return e, nil
	case t.Kind == schema.Null:
		return &Literal{schema.NullValue(schema.TypeInterval)}, nil
	case t.Kind == schema.Time:
		return NewCall("elapsed", &Literal{schema.IntValue(t, 0)}, e)
	case t.IsText():
		return NewCall("to_interval", e)
	case isZeroConstant(e):
		return &Literal{schema.IntValue(schema.TypeInterval, 0)}, nil
	case isDayCount(e):
		return NewCall("to_interval", e, textConst("day"))
	}
	return nil, intervalMismatch(e, "an interval")
}

// intervalHint says how to get from an interval to a number and back.
const intervalHint = "EXTRACT(EPOCH FROM x) gives the seconds of an interval; INTERVAL n HOUR makes one of a number"

func intervalMismatch(e Expr, wanted string) error {
	return errs.As(typeMismatch(e, wanted)).WithHint(intervalHint)
}

// bindOverIntervals binds the functions that accept intervals and rejects all others, so that a payload is never read
// as a number.
//
// Both interval types are one int64, so they sort, group and spill like integers: microseconds, or months plus up to 31
// days. Comparisons count a month as 30 days, as in Postgres. TIME would not do: its HOUR does not wrap at 24, and
// MySQL reads it as hhmmss. The planner converts interval results to text, so tables and output formats never see the
// types.
func bindOverIntervals(f *function, args []Expr) (Expr, error) {
	var b builder
	switch x := args[0]; f.Name {
	case "=", "<>", "<", "<=", ">", ">=", "<=>":
		x, y := b.check(toInterval(x)), b.check(toInterval(args[1]))
		return b.result(b.call(f.Name, b.part("length", x), b.part("length", y)))
	case "between":
		return b.result(b.check(NewLogic(And, b.call(">=", x, args[1]), b.call("<=", x, args[2]))))
	case "-":
		return scaleInterval("*", x, intConst(-1))
	case "sign":
		return b.result(b.call(f.Name, b.part("length", x)))
	case "abs":
		return b.result(b.call("greatest", x, b.call("-", x)))
	case "*", "/":
		if f.Name == "*" && !isInterval(x) {
			return scaleInterval("*", args[1], x)
		}
		return scaleInterval(f.Name, x, args[1])
	case "date_add", "date_sub":
		if isInterval(x) {
			return b.result(b.check(plusInterval(x, b.call("to_interval", args[1:]...), f.Name == "date_sub")))
		}
	case "year", "month", "day", "hour", "minute", "second":
		return b.result(b.part(f.Name, x))
	case "unix_timestamp", "time_to_sec":
		return b.result(b.part("epoch", x))
	case "greatest", "least":
		list, t, err := unifyIntervals(args)
		return &Call{Name: f.Name, Operands: list, Typ: t}, err
	case "date_bin":
		if v, ok := isLiteral(Fold(x, nil)); ok && isInterval(x) {
			return NewCall(f.Name, append([]Expr{textConst(v.String())}, args[1:]...)...)
		}
	case "is null", "is not null", "if", "ifnull", "coalesce", "nullif", "decode", "try", "typeof",
		"concat", "concat_ws", "extract", "date_part", "epoch",
		"to_interval", "interval_add", "interval_part":
		return f.bind(f, args)
	}
	return nil, intervalMismatch(args[slices.IndexFunc(args, isInterval)], "another type")
}

// scaleInterval multiplies or divides an interval by a number, or divides it by another interval.
func scaleInterval(op string, x, by Expr) (Expr, error) {
	var b builder
	switch n, u, counted := countedUnits(x); {
	case !isInterval(x):
	case op == "/" && isInterval(by):
		return b.result(b.call(op, cast(b.part("length", x), schema.TypeDouble), b.part("length", by)))
	case by.Type().IsTemporal():
	case counted && (op == "*" || x.Type().Kind == schema.MonthInterval):
		return b.result(b.call("to_interval", b.call(op, n, by), u))
	default:
		out := b.call("to_interval", b.call(op, b.part("rest", x), by), textConst("microsecond"))
		if x.Type().Kind == schema.MonthInterval {
			months := b.call("to_interval", b.call(op, b.part("all months", x), by), textConst("month"))
			out = b.call("interval_add", months, out)
		}
		return b.result(out)
	}
	return nil, intervalMismatch(by, "a number")
}

// unifyIntervals is Unify for a list with intervals.
func unifyIntervals(list []Expr) ([]Expr, schema.Type, error) {
	var b builder
	out, t := make([]Expr, len(list)), schema.TypeInterval
	for i, e := range list {
		if out[i] = b.check(toInterval(e)); out[i].Type().Kind == schema.MonthInterval {
			t = schema.TypeMonthInterval
		}
	}

	for i, e := range out {
		if e.Type() != t {
			out[i] = b.call("interval_add", &Literal{schema.IntValue(t, 0)}, e)
		}
	}
	return out, t, b.err
}
