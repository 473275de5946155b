package guard

import (
	"cmp"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// People is what a Resolver needs to leave people out of the rows that a statement reads.
type People struct {
	// OptOuts returns the platform's opt-out list as the bytes of a subject.Set, in each form in which a table may hold
	// its people. If it is nil, statements can be bound, but would find that everybody has opted out. at is the
	// catalog index that is read, or 0.
	OptOuts func(today *catalog.Snapshot, t *schema.Table, at uint64) (set string, _ error)
	// ListCovers reports whether one version of a list is sure to have each row of another. It may be nil.
	ListCovers func(all, some *catalog.Snapshot, list uint32, columns []uint32) bool
	Erased     *erasure.Cache
	Sources    *sources.Index
}

// With completes a new Resolver, and returns it.
func (r *Resolver) With(people People) *Resolver {
	r.people = people
	return r
}

// Erased returns the cache of the erased people.
func (r *Resolver) Erased() *erasure.Cache { return r.people.Erased }

func (r *Resolver) twins() *sources.Twins { return r.people.Sources.Twins(r.today) }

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

	set, err := r.people.OptOuts(r.today, t, r.version)
	if err != nil {
		return nil, err
	}
	var terms []expr.Expr
	if set != "" {
		terms = append(terms, notListed(t, person.Constant(set)))
	}
	for _, other := range otherPatients(t) { // an erasure removes only the rows whose subject it names
		erased, err := r.people.Erased.List(r.today)
		if err != nil {
			return nil, err
		}
		if erased != nil {
			terms = append(terms, not(person.IsErased(erased, other, nil, func(string) bool { return true })))
		}
	}
	return cmp.Or(logical.And(terms...), literal.Bool(true)), nil
}

// otherPatients returns the identifiers that a copy has beside its subject, such as the control of a matched pair.
func otherPatients(t *schema.Table) (identifiers []expr.Expr) {
	for _, id := range t.PatientColumns() {
		if id != t.Subject.Column {
			identifiers = append(identifiers, person.Text(person.Column(t, id)))
		}
	}
	return identifiers
}

func not(e expr.Expr) expr.Expr { return &expr.Logic{Op: expr.Not, Operands: []expr.Expr{e}} }

func notListed(t *schema.Table, set expr.Expr) expr.Expr {
	terms := []expr.Expr{not(person.IsListed(person.Identifier(t), person.Source(t), set))}
	for _, carried := range t.CarriedPatients() {
		var source expr.Expr
		if carried.PerSource {
			source = person.Column(t, carried.Source)
		}
		if carried.Identifier != t.Subject.Column {
			terms = append(terms, not(person.IsListed(person.Column(t, carried.Identifier), source, set)))
		}
	}
	for _, other := range otherPatients(t) {
		terms = append(terms, not(person.IsListed(other, nil, set)))
	}
	return logical.And(terms...)
}
