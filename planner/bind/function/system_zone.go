package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// withSystemZone puts the platform's zone in place of SYSTEM in the arguments of CONVERT_TZ.
func (b *Binder) withSystemZone(args []expr.Expr) []expr.Expr {
	args = slices.Clone(args)
	for i := 1; i < len(args) && b.SystemZone != ""; i++ {
		if zone, ok := args[i].(*expr.Literal); ok && strings.EqualFold(zone.Value.S, "system") {
			args[i] = &expr.Literal{Value: schema.TextValue(b.SystemZone)}
		}
	}
	return args
}
