package roster

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// CohortCarry keeps the patients of a study's cohort in it when their number changes.
type CohortCarry struct {
	*Carry
	Study string
}

// CohortCarries returns one for each running study that reads a table through a cohort.
func (l Lists) CohortCarries(ctx context.Context, t *schema.Table) (all []CohortCarry, _ error) {
	namesTable := func(g access.Grant) bool { return g.Table.ID == t.ID }
	for _, role := range l.Policy.Roles() {
		if role.Study == nil || l.Policy.HasEnded(role.Study.Ref()) || !slices.ContainsFunc(role.Grants, namesTable) {
			continue
		}
		list, ok := l.Snap.TableByID(role.Study.Cohort.ID)
		if !ok || !list.HasSubject() || !t.Protected {
			continue
		}

		use := protection.ListUse{Identifier: list.Subject.Column, Source: list.Subject.SourceColumn}
		var entries []entry
		err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) { entries = append(entries, e) })
		if err != nil {
			return nil, fmt.Errorf("read the cohort of %s: %w", role.Name, err)
		}
		all = append(all, CohortCarry{l.newCarry(t, list, use, entries), role.Study.Ref().Name()})
	}
	return all, nil
}

// Plan returns the entries to add, or nil. It reports false if the cohort cannot follow, as when numbers are shifted or
// swapped: the old entries would then admit other people.
func (c CohortCarry) Plan(ctx context.Context) (_ *batch.Batch, follows bool, _ error) {
	if err := c.countRows(ctx); err != nil {
		return nil, false, err
	}
	added := map[renumber.Patient]bool{}
	for from, o := range c.origins {
		isMerged := o.moved >= o.had && len(o.to) == 1
		for to := range o.to {
			if c.origins[to] != nil {
				return nil, false, nil
			}
			if isMerged && c.Finder.Wanted(from) && !c.Finder.Wanted(to) && to.Identifier != "" {
				added[to] = true
			}
		}
	}
	if len(added) > 0 && !c.canAdd() {
		return nil, false, nil
	}
	return c.rowsFor(added), true, nil
}
