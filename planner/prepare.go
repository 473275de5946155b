package planner

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// withSuggestions adds likely corrections for a misspelled name to err.
func withSuggestions(err error, name string, names []string) error {
	return errs.As(err).Suggest(sqlparse.Nearest(name, names)...)
}

// prepare validates a statement and stores it in the session.
func (s *execution) prepare(n *sqlparse.Prepare) (*Result, error) {
	p := sessions.Prepared{Text: n.Text, AnsiQuotes: s.req.AnsiQuotes}
	if n.Variable != nil {
		var err error
		if p.Text, err = s.textOf(n.Variable); err != nil {
			return nil, err
		}
	}
	err := s.validatePrepared(p)
	if _, needs, _ := parsePrepared(p); needs.InDashComment(err) {
		p.Text = needs.SpaceComments(p.Text)
		s.warnings = []Warning{{Code: "ambiguous-comment", Message: "-- without a space is read as a comment"}}
		err = s.validatePrepared(p)
	}
	if err != nil {
		return nil, s.locatePrepareError(err, n)
	}
	next := s.client.Clone()
	next.Prepared[lower(n.Name.Name)] = p
	return s.saveSession(next)
}

// textOf is the statement that a user variable holds.
func (s *execution) textOf(v *sqlparse.Variable) (string, error) {
	val, ok := s.client.Variables[lower(v.Name)]
	if ok && val.Type.IsText() && val.S != "" {
		return val.S, nil
	}
	if ok {
		return "", s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is a %s and holds no statement", v.Name, val.Type)
	}
	e := s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is not set", v.Name)
	return "", withSuggestions(e, v.Name, slices.Collect(maps.Keys(s.client.Variables)))
}

// locatePrepareError maps an error in an inline statement to its position in the PREPARE text.
func (s *execution) locatePrepareError(err error, n *sqlparse.Prepare) error {
	e := errs.As(err)
	if e == nil || n.From == 0 {
		return inPreparedStatement(err, n.Name.Name)
	}
	if e.SQL != nil {
		e.SQL = sqlparse.Locate(s.req.SQL, sqlparse.Pos{Offset: e.SQL.Offset + n.From, Length: e.SQL.Length})
	}
	return err
}

// inPreparedStatement prefixes err with the name of the prepared statement. The name is empty for EXECUTE IMMEDIATE.
func inPreparedStatement(err error, name string) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	switch e.Kind {
	case errs.Internal, errs.Busy, errs.Unavailable, errs.DiskFull, errs.Corrupt, errs.Canceled, errs.Timeout:
		return err
	}
	out := *e
	if out.Detail = "in the executed text: " + e.Detail; name != "" {
		out.Detail = "in the prepared statement " + strconv.Quote(name) + ": " + e.Detail
	}
	if e.SQL != nil {
		pos := *e.SQL
		pos.Prepared, out.SQL = name, &pos
	}
	return &out
}

// validatePrepared binds a statement with NULL for any missing value. If values were missing, only errors about names and access count.
func (s *execution) validatePrepared(p sessions.Prepared) error {
	stmt, _, err := parsePrepared(p)
	if err != nil {
		return err
	}
	missing, probe, req := false, *s, *s.req
	req.SQL, req.AnsiQuotes, req.DryRun, req.ReadOnly, req.Key = p.Text, p.AnsiQuotes, true, false, ""
	probe.req, probe.missing, probe.warnings = &req, &missing, nil
	switch n := stmt.(type) {
	case sqlparse.Query:
		if q, ok := n.(*sqlparse.Select); ok && len(q.Into) > 0 {
			plain := *q
			plain.Into, n = nil, &plain
		}
		_, err = probe.newBinder().Bind(n)
	case *sqlparse.Explain:
		_, err = probe.newBinder().Bind(n.Query)
	case *sqlparse.Insert, *sqlparse.Delete, *sqlparse.Update:
		_, err = probe.dispatch(stmt)
	}
	if e := errs.As(err); missing && e != nil && !slices.Contains([]string{"unknown-table", "unknown-column", "ambiguous-column", "unknown-function", "read-only-table", "system-table"}, e.Code) {
		return nil // it may be valid with real values
	}
	return err
}

// parsePrepared reads a prepared statement.
func parsePrepared(p sessions.Prepared) (sqlparse.Statement, sqlparse.Needs, error) {
	stmt, needs, err := sqlparse.ParseNeeds(p.Text, sqlparse.Options{AnsiQuotes: p.AnsiQuotes})
	if err != nil {
		return nil, needs, err
	}
	switch stmt.(type) {
	case *sqlparse.Prepare, *sqlparse.Execute, *sqlparse.Deallocate:
		err = sqlparse.Errorf(p.Text, sqlparse.Pos{Length: 1}, errs.Meaning, "nested-prepare", 1295, "PREPARE, EXECUTE and DEALLOCATE cannot be prepared themselves")
	}
	return stmt, needs, err
}

// executePrepared replaces the current statement with a prepared one and runs it.
func (s *execution) executePrepared(n *sqlparse.Execute) (*Result, error) {
	p, err := s.resolveExecute(n)
	if err != nil {
		return nil, err
	}
	if s.using, err = s.evalExprs("USING", n.Using); err != nil {
		return nil, err
	}
	stmt, needs, err := parsePrepared(p)
	if err != nil {
		return nil, inPreparedStatement(err, n.Name.Name)
	}
	req := *s.req
	if req.Params, err = s.executeParams(n, needs.Params); err != nil {
		return nil, err
	}
	req.SQL, req.AnsiQuotes = p.Text, p.AnsiQuotes
	s.req, s.needs, s.executing = &req, needs, n
	s.warn(needs.Warnings)
	if n.Explain == nil {
		return s.dispatch(stmt)
	}
	q, ok := stmt.(sqlparse.Query)
	if !ok {
		return nil, s.errorf(sqlparse.Pos{Length: 1}, errs.Meaning, "unsupported-syntax", 1235, "only queries can be explained")
	}
	explain := *n.Explain
	explain.Query = q
	return s.explain(&explain)
}

// resolveExecute returns the statement that EXECUTE refers to.
func (s *execution) resolveExecute(n *sqlparse.Execute) (sessions.Prepared, error) {
	switch x := n.Immediate.(type) {
	case *sqlparse.Literal:
		return sessions.Prepared{Text: x.Text, AnsiQuotes: s.req.AnsiQuotes}, nil
	case *sqlparse.Variable:
		text, err := s.textOf(x)
		return sessions.Prepared{Text: text, AnsiQuotes: s.req.AnsiQuotes}, err
	}
	return s.findPrepared(n.Name)
}

func (s *execution) findPrepared(n sqlparse.Name) (sessions.Prepared, error) {
	p, ok := s.client.Prepared[lower(n.Name)]
	if ok {
		return p, nil
	}
	e := s.errorf(n.Pos, errs.NotFound, "unknown-statement", 1243, "there is no prepared statement %q in this session", n.Name)
	if len(s.client.Prepared) == 0 {
		e.WithHint("the client keeps the session: it must send back the token from the response to PREPARE")
	}
	return p, withSuggestions(e, n.Name, slices.Collect(maps.Keys(s.client.Prepared)))
}

// executeParams merges the request's parameters with the values after USING.
func (s *execution) executeParams(n *sqlparse.Execute, wanted int) (map[string]any, error) {
	out := maps.Clone(s.req.Params)
	if out == nil {
		out = map[string]any{}
	}
	if _, own := out["1"]; len(s.using) != wanted && (len(s.using) > 0 || !own) {
		return nil, s.errorf(sqlparse.Pos{Length: len("EXECUTE")}, errs.Meaning, "parameter-count", 1210, "wrong number of values for the prepared statement: expected %d, got %d", wanted, len(s.using)).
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
	next := s.client.Clone()
	delete(next.Prepared, lower(n.Name.Name))
	return s.saveSession(next)
}

// withValuesHash prefixes text with a hash of the session values it uses. Reusing an idempotency key with other values then counts as a different statement.
func (s *execution) withValuesHash(text string) string {
	var b []byte
	for _, name := range s.needs.Variables {
		b = expr.AppendValue(b, s.client.Variables[name])
	}
	for _, v := range s.using {
		b = expr.AppendValue(b, v)
	}
	if len(b) == 0 || s.req.Key == "" {
		return text
	}
	sum := sha256.Sum256(b)
	return "/* values " + hex.EncodeToString(sum[:8]) + " */ " + text
}
