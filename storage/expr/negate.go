package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Negated returns NOT e without a NOT on top, or nil if e has no such form. A filter can then narrow its selection
// operand by operand, where a NOT needs the value of every row.
func Negated(e Expr) Expr {
	switch x := e.(type) {
	case *Logic:
		if x.Op == Not {
			return x.Operands[0]
		}
		dual := &Logic{Op: And + Or - x.Op}
		for _, operand := range x.Operands {
			dual.Operands = append(dual.Operands, &Logic{Op: Not, Operands: []Expr{operand}})
		}
		return dual
	case *In:
		return &In{Operand: x.Operand, List: x.List, HasNull: x.HasNull, Negate: !x.Negate}
	case *Call:
		if name := negatedName(x.Name); name != "" {
			return &Call{Name: name, Operands: x.Operands, Typ: schema.TypeBoolean}
		}
	}
	return nil
}

func negatedName(name string) string {
	if op, ok := comparison(name); ok {
		return comparisonNames[op.Negate()]
	}
	if tested, ok := strings.CutPrefix(name, "is not "); ok {
		return "is " + tested
	}
	if name == "is null" || name == "is true" || name == "is false" {
		return strings.Replace(name, "is ", "is not ", 1)
	}
	return ""
}
