package function

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// AddInterval binds date_add or date_sub. MySQL rounds the count, which makes two hours of INTERVAL 1.5 HOUR. Here its
// fraction counts.
func (b *Binder) AddInterval(name string, x, count, unit expr.Expr) (expr.Expr, error) {
	unitName, _ := constantText(unit)
	unitName = strings.ToLower(unitName)
	if b.AsMySQL || x.Type().IsInterval() || !b.mayHaveFraction(count) {
		return expr.NewCall(name, x, count, unit)
	}

	expand := func(body string, factor int64) (expr.Expr, error) {
		if name == "date_sub" {
			factor = -factor
		}
		return b.expandSQL(body, []string{"x", "n", "k"}, x, count, literal.Int(factor))
	}
	if seconds := map[string]int64{"minute": 60, "hour": 3600}[unitName]; seconds != 0 {
		return expand("x + INTERVAL n * k SECOND", seconds)
	}
	if days := map[string]int64{"day": 1, "week": 7}[unitName]; days != 0 {
		// Whole days count on the calendar, as they do without a fraction, also across a change of the clocks.
		const whole = "TRUNCATE(n * k, 0)"
		return expand("x + INTERVAL "+whole+" DAY + INTERVAL (n * k - "+whole+") * 86400 SECOND", days)
	}
	months := map[string]int64{"month": 1, "quarter": 3, "year": 12}[unitName]
	if months == 0 {
		return expr.NewCall(name, x, count, unit)
	}

	inMonths, err := expr.NewCall("*", count, literal.Int(months))
	if err != nil {
		return nil, err
	}
	if b.mayHaveFraction(inMonths) {
		return nil, errs.New(errs.Meaning, "bad-arguments", "a fraction of a month has no fixed length").
			WithHint("write INTERVAL ROUND(n) %s, or count in days", strings.ToUpper(unitName))
	}
	return expr.NewCall(name, x, inMonths, literal.Text("month"))
}

// mayHaveFraction reports false if a number is known to be whole.
func (b *Binder) mayHaveFraction(n expr.Expr) bool {
	if l, ok := b.fold(expr.Rounded(n)).(*expr.Literal); ok {
		_, fraction, _ := strings.Cut(l.Value.String(), ".")
		return strings.Trim(fraction, "0") != ""
	}
	return !isWhole(n)
}

// isWhole knows that FLOOR(x) + 1 has no fraction, although its type may be DOUBLE.
func isWhole(n expr.Expr) bool {
	if t := n.Type(); t.Kind != schema.Double && t.Scale == 0 && !t.Unrounded {
		return true
	}

	switch e := n.(type) {
	case *expr.Literal:
		return !strings.ContainsAny(e.Value.String(), ".e")
	case *expr.Cast:
		return e.Operand.Type().IsNumeric() && isWhole(e.Operand)
	case *expr.Call:
		switch e.Name {
		case "floor", "ceil", "ceiling":
			return true
		case "round", "truncate":
			return len(e.Operands) == 1 || expr.Format(e.Operands[1]) == "0"
		case "+", "-", "*", "abs":
			return isWhole(e.Operands[0]) && isWhole(e.Operands[len(e.Operands)-1])
		}
	}
	return false
}
