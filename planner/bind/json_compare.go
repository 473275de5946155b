package bind

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// unquoteJSON lets a JSON string equal its text, as in MySQL: doc->'$.test' = 'K'.
func (st *statement) unquoteJSON(operands []expr.Expr) []expr.Expr {
	isJSON := func(e expr.Expr) bool { return e.Type().Kind == schema.JSON }
	if !slices.ContainsFunc(operands, isJSON) || !slices.ContainsFunc(operands, isPlainText) {
		return operands
	}

	out := slices.Clone(operands)
	for i, e := range operands {
		if isJSON(e) || isDocument(e) {
			if text, err := expr.NewCall("json_unquote", e); err == nil { // any text fits
				out[i] = st.withCollation(st.fold(text), collation{name: byBytes})
			}
		}
	}
	return out
}

func isPlainText(e expr.Expr) bool { return e.Type().Kind == schema.Varchar && !isDocument(e) }

// isDocument reports whether e is a constant that is evidently written as JSON, such as '"K"'.
func isDocument(e expr.Expr) bool {
	l, ok := e.(*expr.Literal)
	return ok && strings.ContainsAny(l.Value.S, `"[{`) && json.Valid([]byte(l.Value.S))
}
