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

// suggest adds the names that a wrong one may stand for.
func suggest(err error, name string, names []string) error {
	return errs.As(err).Suggest(sqlparse.Nearest(name, names)...)
}

// prepare keeps a statement under a name, once it is known to be one.
func (s *session) prepare(n *sqlparse.Prepare) (*Result, error) {
	p := sessions.Prepared{Text: n.Text, AnsiQuotes: s.req.AnsiQuotes}
	if n.Variable != nil {
		var err error
		if p.Text, err = s.textOf(n.Variable); err != nil {
			return nil, err
		}
	}
	err := s.inspect(p)
	if _, needs, _ := parsePrepared(p); needs.InDashComment(err) {
		p.Text = needs.SpaceComments(p.Text)
		s.warnings = []Warning{{Code: "ambiguous-comment", Message: "-- without a blank is read as a comment"}}
		err = s.inspect(p)
	}
	if err != nil {
		return nil, s.inPrepared(err, n)
	}
	next := s.client.Clone()
	next.Prepared[lower(n.Name.Name)] = p
	return s.keep(next)
}

// textOf is the statement that a user variable holds.
func (s *session) textOf(v *sqlparse.Variable) (string, error) {
	val, ok := s.client.Variables[lower(v.Name)]
	if ok && val.Type.IsText() && val.S != "" {
		return val.S, nil
	}
	if ok {
		return "", s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is a %s and holds no statement", v.Name, val.Type)
	}
	e := s.errorf(v.Pos, errs.Meaning, "no-statement", 1064, "@%s is not set", v.Name)
	return "", suggest(e, v.Name, slices.Collect(maps.Keys(s.client.Variables)))
}

// inPrepared gives an error in a statement that is prepared its place. One that stands there as it is has it in the text that was sent.
func (s *session) inPrepared(err error, n *sqlparse.Prepare) error {
	e := errs.As(err)
	if e == nil || n.From == 0 {
		return named(err, n.Name.Name)
	}
	if e.SQL != nil {
		e.SQL = sqlparse.Locate(s.req.SQL, sqlparse.Pos{Offset: e.SQL.Offset + n.From, Length: e.SQL.Length})
	}
	return err
}

// named says of an error in which prepared statement it is, by name or, for EXECUTE IMMEDIATE, without one.
func named(err error, name string) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	switch e.Kind {
	case errs.Internal, errs.Busy, errs.Unavailable, errs.DiskFull, errs.Corrupt, errs.Canceled, errs.Timeout:
		return err
	}
	out := *e
	if out.Detail = "in the text that is executed: " + e.Detail; name != "" {
		out.Detail = "in the prepared statement " + strconv.Quote(name) + ": " + e.Detail
	}
	if e.SQL != nil {
		place := *e.SQL
		place.Prepared, out.SQL = name, &place
	}
	return &out
}

// inspect finds what is wrong with a statement before it has its values.
func (s *session) inspect(p sessions.Prepared) error {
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
		_, err = probe.binder().Bind(n)
	case *sqlparse.Explain:
		_, err = probe.binder().Bind(n.Query)
	case *sqlparse.Insert, *sqlparse.Delete, *sqlparse.Update:
		_, err = probe.statement(stmt)
	}
	if e := errs.As(err); missing && e != nil && !slices.Contains([]string{"unknown-table", "unknown-column", "ambiguous-column", "unknown-function", "read-only-table", "system-table"}, e.Code) {
		return nil // with the values it may be right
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

// execute runs a prepared statement. From here on the statement at hand is that one.
func (s *session) execute(n *sqlparse.Execute) (*Result, error) {
	p, err := s.executed(n)
	if err != nil {
		return nil, err
	}
	if s.using, err = s.values("USING", n.Using); err != nil {
		return nil, err
	}
	stmt, needs, err := parsePrepared(p)
	if err != nil {
		return nil, named(err, n.Name.Name)
	}
	req := *s.req
	if req.Params, err = s.bound(n, needs.Params); err != nil {
		return nil, err
	}
	req.SQL, req.AnsiQuotes = p.Text, p.AnsiQuotes
	s.req, s.needs, s.executing = &req, needs, n
	s.warn(needs.Warnings)
	if n.Explain == nil {
		return s.statement(stmt)
	}
	q, ok := stmt.(sqlparse.Query)
	if !ok {
		return nil, s.errorf(sqlparse.Pos{Length: 1}, errs.Meaning, "unsupported-syntax", 1235, "only queries can be explained")
	}
	how := *n.Explain
	how.Query = q
	return s.explain(&how)
}

// executed finds what EXECUTE names.
func (s *session) executed(n *sqlparse.Execute) (sessions.Prepared, error) {
	switch x := n.Immediate.(type) {
	case *sqlparse.Literal:
		return sessions.Prepared{Text: x.Text, AnsiQuotes: s.req.AnsiQuotes}, nil
	case *sqlparse.Variable:
		text, err := s.textOf(x)
		return sessions.Prepared{Text: text, AnsiQuotes: s.req.AnsiQuotes}, err
	}
	return s.findPrepared(n.Name)
}

func (s *session) findPrepared(n sqlparse.Name) (sessions.Prepared, error) {
	p, ok := s.client.Prepared[lower(n.Name)]
	if ok {
		return p, nil
	}
	e := s.errorf(n.Pos, errs.NotFound, "unknown-statement", 1243, "there is no prepared statement %q in this session", n.Name)
	if len(s.client.Prepared) == 0 {
		e.WithHint("the client keeps the session: it must send back what the answer to PREPARE gave it")
	}
	return p, suggest(e, n.Name, slices.Collect(maps.Keys(s.client.Prepared)))
}

// bound are the parameters of a prepared statement: the request's own, and the values behind USING for ?.
func (s *session) bound(n *sqlparse.Execute, wanted int) (map[string]any, error) {
	out := maps.Clone(s.req.Params)
	if out == nil {
		out = map[string]any{}
	}
	if _, own := out["1"]; len(s.using) != wanted && (len(s.using) > 0 || !own) {
		return nil, s.errorf(sqlparse.Pos{Length: len("EXECUTE")}, errs.Meaning, "parameter-count", 1210, "values for the ? of the prepared statement: %d are wanted, %d given", wanted, len(s.using)).
			WithHint("write EXECUTE name USING with a value for each ?")
	}
	for i, v := range s.using {
		out[strconv.Itoa(i+1)] = v
	}
	return out, nil
}

// deallocate forgets a prepared statement.
func (s *session) deallocate(n *sqlparse.Deallocate) (*Result, error) {
	if _, err := s.findPrepared(n.Name); err != nil {
		return nil, err
	}
	next := s.client.Clone()
	delete(next.Prepared, lower(n.Name.Name))
	return s.keep(next)
}

// signed marks the text of a statement that changes rows with what the session gave it, when a key may bring it again: other values make another
// statement.
func (s *session) signed(text string) string {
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
