package planner

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// prepare validates a statement and stores it in the session.
func (s *execution) prepare(n *sqlparse.Prepare) (*Result, error) {
	text := n.Text
	if n.Variable != nil {
		var err error
		if text, err = s.textOf(n.Variable); err != nil {
			return nil, err
		}
	}

	p := s.prepared(text)
	err := s.validatePrepared(p)
	if _, needs, _ := parsePrepared(p); needs.InDashComment(err) {
		p.Text = needs.SpaceComments(p.Text)
		s.warnings = []Warning{{Code: "ambiguous-comment", Message: "-- without a space is read as a comment"}}
		err = s.validatePrepared(p)
	}
	if err != nil {
		return nil, s.locatePrepareError(err, n)
	}

	next := s.session.Clone()
	next.Prepared[strings.ToLower(n.Name.Name)] = p
	next.SetPreparedIn(n.Name.Name, s.req.CurrentDatabase())
	return s.saveSession(next)
}

// textOf is the statement that a user variable holds.
func (s *execution) textOf(v *sqlparse.Variable) (string, error) {
	val, ok := s.session.Variables[strings.ToLower(v.Name)]
	if ok && val.Type.IsText() && val.S != "" {
		return val.S, nil
	}
	if ok {
		return "", s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is a %s and holds no statement",
			v.Name, val.Type)
	}
	e := s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is not set", v.Name)
	return "", withSuggestions(e, v.Name, slices.Collect(maps.Keys(s.session.Variables)))
}

// locatePrepareError maps an error in an inline statement to its position in the PREPARE text.
func (s *execution) locatePrepareError(err error, n *sqlparse.Prepare) error {
	e := errs.As(err)
	if e == nil || n.From == 0 {
		return inPreparedStatement(err, n.Name.Name)
	}
	if e.SQL != nil {
		directive := len(s.prepared(n.Text).Text) - len(n.Text)
		offset := max(e.SQL.Offset-directive, 0) + n.From
		e.SQL = sqlparse.Locate(s.req.SQL, sqlparse.Pos{Offset: offset, Length: e.SQL.Length})
	}
	return err
}

// validatePrepared binds a statement with NULL for any missing value. If values were missing, only errors about names
// and access count.
func (s *execution) validatePrepared(p sessions.Prepared) error {
	_, missing, err := s.bindPrepared(p)
	if missing && !isValueIndependent(err) {
		return nil // it may be valid with real values
	}
	return err
}

func isValueIndependent(err error) bool {
	e := errs.As(err)
	return e == nil || slices.Contains([]string{
		"unknown-table", "unknown-column", "ambiguous-column", "unknown-function", "access-denied", "system-table",
		"unknown-database", "misplaced-list", "caret-is-xor", "quoted-column",
	}, e.Code)
}

// bindPrepared binds a statement without running it, and reports whether a value was missing.
func (s *execution) bindPrepared(p sessions.Prepared) (stmt sqlparse.Statement, missing bool, err error) {
	stmt, _, err = parsePrepared(p)
	if err != nil {
		return nil, false, err
	}
	if sqlparse.HasPassword(stmt) {
		return nil, false, errs.New(errs.Meaning, "prepared-password",
			"a password cannot be kept in the session").
			WithHint("write ? in its place")
	}

	req := *s.req
	req.SQL, req.AnsiQuotes = p.Text, p.AnsiQuotes
	req.DryRun = true
	req.ReadOnly = false
	req.Key = ""

	probe := *s
	probe.req = &req
	probe.missing = &missing
	probe.warnings, probe.mistakes = nil, nil
	if err := sqlparse.ResolveTargets(stmt, probe.resolveTarget); err != nil {
		return nil, false, err
	}
	switch n := stmt.(type) {
	case sqlparse.Query:
		if q, ok := n.(*sqlparse.Select); ok && len(q.Into) > 0 {
			plain := *q
			plain.Into, n = nil, &plain
		}
		n, _ = withoutSleep(n)
		b := probe.newBinder()
		if _, err = b.Bind(n); err == nil {
			err = probe.refuseMistakes(b.Warnings...)
		}
	case *sqlparse.Explain:
		_, err = probe.newBinder().Bind(n.Query)
	case *sqlparse.Insert, *sqlparse.Delete, *sqlparse.Update:
		var res *Result
		if res, err = probe.runTemporary(n); res == nil && err == nil {
			_, err = probe.dispatchWrite(n)
		}
	}
	return stmt, missing, err
}

// parsePrepared reads a prepared statement.
func parsePrepared(p sessions.Prepared) (sqlparse.Statement, sqlparse.Needs, error) {
	stmt, needs, err := sqlparse.ParseNeeds(p.Text, sqlparse.Options{AnsiQuotes: p.AnsiQuotes})
	if err != nil {
		return nil, needs, err
	}
	switch stmt.(type) {
	case *sqlparse.Prepare, *sqlparse.Execute, *sqlparse.Deallocate:
		err = sqlparse.Errorf(p.Text, sqlparse.Pos{Length: 1}, errs.Meaning, "nested-prepare", 1295,
			"PREPARE, EXECUTE and DEALLOCATE cannot be prepared themselves")
	}
	return stmt, needs, err
}

// resolveExecute returns the statement that EXECUTE refers to.
func (s *execution) resolveExecute(n *sqlparse.Execute) (sessions.Prepared, error) {
	switch x := n.Immediate.(type) {
	case *sqlparse.Literal:
		return s.prepared(x.Text), nil
	case *sqlparse.Variable:
		text, err := s.textOf(x)
		return s.prepared(text), err
	}
	return s.findPrepared(n.Name)
}

func (s *execution) findPrepared(n sqlparse.Name) (sessions.Prepared, error) {
	p, ok := s.session.Prepared[strings.ToLower(n.Name)]
	if ok {
		return p, nil
	}
	e := s.errorf(n.Pos, errs.NotFound, "unknown-statement", 1243, "there is no prepared statement %q in this session",
		n.Name)
	if len(s.session.Prepared) == 0 {
		e.WithHint("the client keeps the session: it must send back the token from the response to PREPARE")
	}
	return p, withSuggestions(e, n.Name, slices.Collect(maps.Keys(s.session.Prepared)))
}

// executeParams merges the request's parameters with the values after USING.
func (s *execution) executeParams(n *sqlparse.Execute, wanted int) (map[string]any, error) {
	out := maps.Clone(s.req.Params)
	if out == nil {
		out = map[string]any{}
	}
	if _, own := out["1"]; len(s.using) != wanted && (len(s.using) > 0 || !own) {
		return nil, s.errorf(sqlparse.Pos{Length: len("EXECUTE")}, errs.Meaning, "parameter-count", 1210,
			"wrong number of values for the prepared statement: expected %d, got %d", wanted, len(s.using)).
			WithHint("write EXECUTE name USING with a value for each ?")
	}

	for i, v := range s.using {
		out[strconv.Itoa(i+1)] = v
	}
	return out, nil
}

func (s *execution) deallocate(n *sqlparse.Deallocate) (*Result, error) {
	if _, err := s.findPrepared(n.Name); err != nil {
		return nil, err
	}
	next := s.session.Clone()
	delete(next.Prepared, strings.ToLower(n.Name.Name))
	next.SetPreparedIn(n.Name.Name, "")
	return s.saveSession(next)
}
