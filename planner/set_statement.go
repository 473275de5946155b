package planner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// settings returns the session's system variables with the statement's overrides.
func (s *execution) settings() map[string]schema.Value {
	return cmp.Or(s.overridden, s.session).Settings
}

// applyOverrides sets variables for this statement only. It refuses those that act outside the planning and running of
// a statement, such as time_zone, in which the caller formats the result.
func (s *execution) applyOverrides() error {
	if len(s.needs.Overrides) == 0 {
		return nil
	}
	allowed := []string{
		"max_statement_time", "max_execution_time", "sql_select_limit", "div_precision_increment", disableVariable,
		bind.CollationSetting, completeOnlyVariable, store.RevealVariable, protection.MixUpVariable, acceptVariable,
	}
	setter := variableSetter{sql: s.req.SQL, onWarning: s.addWarning}
	s.overridden = cmp.Or(s.overridden, s.session).Clone()

	for _, o := range s.needs.Overrides {
		if setter.checkFor(o.Name) != nil && !slices.Contains(allowed, o.Name) {
			return s.errorf(o.Pos, errs.Meaning, "unsupported-syntax", 1235, "SET STATEMENT cannot set %s", o.Name).
				WithHint("it sets %s; use SET for the others", strings.Join(allowed, ", "))
		}

		v := schema.TextValue(o.Value)
		if n, err := strconv.ParseInt(o.Value, 10, 64); err == nil {
			v = intValue(n)
		}
		x := sqlparse.Setting{Pos: o.Pos, Name: o.Name, Value: &sqlparse.Literal{Pos: o.Pos}}
		if err := setter.assign(s.overridden, x, v); err != nil {
			return err
		}
	}
	return nil
}
