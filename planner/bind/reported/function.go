package reported

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// IsFunction reports whether Expand binds the function with this lower-case name.
func IsFunction(name string) bool {
	return name == "certainly_above" || name == "certainly_below" || name == "as_reported"
}

// Expand binds a function of a whole value. companion returns those of the first argument.
func Expand(name string, args []expr.Expr, companion func(schema.Role) expr.Expr) (expr.Expr, error) {
	var b builder
	var out expr.Expr
	switch {
	case name == "as_reported" && len(args) == 1:
		out = b.asReported(args[0], companion(schema.ComparatorRole), companion(schema.TextRole))
	case name == "as_reported":
		return nil, errArguments(name, "column")
	case len(args) != 2:
		return nil, errArguments(name, "column, number")
	default:
		value, sign := args[0], companion(schema.ComparatorRole)
		if value.Type().IsText() { // a column of nothing but limits is text
			split := Target{Type: schema.TypeDouble, Comparator: true, Text: true}
			value, sign = b.splitNumber(value, split), b.splitCompanion(value, split, schema.ComparatorRole, nullText())
			value = b.check(expr.NewCast(value, split.Type, true))
		}
		direction := ">"
		if name == "certainly_below" {
			direction = "<"
		}
		out = b.certainly(direction, value, sign, args[1])
	}
	if e := errs.As(b.err); e != nil {
		e.Cause = nil // its argument index refers to the expansion
	}
	return whole(out), b.err
}

func errArguments(name, parameters string) error {
	name = strings.ToUpper(name)
	return errs.New(errs.Meaning, "bad-arguments", "wrong number of arguments for %s", name).
		WithHint("write %s(%s)", name, parameters)
}

// certainly tests whether every number that a result stands for is beyond a bound. >60 is above 60, but >=60 is not,
// and <100 is above nothing. The first conjunct reads only the number, so that scans can skip by it.
func (b *builder) certainly(direction string, value, sign, bound expr.Expr) expr.Expr {
	sign = b.call("coalesce", sign, literal.Text("="))
	inclusive := []expr.Expr{literal.Text(""), literal.Text("="), literal.Text(direction + "=")}
	return b.logic(expr.And,
		b.call(direction+"=", value, bound),
		b.logic(expr.Or,
			b.call("=", sign, literal.Text(direction)),
			b.call("is null", bound),
			b.logic(expr.And, b.call(direction, value, bound), b.check(expr.NewIn(sign, inclusive, false)))))
}

// asReported omits the zeros that pad a DECIMAL. They come from the column's scale, which a later file can raise.
func (b *builder) asReported(value, sign, text expr.Expr) expr.Expr {
	number := b.check(expr.NewCast(value, schema.TypeVarchar, false))
	if t := value.Type(); t.Kind == schema.Decimal && t.Scale > 0 {
		number = b.call("rtrim", b.call("rtrim", number, literal.Text("0")), literal.Text("."))
	}
	return b.call("coalesce", b.call("concat", b.call("coalesce", sign, literal.Text("")), number), text)
}
