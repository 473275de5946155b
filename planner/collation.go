package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// The default collation has a variable of its own. Drivers send SET NAMES ... COLLATE and collation_connection without
// being asked, which must not make mg equal Mg; in MySQL they do not change how columns compare either.

func (s *variableSetter) collation(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	name := strings.ToLower(v.S)
	if v.Null || !v.Type.IsText() {
		return v, s.wrongValue(x, v, "use a collation such as utf8mb4_0900_ai_ci or utf8mb4_bin, or DEFAULT")
	}
	if _, err := expr.IgnoresCase(name); err != nil && name != "" {
		return v, err
	}
	return schema.TextValue(name), nil
}

// defaultCollation returns the session's choice, or else the user's. A stored statement, such as that of an endpoint or
// a schedule, has no user's: it means the same for everybody.
func (s *execution) defaultCollation() string {
	if chosen := s.settings()[bind.CollationSetting].S; chosen != "" {
		return chosen
	}

	rights := s.guard.Rights()
	user, ok := rights.Policy().UserByID(rights.Principal().UserID)
	if !ok || rights.Principal().Delegate || s.req.Endpoint != "" {
		return ""
	}
	return strings.ToLower(strings.Join(user.Attributes[access.CollationAttribute], ""))
}

// caselessDefault returns the default collation, or "" if it compares bytes.
func (s *execution) caselessDefault() string {
	name := s.defaultCollation()
	if ignores, _ := expr.IgnoresCase(name); !ignores {
		return ""
	}
	return name
}

// warnOfSessionCollation tells the author of a view or function that it will not compare text as the session does.
func (s *execution) warnOfSessionCollation() {
	if name := s.caselessDefault(); name != "" {
		s.addWarning(Warning{
			Code:    "collation-not-stored",
			Message: "a stored definition compares bytes; write COLLATE " + name + " where it should ignore case",
		})
	}
}
