package guard

import (
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// People is what a Resolver needs to leave people out of the rows that a statement reads.
type People struct {
	// OptOuts returns the platform's opt-out list as the bytes of a subject.Set, in each form in which a table may hold
	// its people. If it is nil, statements can be bound, but would find that everybody has opted out.
	OptOuts func(today *catalog.Snapshot, t *schema.Table) (set string, _ error)
	// ListCovers reports whether one version of a list is sure to have each row of another. It may be nil.
	ListCovers func(all, some *catalog.Snapshot, list uint32, columns []uint32) bool
	Erased     *erasure.Cache
}

// With completes a new Resolver, and returns it.
func (r *Resolver) With(people People) *Resolver {
	r.people = people
	return r
}

// Erased returns the cache of the erased people.
func (r *Resolver) Erased() *erasure.Cache { return r.people.Erased }

// notOptedOut returns the predicate for the rows of those who are not on the platform's list. It is no join, so the
// scan applies it and the plan above stays as it is.
func (r *Resolver) notOptedOut(t *schema.Table) (expr.Expr, error) {
	if _, ok := r.today.OptOutList(); !ok {
		return nil, errs.New(errs.Denied, "opt-out-list", "table %q obeys the opt-out list, which is missing", t.Name).
			WithHint("a steward can undo its drop, or get an empty one with ALTER TABLE ... SET PROTECTED")
	}
	if r.people.OptOuts == nil {
		return notListed(t, person.Unknown()), nil
	}

	set, err := r.people.OptOuts(r.today, t)
	if set == "" {
		return literal.Bool(true), err
	}
	return notListed(t, person.Constant(set)), err
}

func notListed(t *schema.Table, set expr.Expr) expr.Expr {
	not := func(e expr.Expr) expr.Expr { return &expr.Logic{Op: expr.Not, Operands: []expr.Expr{e}} }
	terms := []expr.Expr{not(person.IsListed(person.Identifier(t), person.Source(t), set))}
	if carried := person.Carried(t, schema.CarriedSubject); carried != nil && !t.Carries(t.Subject.Column) {
		terms = append(terms, not(person.IsListed(carried, person.Carried(t, schema.CarriedSource), set)))
	}
	return logical.And(terms...)
}
