package planner

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

// disableVariable lists the optimizations that a session has switched off.
const disableVariable = "assay_disable"

// Optimizations returns the names that assay_disable accepts, sorted.
func Optimizations() []string {
	names := slices.Concat(ways.Switches(Debug{}), ways.Switches(operator.Debug{}), ways.Switches(scan.Options{}))
	slices.Sort(names)
	return slices.Compact(names)
}

// debug returns the planner's switches for the statement.
func (s *execution) debug() Debug { return ways.Disable(s.req.Debug, s.settings()[disableVariable].S) }

// optimizationList checks assay_disable, and returns it sorted and in lower case.
func (s *variableSetter) optimizationList(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	known := Optimizations()
	hint := "use a comma-separated list of " + strings.Join(known, ", ")
	if !v.Type.IsText() || v.Null {
		return v, s.wrongValue(x, v, hint)
	}

	names := strings.FieldsFunc(strings.ToLower(v.S), func(r rune) bool { return r == ',' || r == ' ' })
	for _, name := range names {
		if !slices.Contains(known, name) {
			return v, withSuggestions(s.wrongValue(x, schema.TextValue(name), hint), name, known)
		}
	}
	slices.Sort(names)
	return schema.TextValue(strings.Join(slices.Compact(names), ",")), nil
}
