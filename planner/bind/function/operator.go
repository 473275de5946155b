package function

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// bindConcat binds ||. MySQL reads it as OR, so it is accepted only where OR makes no sense: at least one operand is
// text and none is boolean.
func (b *Binder) bindConcat(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	text := false
	for i, a := range args {
		k := a.Type().Kind
		if k == schema.Boolean {
			return nil, b.report.Errorf(e.Args[i].Position(), errs.Meaning, "ambiguous-operator", 1235,
				"|| concatenates strings, but %s is a boolean", expr.Format(a)).WithHint("write OR")
		}
		text = text || a.Type().IsText() || k == schema.Null
	}

	if !text {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "ambiguous-operator", 1235,
			"|| concatenates strings, but no operand is a string").
			WithHint("write CONCAT(a, b), or OR for a logical or")
	}
	return expr.NewCall("concat", args...)
}

// bindAtTimeZone binds x AT TIME ZONE z, the wall-clock time in z at instant x. It converts from the query's zone, in
// which a TIMESTAMP is displayed.
func (b *Binder) bindAtTimeZone(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	from := "UTC"
	if b.env != nil && b.env.Zone != nil {
		from = b.env.Zone.String()
	}
	if l, ok := args[1].(*expr.Literal); ok && l.Value.Type.IsText() {
		to := l.Value.S
		if strings.EqualFold(to, "utc") || strings.EqualFold(to, "z") {
			to = "UTC"
		}
		if _, err := expr.Location(to); err != nil || to == "" {
			return nil, b.report.Errorf(e.Args[1].Position(), errs.Meaning, "bad-time-zone", 1298,
				"there is no time zone %q", to).WithHint("use an IANA name such as Europe/Vienna, or +01:00")
		}
		if to == from {
			return expr.NewCast(args[0], schema.TypeTimestamp, false)
		}
		args[1] = &expr.Literal{Value: schema.TextValue(to)}
	}
	return expr.NewCall("convert_tz", args[0], &expr.Literal{Value: schema.TextValue(from)}, args[1])
}

// exclusiveOr binds XOR as inequality of booleans, so it is NULL if either operand is.
func exclusiveOr(args []expr.Expr) (expr.Expr, error) {
	for i := range args {
		var err error
		if args[i], err = expr.ToPredicate(args[i]); err != nil {
			return nil, err
		}
	}
	return expr.NewCall("<>", args...)
}
