package guard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// decision is what a principal was found to see of a table or granted view.
type decision struct {
	principal access.Principal
	table     *schema.Table
	past      bool
	view      access.TableView
	borrowed  bool
}

// Decisions are those on which a statement's result rests, including those for the owners of its views.
type Decisions []decision

// Decisions returns the decisions so far on the named tables and views.
func (r *Resolver) Decisions(names []string) Decisions {
	return slices.DeleteFunc(slices.Clone(*r.decisions), func(d decision) bool {
		return !slices.Contains(names, d.table.Name)
	})
}

// Read is what a stored query, or the owner of one of its views, sees of a table.
type Read struct {
	Table *schema.Table
	Parts []access.Part
}

// Reads returns the decisions on tables.
func (list Decisions) Reads() (reads []Read) {
	for _, d := range list {
		if !d.table.IsView() {
			reads = append(reads, Read{d.table, d.view.Parts})
		}
	}
	return reads
}

// ReadPast reports whether one of the decisions was on an earlier version.
func (list Decisions) ReadPast() bool {
	return slices.ContainsFunc(list, func(d decision) bool { return d.past })
}

// HoldUnder reports whether a later policy still shows everything that was decided. today is its snapshot.
func (list Decisions) HoldUnder(policy *access.Policy, today *catalog.Snapshot) bool {
	return !slices.ContainsFunc(list, func(d decision) bool {
		now, _ := today.LastDefinition(d.table.ID)
		now = summary.WithPrivacy(today, policy, now)
		return !policy.For(d.principal).TableAt(d.table, now, d.past).Covers(d.view)
	})
}

// viewOf decides, and remembers the decision.
func (r *Resolver) viewOf(t, today *schema.Table) access.TableView {
	view := r.tableAt(t, today)
	if today != nil && today.Version != t.Version && r.rights.Can(access.Administer) != nil {
		view = view.Without(t, func(c schema.Column) bool { return r.wasPruned(today, c) })
		view = r.withoutDroppedColumns(view, t, today)
	}
	if err := r.checkVouchers(t, today, view); err != nil {
		return access.TableView{Refusal: err}
	}
	*r.decisions = append(*r.decisions, decision{r.rights.Principal(), t, r.past, view, r.borrowed})
	return view
}

// wasPruned reports whether a column was dropped ahead of its masks, which no longer hold for its past. The mark has
// its ID, which outlasts a rename, and its name, which outlasts a retype.
func (r *Resolver) wasPruned(today *schema.Table, c schema.Column) bool {
	marks := func(d catalog.Document) bool { return d.Name == fmt.Sprint(c.ID) || strings.EqualFold(d.Body, c.Name) }
	return today.ColumnByID(c.ID) < 0 &&
		slices.ContainsFunc(r.today.Documents(catalog.PrunedColumnKind, today.ID), marks)
}
