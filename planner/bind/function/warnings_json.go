package function

import (
	"encoding/json"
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
			"write CAST(doc->>'$.key' AS DOUBLE) for numbers")
	case "=", "<>", "!=", "<=>":
		if slices.ContainsFunc(args, isPlainText) {
			b.report.WarnOnce(p, "compared-as-text",
				"JSON is compared by its text, which includes the quotes of a string; "+
					"write doc->>'$.key' for the string without them")
		}
	}
}

func isJSON(e expr.Expr) bool { return e.Type().Kind == schema.JSON }

// isPlainText reports whether e is text that is not known to be written as JSON.
func isPlainText(e expr.Expr) bool {
	l, constant := e.(*expr.Literal)
	return e.Type().Kind == schema.Varchar && (!constant || !json.Valid([]byte(l.Value.S)))
}
