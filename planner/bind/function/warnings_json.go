package function

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// CheckJSONComparison warns when a function compares JSON by its text and MySQL, which compares values, would differ.
func (b *Binder) CheckJSONComparison(p sqlparse.Pos, name string, args []expr.Expr) {
	if !slices.ContainsFunc(args, isJSON) || slices.ContainsFunc(logical.ExprTypes(args), schema.Type.IsNumeric) {
		return
	}
	switch name {
	case "<", "<=", ">", ">=", "between", "min", "max":
		b.report.WarnOnce(p, "compared-as-text", "JSON is ordered by its text, so 9 is above 10; "+
			"write CAST(doc->>'$.key' AS DOUBLE) for numbers, doc->>'$.key' for texts")
	}
}

func isJSON(e expr.Expr) bool { return e.Type().Kind == schema.JSON }
