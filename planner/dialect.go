package planner

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// The variable has the name of the parameter, and another like those of Assay's other variables.
const (
	dialectVariable = "dialect"
	dialectSynonym  = "assay_dialect"
)

// SessionDialect returns the dialect that a session has chosen, or "". s may be nil.
func SessionDialect(s *sessions.State) sqlparse.Dialect {
	if s == nil {
		return ""
	}
	return sqlparse.Dialect(s.Settings[dialectVariable].S)
}

// UserDialect returns the dialect in a user's attribute, or "". It is a Request.DefaultDialect for what that user has
// written, never for a stored or generated statement.
func (e *Engine) UserDialect(p access.Principal) sqlparse.Dialect {
	return DialectOfUser(e.policies.Policy(e.catalog.Snapshot()), p)
}

// DialectOfUser is UserDialect under a policy.
func DialectOfUser(policy *access.Policy, p access.Principal) sqlparse.Dialect {
	user, ok := policy.UserByID(p.UserID)
	if !ok {
		return ""
	}
	d, _ := sqlparse.ParseDialect(strings.Join(user.Attributes[access.DialectAttribute], ",")) // any other is no choice
	return d
}

func (s *variableSetter) dialect(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	d, err := sqlparse.ParseDialect(v.S)
	if err != nil || v.Null || !v.Type.IsText() {
		return v, s.wrongValue(x, v, "use 'mysql', 'athena' or DEFAULT")
	}
	return schema.TextValue(string(d)), nil
}

// addDialectSettings shows the dialect in the variables. Some drivers read sql_mode to learn how to escape a value.
func addDialectSettings(settings map[string]schema.Value, d sqlparse.Dialect) {
	name := schema.TextValue(string(cmp.Or(d, sqlparse.MySQL)))
	settings[dialectVariable], settings[dialectSynonym] = name, name
	if d == sqlparse.Athena {
		mode := cmp.Or(settings["sql_mode"], system.Variables()["sql_mode"]).S
		settings["sql_mode"] = schema.TextValue(strings.TrimPrefix(mode+",NO_BACKSLASH_ESCAPES", ","))
	}
}

// prepared returns a statement that keeps its meaning whatever the session sets later.
func (s *execution) prepared(text string) sessions.Prepared {
	return sessions.Prepared{Text: sqlparse.WithDialect(text, s.req.Dialect), AnsiQuotes: s.req.AnsiQuotes}
}
