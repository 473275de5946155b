package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// withZoneOfInstant makes CONVERT_TZ(instant, 'UTC', zone) the local time of that instant in every session. The
// function reads its argument on the session's clock, so that zone takes the place of UTC, or it would convert twice.
func (b *Binder) withZoneOfInstant(e *sqlparse.Call, args []expr.Expr) []expr.Expr {
	if !b.correctsUTC() || len(args) != 3 || !namesUTC(args[1]) || !isInstant(e.Args[0], args[0]) {
		return args
	}
	return []expr.Expr{args[0], &expr.Literal{Value: schema.TextValue(b.env.Zone.String())}, args[2]}
}

// WithBoundsAsInstants is the counterpart for taken >= CONVERT_TZ(day, zone, 'UTC'), where the clock of UTC stands for
// an instant. It returns the comparison with the session's zone in the place of UTC, or nil if e is not of that kind.
func (b *Binder) WithBoundsAsInstants(e *sqlparse.Call, args []expr.Expr) (out *sqlparse.Call) {
	compares := []string{"=", "<>", "<=>", "<", "<=", ">", ">=", "between"}
	if !b.correctsUTC() || !e.Operator || !slices.Contains(compares, e.Name) {
		return nil
	}

	hasInstant := false
	for i, written := range e.Args {
		hasInstant = hasInstant || isInstant(written, args[i])
		call, ok := written.(*sqlparse.Call)
		if !ok || call.Name != "convert_tz" || len(call.Args) != 3 {
			continue
		}
		if to, ok := call.Args[2].(*sqlparse.Literal); ok && isUTC(to.Text) {
			if out == nil {
				out = new(*e)
				out.Args = slices.Clone(e.Args)
			}
			own, bound := *to, *call
			own.Text, bound.Args = b.env.Zone.String(), []sqlparse.Expr{call.Args[0], call.Args[1], &own}
			out.Args[i] = &bound
		}
	}
	if !hasInstant {
		return nil
	}
	return out
}

func (b *Binder) correctsUTC() bool {
	return !b.AsMySQL && b.env != nil && b.env.Zone != nil && !isUTC(b.env.Zone.String())
}

func namesUTC(zone expr.Expr) bool {
	name, ok := constantText(zone)
	return ok && isUTC(name)
}

func isUTC(zone string) bool {
	return slices.Contains([]string{"utc", "etc/utc", "gmt", "+00:00", "+0:00"}, strings.ToLower(zone))
}

// isInstant reports whether a TIMESTAMP is the same instant in every session, as a column or NOW() is. One that is made
// from a text, a date, UTC_TIMESTAMP() or another conversion has the same clock reading in every session instead.
func isInstant(written sqlparse.Expr, bound expr.Expr) bool {
	if bound.Type().Kind != schema.Timestamp {
		return false
	}
	switch x := bound.(type) {
	case *expr.Literal:
		return isFoldedInstant(written)
	case *expr.Cast:
		return isInstant(written, x.Operand)
	case *expr.Call:
		hasInstant := slices.ContainsFunc(x.Operands, func(e expr.Expr) bool { return isInstant(written, e) })
		return x.Name != "convert_tz" && (hasInstant || returnsInstant(x.Name))
	}
	return true
}

// isFoldedInstant is isInstant for a constant, of whose origin folding has left only the syntax.
func isFoldedInstant(written sqlparse.Expr) bool {
	var hasInstant, converts bool
	sqlparse.Inspect(written, func(node any) bool {
		if call, ok := node.(*sqlparse.Call); ok {
			hasInstant = hasInstant || returnsInstant(call.Name)
			converts = converts || call.Name == "convert_tz" || call.Name == "at time zone"
		}
		return true
	})
	return hasInstant && !converts
}

func returnsInstant(function string) bool {
	switch function {
	case "now", "current_timestamp", "localtime", "localtimestamp", "sysdate", "getdate", "current_datetime",
		"from_unixtime":
		return true
	}
	return false
}
