package server

import (
	"cmp"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
)

// parseDialects returns the dialect that a request has chosen, and that of its program or user. Both may be empty.
func parseDialects(r *http.Request, q *urlParams) (chosen, usual sqlparse.Dialect, err error) {
	if chosen, err = sqlparse.ParseDialect(q.text("dialect")); err != nil {
		return "", "", err
	}
	usual, err = sqlparse.ParseDialect(r.Header.Get(api.DialectHeader))
	rights := callerOf(r).Rights
	return chosen, cmp.Or(usual, planner.DialectOfUser(rights.Policy(), rights.Principal())), err
}

// fixDialect returns the SQL of an endpoint or schedule with its dialect in it, so that it means the same for every
// caller. named is the member of the body. old is the SQL that it replaces, if any, whose dialect outlasts an edit.
func fixDialect(r *http.Request, text, named, old string) (string, error) {
	chosen, usual, err := parseDialects(r, paramsOf(r))
	member, badMember := sqlparse.ParseDialect(named)
	if err = cmp.Or(err, badMember); err != nil || text == "" {
		return text, err
	}

	if chosen = cmp.Or(member, chosen); chosen != "" {
		return sqlparse.WithDialect(sqlparse.WithoutDialect(text), chosen), nil
	}
	if old != "" && r.Header.Get(api.DialectHeader) == "" {
		return sqlparse.WithDialect(text, sqlparse.DialectOf(old)), nil
	}
	return sqlparse.WithDialect(text, cmp.Or(planner.SessionDialect(stateOf(r).session), usual)), nil
}
