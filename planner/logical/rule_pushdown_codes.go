package logical

import (
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// narrowToCodes takes a condition on the columns of n. If it chooses standard codes, as code_std = 'glucose' does, the
// result reads only the local tests that may have them, which prunes, and carries only their part of the mapping.
func narrowToCodes(n *Project, cond expr.Expr, env *expr.Env) *Project {
	column, codes := chosenTexts(cond)
	if column == nil {
		return n
	}
	name, keys, whole := expr.AsMapped(n.Exprs[column.Index])
	if name != expr.MappedCode && name != expr.MappedBestCode && name != expr.MappedLikelyCode {
		return n
	}

	tests, part := whole.Narrow(codes)
	chosen := &expr.In{Operand: keys[0]}
	for _, test := range tests {
		chosen.List = append(chosen.List, schema.TextValue(test))
	}
	out := &Project{Input: push(n.Input, chosen, env), Names: n.Names}
	for _, e := range n.Exprs {
		out.Exprs = append(out.Exprs, expr.Rewrite(e, func(x expr.Expr) expr.Expr {
			if name, others, m := expr.AsMapped(x); m == whole && expr.Equal(others[0], keys[0]) {
				return expr.NewMapped(name, others, part)
			}
			return x
		}))
	}
	return out
}

// chosenTexts returns a column and constants of which it must equal one, or nil.
func chosenTexts(cond expr.Expr) (column *expr.Column, texts []string) {
	switch x := cond.(type) {
	case *expr.In:
		if column, _ = x.Operand.(*expr.Column); x.Negate || len(x.List) == 0 || !x.Operand.Type().IsText() {
			return nil, nil
		}
		for _, v := range x.List {
			texts = append(texts, v.S)
		}
	case *expr.Call:
		for i, operand := range x.Operands {
			if constant, ok := operand.(*expr.Literal); ok && x.Name == "=" {
				column, _ = x.Operands[1-i].(*expr.Column)
				return column, []string{constant.Value.S}
			}
		}
	case *expr.Logic:
		for _, operand := range x.Operands {
			c, more := chosenTexts(operand)
			if x.Op != expr.Or || c == nil || column != nil && c.Index != column.Index {
				return nil, nil
			}
			column, texts = c, append(texts, more...)
		}
	}
	return column, texts
}
