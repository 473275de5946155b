package function

import (
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// withZoneOfInstant makes CONVERT_TZ(instant, 'UTC', zone) the local time of that instant in every session. The
// function reads its argument on the session's clock, so that zone takes the place of UTC, or it would convert twice.
func (b *Binder) withZoneOfInstant(e *sqlparse.Call, args []expr.Expr) []expr.Expr {
	inUTC := b.env == nil || b.env.Zone == nil || b.env.Zone == time.UTC
	if inUTC || b.AsMySQL || len(args) != 3 || !namesUTC(args[1]) || !isInstant(e.Args[0], args[0]) {
		return args
	}
	return []expr.Expr{args[0], &expr.Literal{Value: schema.TextValue(b.env.Zone.String())}, args[2]}
}

func namesUTC(zone expr.Expr) bool {
	name, ok := constantText(zone)
	return ok && slices.Contains([]string{"utc", "etc/utc", "gmt", "+00:00", "+0:00"}, strings.ToLower(name))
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
