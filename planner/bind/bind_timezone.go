package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// timeZone binds x AT TIME ZONE z: what a clock there shows at x. A TIMESTAMP is shown by the clock of the query's zone.
func (b *Binder) timeZone(c clause, e *sqlparse.Call) (expr.Expr, error) {
	args, err := b.exprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	here := "UTC"
	if b.Env != nil && b.Env.Zone != nil {
		here = b.Env.Zone.String()
	}
	if l, ok := args[1].(*expr.Literal); ok && l.Value.Type.IsText() {
		there := l.Value.S
		if strings.EqualFold(there, "utc") || strings.EqualFold(there, "z") {
			there = "UTC"
		}
		if _, err := expr.Location(there); err != nil || there == "" {
			return nil, b.errorf(e.Args[1].Position(), errs.Meaning, "bad-time-zone", 1298, "there is no time zone %q", there).WithHint("use an IANA name such as Europe/Vienna, or +01:00")
		}
		if there == here {
			return expr.NewCast(args[0], schema.TypeTimestamp, false)
		}
		args[1] = &expr.Literal{Value: schema.TextValue(there)}
	}
	return expr.NewCall("convert_tz", args[0], &expr.Literal{Value: schema.TextValue(here)}, args[1])
}
