package planner

import (
	"strconv"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
)

// describe checks a statement whose parameters have no values yet and finds its columns. See Request.Describe.
func (s *execution) describe(stmt sqlparse.Statement) (*Result, error) {
	defer func() { s.footprint.Kind = "session" }() // like PREPARE: the audit log must not say that it ran
	if _, err := s.authorize(stmt); err != nil {
		return nil, err
	}

	var fields []batch.Field
	switch n := stmt.(type) {
	case sqlparse.Query, *sqlparse.Insert, *sqlparse.Update, *sqlparse.Delete:
		if err := s.validatePrepared(s.prepared(s.req.SQL)); err != nil {
			return nil, err
		}
		if err := s.refuseMistakes(); err != nil { // those that the parser has found
			return nil, err
		}
		if q, ok := n.(sqlparse.Query); ok {
			fields = s.expectedFields(q)
		}
	case *sqlparse.Show, *sqlparse.ShowAccess, *sqlparse.Explain:
		if s.needs.Params == 0 {
			dry := *s.req
			dry.DryRun, s.req = true, &dry
			return s.dispatch(stmt)
		}
	}

	res := s.constantResult(&logical.Values{Columns: fields})
	res.Params = s.needs.Params
	return res, nil
}

// expectedFields binds a query with NULL for each parameter, or with 1 where NULL is refused, as in LIMIT ?. It returns
// nil if only the real values can tell.
func (s *execution) expectedFields(q sqlparse.Query) []batch.Field {
	if q, ok := q.(*sqlparse.Select); ok && len(q.Into) > 0 {
		return nil
	}

	const attempts = 8
	params := map[string]any{}
	for i := range s.needs.Params {
		params[strconv.Itoa(i+1)] = nil
	}
	for range attempts {
		b := s.newBinder()
		b.Params = params
		tree, err := b.Bind(q)
		if err == nil {
			s.footprint.origins = b.Origins
			return tree.Fields()
		}
		params[strconv.Itoa(s.needs.ParamAt(err))] = 1
	}
	return nil
}
