package planner

import (
	"errors"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/materialize"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// doubtParts completes the doubts about a materialized view's query, and limits them to the parts that are computed.
func (s *execution) doubtParts(b *bind.Binder, scope materialize.Scope) {
	s.doubtBareNumbers(b, scope.Query)
	for i := range s.doubts {
		d := &s.doubts[i]
		d.Test = d.Test.Map(scope.Narrow)
		if d.Figure != nil {
			figure, tally := *d.Figure, d.Figure.Tally
			figure.Tally = func() logical.Node { return scope.Narrow(tally()) }
			d.Figure = &figure
		}
	}
}

// withRedefinition gives the refusal of a stored query the one way out that works: only the definition of a
// materialized view accepts a doubt. The result has no Doubts as its cause, for which a client would offer to accept
// them. Other errors pass.
func withRedefinition(err error, t *schema.Table, def summary.Definition) error {
	d, ok := errors.AsType[*Doubts](err)
	if !ok {
		return err
	}

	var reasons []string
	for i, w := range d.Warnings {
		reasons = append(reasons, strings.TrimPrefix(d.Facts[i]+": "+w.Message, ": "))
	}
	codes := sqlparse.SplitCodes(sqlparse.AcceptedIn(def.Query) + "," + d.Codes())
	slices.Sort(codes)
	create := "CREATE OR REPLACE SNAPSHOT VIEW "
	if def.Automatic {
		create = "CREATE OR REPLACE MATERIALIZED VIEW "
	}
	create = sqlparse.WithAccepted(create+access.HintName(t), slices.Compact(codes))

	// The way out comes first, since drivers cut a message off after 512 bytes.
	out := *errs.As(err)
	out.Detail = "the view's query is refused (mend it, or accept it with " + create + " AS ...): " +
		strings.Join(reasons, "; and ")
	out.Hint, out.Cause = "SHOW CREATE VIEW "+access.HintName(t)+" shows the query", nil
	return &out
}
