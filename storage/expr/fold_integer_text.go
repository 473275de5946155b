package expr

import (
	"strconv"

	"github.com/assaydb/assay/storage/schema"
)

// compareAsIntegers turns CAST(id AS CHAR) = '17' into id = 17, which formats no row and can prune. It also handles <>
// and IN. It returns nil unless every constant is spelled as the cast would: '017' equals no number's text.
func compareAsIntegers(e Expr) Expr {
	operand, texts := testedAgainst(e)
	text, ok := operand.(*Cast)
	if !ok || text.To != schema.TypeVarchar || !text.Operand.Type().IsInteger() || allConstant(text.Args()) {
		return nil
	}

	numbers := make([]Expr, len(texts))
	for i, v := range texts {
		n, err := strconv.ParseInt(v.S, 10, 64)
		if v.Null || err != nil || strconv.FormatInt(n, 10) != v.S {
			return nil
		}
		numbers[i] = &Literal{schema.IntValue(schema.TypeInt64, n)}
	}

	var out Expr
	var err error
	if c, isCall := e.(*Call); isCall {
		out, err = NewCall(c.Name, text.Operand, numbers[0])
	} else {
		out, err = NewIn(text.Operand, numbers, e.(*In).Negate)
	}
	if err != nil {
		return nil
	}
	return out
}

// testedAgainst returns the operand that e tests for equality with constants, and those. It is nil for any other e.
func testedAgainst(e Expr) (Expr, []schema.Value) {
	switch x := e.(type) {
	case *In:
		if !x.HasNull {
			return x.Operand, x.List
		}
	case *Call:
		if x.Name != "=" && x.Name != "<>" {
			break
		}
		for i, operand := range x.Operands {
			if v, ok := isLiteral(x.Operands[1-i]); ok {
				return operand, []schema.Value{v}
			}
		}
	}
	return nil, nil
}
