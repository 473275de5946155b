package bind

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// bindQualify binds QUALIFY over the input, as the select list is.
func (s *selection) bindQualify() error {
	if s.query.Qualify == nil {
		return nil
	}
	e, err := s.expr(clause{name: "QUALIFY", scope: s.scope, aliases: s.alias, aggs: &s.aggs, windows: &s.wins, subs: &s.subs}, s.query.Qualify)
	if err != nil {
		return err
	}
	if e, err = expr.Truth(e); err != nil {
		return s.at(err, s.query.Qualify.Position())
	}
	if len(s.wins.calls) == 0 {
		return s.errorf(s.query.Qualify.Position(), errs.Meaning, "no-window", 3593, "QUALIFY needs a window function").
			WithHint("conditions on columns go into WHERE, on aggregates into HAVING")
	}
	s.qualify = s.fold(e)
	return nil
}

func (s *selection) filterQualify() error {
	if s.qualify != nil {
		s.node = &logical.Filter{s.node, s.qualify}
	}
	return nil
}
