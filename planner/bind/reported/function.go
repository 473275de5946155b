package reported

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// IsFunction reports whether Expand binds the function with this lower-case name.
func IsFunction(name string) bool {
	return name == "certainly_above" || name == "certainly_below" || name == "as_reported" || name == "limits_as" ||
		name == sqlparse.MissingTest || name == sqlparse.ResultText
}

// Marker is Companion, or a variant of it.
type Marker func(value expr.Expr, role schema.Role) expr.Expr

// Finder applies a marker in the query to which a value belongs.
type Finder func(Marker, expr.Expr, schema.Role) expr.Expr

// Expand binds a function of whole values.
func Expand(name string, args []expr.Expr, find Finder) (expr.Expr, error) {
	if name == "limits_as" {
		return limitsAs(args, find)
	}

	const sign, word = schema.ComparatorRole, schema.TextRole
	var b builder
	var out expr.Expr
	switch compares := strings.HasPrefix(name, "certainly"); {
	case compares && len(args) != 2:
		return nil, errArguments(name, "column, number")
	case compares:
		direction := ">"
		if name == "certainly_below" {
			direction = "<"
		}
		value := b.signed(args[0], find(Companion, args[0], sign))
		bound := signed{args[1], find(signOfBound, args[1], sign)}
		if value.number.Type().IsNumeric() && (IsLimit(args[1]) || !isConstant(args[1])) {
			bound = b.signed(args[1], bound.sign)
		}
		out = b.certainly(direction, value, newSigned(bound.number, bound.sign))
	case len(args) != 1:
		return nil, errArguments(name, "column")
	case name == sqlparse.MissingTest:
		out = b.isMissing(args[0], find(anyCompanion, args[0], word))
	case name == sqlparse.ResultText:
		out = b.joinParts(args[0], find(anyCompanion, args[0], sign), find(anyCompanion, args[0], word))
	default:
		out = b.asReported(args[0], find(Companion, args[0], sign), find(Companion, args[0], word))
	}
	if e := errs.As(b.err); e != nil {
		e.Cause = nil // its argument index refers to the expansion
	}
	return whole(out), b.err
}

// signOfBound does not fail for a computed bound, such as a mean.
func signOfBound(value expr.Expr, role schema.Role) expr.Expr {
	return newMarker(value, role, lostSign())
}

// signed splits a text, which is the type of a column of nothing but limits.
func (b *builder) signed(value, sign expr.Expr) signed {
	if !value.Type().IsText() {
		return signed{value, sign}
	}
	split := Target{Type: schema.TypeDouble, Comparator: true, Text: true}
	number := b.check(expr.NewCast(b.splitNumber(value, split), split.Type, true))
	return signed{number, b.splitCompanion(value, split, schema.ComparatorRole, nullText())}
}

func errArguments(name, parameters string) error {
	name = strings.ToUpper(name)
	return errs.New(errs.Meaning, "bad-arguments", "wrong number of arguments for %s", name).
		WithHint("write %s(%s)", name, parameters)
}

// asReported omits the zeros that pad a DECIMAL. They come from the column's scale, which a later file can raise.
func (b *builder) asReported(value, sign, text expr.Expr) expr.Expr {
	number := b.check(expr.NewCast(value, schema.TypeVarchar, false))
	if t := value.Type(); t.Kind == schema.Decimal && t.Scale > 0 {
		number = b.call("rtrim", b.call("rtrim", number, literal.Text("0")), literal.Text("."))
	}
	return b.joinParts(number, sign, text)
}

func (b *builder) joinParts(number, sign, text expr.Expr) expr.Expr {
	return b.call("coalesce", b.call("concat", b.call("coalesce", sign, literal.Text("")), number), text)
}
