package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// unpaddedSubject is the subject column in its canonical form.
type unpaddedSubject struct{ *sqlparse.Column }

func (b *exprBinder) bindUnpaddedSubject(c clause, e *unpaddedSubject) (expr.Expr, error) {
	column, err := b.bindColumn(c, e.Column)
	return person.Canonical(column), err
}

// namesPeople reports whether e compares the subject with identifiers, as patient NOT IN ('P1', 'P2') does.
func (c *Conditions) namesPeople(e sqlparse.Expr) bool {
	operands, _ := equalityOperands(e)
	return slices.ContainsFunc(operands, c.hasTextSubject) && !slices.ContainsFunc(operands, isComputed)
}

// asNamedTest returns nil unless e hides people whom it names. Padding must not defeat that. The test as it was written
// stays beside the new one, since the padding of other columns counts.
func (c *Conditions) asNamedTest(e sqlparse.Expr, s stance) sqlparse.Expr {
	_, negated := equalityOperands(e)
	if s.sure != negated || !c.namesPeople(e) {
		return nil
	}

	unpadded := sqlparse.Rewrite(e, func(x sqlparse.Expr) sqlparse.Expr {
		switch x := x.(type) {
		case *sqlparse.Column:
			if c.readsSubject(x) {
				return &unpaddedSubject{x}
			}
		case *sqlparse.Literal:
			if x.Kind == sqlparse.StringLiteral {
				canonical := *x
				canonical.Text = string(subject.Canonical([]byte(x.Text)))
				return &canonical
			}
		}
		return x
	})
	return &sqlparse.Logic{Pos: e.Position(), Or: !negated, Operands: []sqlparse.Expr{e, unpadded}}
}

// hasTextSubject reports whether an operand is a subject column of text, or a row with one.
func (c *Conditions) hasTextSubject(e sqlparse.Expr) bool {
	switch x := e.(type) {
	case *sqlparse.Tuple:
		return slices.ContainsFunc(x.Items, c.hasTextSubject)
	case *sqlparse.Column:
		return c.readsSubject(x) && c.Table.Columns[c.Table.Column(x.Name)].Type.Kind == schema.Varchar
	}
	return false
}

func isComputed(e sqlparse.Expr) bool {
	switch x := e.(type) {
	case *sqlparse.Tuple:
		return slices.ContainsFunc(x.Items, isComputed)
	case *sqlparse.Column, *sqlparse.Literal:
		return false
	}
	return true
}

func equalityOperands(e sqlparse.Expr) (_ []sqlparse.Expr, negated bool) {
	switch x := e.(type) {
	case *sqlparse.In:
		if x.Query == nil {
			return append([]sqlparse.Expr{x.Operand}, x.List...), x.Negate
		}
	case *sqlparse.Call:
		if x.Name == "=" || x.Name == "<=>" || x.Name == "<>" {
			return x.Args, x.Name == "<>"
		}
	}
	return nil, false
}
