package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// nullOnlyByOperand lists the functions of texts that are NULL exactly if an operand is.
var nullOnlyByOperand = []string{
	"concat", "lower", "upper", "trim", "ltrim", "rtrim", "left", "right", "substring", "replace", "least", "greatest",
}

// testOperandsForNull turns CONCAT(a, UPPER(b)) IS NULL into a IS NULL OR b IS NULL, which builds no text and can
// prune. It also handles IS NOT NULL and arithmetic that cannot overflow, and returns nil for anything else.
func testOperandsForNull(e Expr) Expr {
	test, ok := e.(*Call)
	if !ok || test.Name != "is null" && test.Name != "is not null" || !isNullOnlyByOperand(test.Operands[0]) {
		return nil
	}
	sources := nullSources(nil, test.Operands[0])
	if len(sources) == 0 || slices.ContainsFunc(sources, func(s Expr) bool { return !Infallible(s) }) {
		return nil // AND and OR would skip rows that fail
	}

	tests := mapped(sources, func(s Expr) Expr { return &Call{Name: test.Name, Operands: []Expr{s}, Typ: test.Typ} })
	switch {
	case len(tests) == 1:
		return tests[0]
	case test.Name == "is null":
		return &Logic{Op: Or, Operands: tests}
	}
	return &Logic{Op: And, Operands: tests}
}

func isNullOnlyByOperand(e Expr) bool {
	switch x := e.(type) {
	case *Call:
		if slices.Contains([]string{"+", "-", "*", "abs"}, x.Name) {
			return x.Typ.IsExact() && isInfallibleNode(x)
		}
		return x.Typ == schema.TypeVarchar && slices.Contains(nullOnlyByOperand, x.Name)
	case *Cast:
		return x.To == schema.TypeVarchar && x.Operand.Type().IsExact() || widens(x.Operand.Type(), x.To)
	}
	return false
}

// nullSources appends the parts of e that make it NULL.
func nullSources(dst []Expr, e Expr) []Expr {
	if v, constant := isLiteral(e); constant && !v.Null {
		return dst
	}
	if !isNullOnlyByOperand(e) {
		return append(dst, e)
	}
	for _, operand := range e.Args() {
		dst = nullSources(dst, operand)
	}
	return dst
}
