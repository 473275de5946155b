package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// WarnIf takes a value, a condition and one of the codes below. It returns the value, and warns if the condition is
// true in any row.
const WarnIf = "warn if"

// The codes of WarnIf.
const (
	CodeShownAsZero = "shown-as-zero"
	CodeNotPositive = "not-positive"
	CodeMayCut      = "may-cut"
	CodeMayRound    = "may-round" // followed by a space and a sentence that names the column
)

func conditionalWarning(code string, value Expr) (Warning, bool) {
	name := abbreviate(Format(value))
	code, message, _ := strings.Cut(code, " ")
	switch code {
	case CodeMayCut:
		return Warning{
			Code: code, Message: "CAST AS CHAR(n) cuts digits off a number in " + name,
			Hint: "CHAR without a length keeps all digits; write LEFT(x, n) if the first ones are meant",
		}, true
	case CodeMayRound:
		return Warning{
			Code: code, Message: message,
			Hint: "write ROUND(x, n) or a CAST if that is intended, or give the column a type with more digits",
		}, true
	case CodeShownAsZero:
		return Warning{
			Code: code, Message: "a value of " + name + " is shown as 0, but is not 0",
			Hint: "write ROUND(a / b, 10), multiply before dividing, or SET div_precision_increment = 10",
		}, true
	case CodeNotPositive:
		return Warning{
			Code:    code,
			Message: "a geometric mean leaves out a value that is 0 or negative, for which " + name + " is NULL",
			Hint:    "replace such values, or write FILTER (WHERE x > 0) if that is intended",
		}, true
	}
	return Warning{}, false
}

func warnFunctions() []*function {
	return []*function{{
		Function: Function{
			WarnIf, "control", []string{"WARN IF(x, condition, code)"}, "x, with a warning.", NullCustom, Immutable,
		},
		min: 3, max: 3, bind: bindWarnIf, row: newWarnIf,
	}}
}

func bindWarnIf(f *function, args []Expr) (Expr, error) {
	code, _ := literalText(args[2])
	if _, ok := conditionalWarning(code, args[0]); !ok || args[0].Type().Kind == schema.Null {
		return nil, typeMismatch(args[2], "the code of a warning")
	}
	return signature(DisplayType(args[0].Type()), ".b.")(f, args)
}

func newWarnIf(c *Call, env *Env) (rowFunc, error) {
	code, err := literalText(c.Operands[2])
	w, _ := conditionalWarning(code, c.Operands[0])
	warn := env.warner(w)
	return func(r *row) error {
		if !r.null(1) && r.i64(1) != 0 {
			warn()
		}
		r.copy(0)
		return nil
	}, err
}
