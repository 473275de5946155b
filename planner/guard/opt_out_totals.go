package guard

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// ShownToReaders returns the predicate for the rows of a stored or temporary table that no opt-out hides. It returns
// nil if the principal reads no others.
func (r *Resolver) ShownToReaders(t *schema.Table) (expr.Expr, error) {
	today, stored := r.today.LastDefinition(t.ID)
	if !stored {
		today = t
	}
	_, hasList := r.today.OptOutList()
	if !hasList || !today.ObeysOptOuts() || !t.HasSubject() || today.OptOutList || stored && r.obeysOptOuts(today) {
		return nil, nil
	}
	if !stored && t.Subject.PerSource && t.Subject.SourceColumn == 0 { // a temporary table has no _source
		t = new(*t)
		t.Subject.PerSource = false
	}

	shown, err := r.notOptedOut(t)
	if err != nil || expr.Equal(shown, literal.Bool(true)) {
		return nil, err
	}
	return shown, nil
}

func (r *Resolver) obeysOptOuts(t *schema.Table) bool {
	parts := r.rights.Table(t).Parts
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(p access.Part) bool { return !p.OptOuts })
}

// IsClosedToReaders reports whether a stored table is an untraced copy that a patient's wish has closed.
func (r *Resolver) IsClosedToReaders(t *schema.Table) bool {
	today, stored := r.today.TableByID(t.ID)
	return stored && today.HasUnnamedPatients() && protection.CheckOpen(r.today, r.rights.Policy(), today, 0) != nil
}
