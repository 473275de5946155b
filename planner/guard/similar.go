package guard

import (
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// hideSimilarEntries narrows the access to the opt-out list. Its similar entries are copied from the patients' rows, so
// they are only for those who read all of these in clear. Anybody else could learn a stored spelling from a guess.
func (r *Resolver) hideSimilarEntries(list *schema.Table, a bind.Access) bind.Access {
	if !a.Visible || a.Refusal != nil || !r.hasSimilarEntries(list) {
		return a
	}
	upkeep := r.rights.ForUpkeep()
	isConcealed := func(t *schema.Table) bool { return t.IsProtectedOriginal() && !upkeep.Table(t).Whole() }
	if !slices.ContainsFunc(r.today.Tables(), isConcealed) {
		return a
	}

	period := person.Coalesce(person.Column(list, schema.VirtualPeriodID), person.Constant(""))
	terms := []expr.Expr{
		&expr.In{Operand: period, List: []schema.Value{schema.TextValue(protection.SimilarPeriod)}, Negate: true},
	}
	if a.RowFilter != nil {
		terms = append(terms, a.RowFilter)
	}
	a.Rewritable = a.Rewritable || a.Whole() // the other entries can still be deleted
	a.RowFilter = logical.And(terms...)
	return a
}

func (r *Resolver) hasSimilarEntries(list *schema.Table) bool {
	for d := range r.today.DeliveriesOf(list.ID, "") {
		if d.Period == protection.SimilarPeriod && !d.Purged {
			return true
		}
	}
	return false
}
