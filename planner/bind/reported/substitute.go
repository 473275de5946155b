package reported

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// limitsAs binds LIMITS_AS, which substitutes a number for each limit.
func limitsAs(args []expr.Expr, find Finder) (expr.Expr, error) {
	const parameters = "column, 'limit' | 'half' | 'zero'"
	if len(args) != 2 {
		return nil, errArguments("limits_as", parameters)
	}
	if t := args[0].Type(); t.IsTemporal() {
		return nil, errs.New(errs.Meaning, "bad-arguments", "LIMITS_AS takes a number, not %s", t).
			WithHint("write LIMITS_AS(%s)", parameters)
	}

	var method string
	if l, ok := args[1].(*expr.Literal); ok && l.Value.Type.IsText() {
		method = strings.ToLower(l.Value.S)
	}
	var factor schema.Value
	switch method {
	case "limit":
	case "half":
		factor = schema.IntValue(schema.DecimalType(2, 1), 5)
	case "zero":
		factor = schema.IntValue(schema.TypeInt64, 0)
	default:
		return nil, errs.New(errs.Meaning, "bad-arguments",
			"the second argument of LIMITS_AS must be the constant 'limit', 'half' or 'zero'").
			WithHint("a result of <5 counts as 5 with 'limit', as 2.5 with 'half', and as 0 with 'zero'")
	}

	var b builder
	value := b.signed(args[0], find(Companion, args[0], schema.ComparatorRole))
	if method == "limit" { // an outer query's value must be plain before decorrelation groups by it
		return find(func(number expr.Expr, _ schema.Role) expr.Expr { return plain(number) }, value.number, ""), b.err
	}

	one := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)}
	if method == "half" {
		one.Value = schema.IntValue(factor.Type, 10) // 1.0, which keeps the product narrow
	}
	below := b.check(expr.NewIn(value.sign, []expr.Expr{literal.Text("<"), literal.Text("<=")}, false))
	return plain(b.call("*", value.number, whole(b.call("if", below, &expr.Literal{Value: factor}, one)))), b.err
}

// carryNumber is carry for the operand of a numberMarker. Only a probe follows anything through it: the words that may
// hide a number.
func (t *tracer) carryNumber(operand expr.Expr, in *inputs) expr.Expr {
	if t.role != schema.TextRole || !t.marksLost {
		return nil
	}
	word := t.carry(operand, in, nil)
	if word == nil {
		return nil
	}
	return whole(t.call("if", hasDigit(word), lostWordWithDigit(), nullText()))
}
