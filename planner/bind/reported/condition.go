package reported

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// predicate returns a call of a BOOLEAN function whose operands already have the right types.
func predicate(name string, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: name, Operands: operands, Typ: schema.TypeBoolean}
}

func not(e expr.Expr) expr.Expr { return &expr.Logic{Op: expr.Not, Operands: []expr.Expr{e}} }

// textIn tests a text against some others, which are in order.
func textIn(e expr.Expr, texts ...string) *expr.In {
	test := &expr.In{Operand: e}
	for _, text := range texts {
		test.List = append(test.List, schema.TextValue(text))
	}
	return test
}

// anyOf returns one flat OR of the terms that are not nil, or nil. It has a term that is given twice only once.
func anyOf(terms []expr.Expr) expr.Expr {
	var flat []expr.Expr
	seen := map[expr.Expr]bool{nil: true}
	for _, term := range terms {
		operands := []expr.Expr{term}
		if or, ok := term.(*expr.Logic); ok && or.Op == expr.Or {
			operands = or.Operands
		}
		for _, e := range operands {
			if !seen[e] {
				flat, seen[e] = append(flat, e), true
			}
		}
	}

	switch len(flat) {
	case 0:
		return nil
	case 1:
		return flat[0]
	}
	return &expr.Logic{Op: expr.Or, Operands: flat}
}
