package graft

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// restoredTable is a table or view that keeps the contents of the backup.
type restoredTable struct {
	then *schema.Table // in the backup
	def  *schema.Table // as it is restored
	// rules is the table of the newest state whose settings it gets: itself, or a later one with its name. It is nil if
	// there is neither.
	rules *schema.Table

	dropped bool     // the newest state lacks it
	older   bool     // the newest grants and queries mean something else by it
	columns []uint32 // that were dropped

	// A newest mask, or the newest subject, is on a column that the backup lacks.
	strayMask, straySubject bool
}

func definitionsOf(snap *catalog.Snapshot) []*schema.Table {
	return slices.Concat(snap.Tables(), snap.Views())
}

func liveDefinition(snap *catalog.Snapshot, id uint32) *schema.Table {
	last, ok := snap.LastDefinition(id)
	if !ok {
		return nil
	}
	if t := definitionNamed(snap, last.Name); t != nil && t.ID == id {
		return t
	}
	return nil
}

func definitionNamed(snap *catalog.Snapshot, name string) *schema.Table {
	if v, ok := snap.View(name); ok {
		return v
	}
	t, _ := snap.Table(name)
	return t
}

// inBackup returns the backup's version of a table or view of the newest state, or nil.
func (p *plan) inBackup(now *schema.Table) *schema.Table {
	if then := liveDefinition(p.backup, now.ID); then != nil && p.isSame(then, now) {
		return then
	}
	return nil
}

// isSame tells apart two tables with one ID. A restore or a copied directory can have issued an ID a second time.
func (p *plan) isSame(then, now *schema.Table) bool {
	if then.IsView() != now.IsView() {
		return false
	}
	if then.Name == now.Name || then.IsView() {
		return true
	}
	empty := true
	for d := range p.backup.Deliveries(then.ID) {
		if _, shared := p.newest.Delivery(d.ID); shared {
			return true
		}
		empty = false
	}
	return empty
}

// placeTables decides for each table and view. The order of the steps is their precedence for a name.
func (p *plan) placeTables() error {
	var kept, later, summaries []*schema.Table
	for _, now := range definitionsOf(p.newest) {
		then := p.inBackup(now)
		switch {
		case now.IsView() || now.Release || p.isList(p.newest, now) || then == nil && now.IsAttached():
			if err := p.takeWhole(then, now); err != nil {
				return err
			}
		case now.Summary:
			summaries = append(summaries, now)
			p.claim(now)
		case then != nil:
			kept = append(kept, now)
		default:
			later = append(later, now)
		}
	}

	for _, now := range kept {
		p.keep(p.inBackup(now), now, later)
	}
	for _, then := range definitionsOf(p.backup) {
		if now := liveDefinition(p.newest, then.ID); now == nil || !p.isSame(then, now) {
			p.revive(then)
		}
	}
	for _, now := range later {
		p.placeLater(now)
	}
	p.endOutdatedSteps()
	return p.placeSummaries(summaries)
}

// endOutdatedSteps handles a table that is dropped in the backup, but has since returned and got another subject or
// owner. A second undo would bring it back with the people who were erased from it, or for its former owner.
func (p *plan) endOutdatedSteps() {
	for _, then := range p.backup.DroppedTables() {
		now, ok := p.newest.LastDefinition(then.ID)
		if !ok || now.Subject == then.Subject && now.Owner == then.Owner && now.Protected == then.Protected ||
			!p.isSame(then, now) {
			continue
		}
		for _, step := range p.backup.Steps(then.ID) {
			if step.EndsTable() {
				p.graft.Documents = append(p.graft.Documents, step.Deletion())
				p.noteTable(then, Absent, "its drop cannot be undone, because its subject or owner has changed since",
					"restore a backup from before the drop or after the undo")
			}
		}
	}
}

func (p *plan) claim(t *schema.Table) { p.names[strings.ToLower(t.Name)] = t.ID }

func (p *plan) isClaimed(name string) bool { return p.names[strings.ToLower(name)] != 0 }

// takeWhole takes a table or view with its rows. then may be nil.
func (p *plan) takeWhole(then, now *schema.Table) error {
	if then == nil && liveDefinition(p.backup, now.ID) != nil {
		return errs.New(errs.Conflict, errcode.TableIDTaken, "table %d is another one in the later state", now.ID)
	}
	p.claim(now)
	if reflect.DeepEqual(then, now) && p.hasSameContents(now.ID) {
		p.restored = append(p.restored, &restoredTable{then: then, def: then, rules: now})
		return nil
	}

	p.graft.Tables = append(p.graft.Tables, now.ID)
	switch {
	case now.IsView():
		p.noteTable(now, Taken, "", "")
	case then == nil || now.Release || !p.hasLostRows(now.ID):
		p.noteTable(now, Taken, "with its newest rows", "")
	default:
		p.noteTable(now, Taken, fmt.Sprintf("a list, with its newest %s in place of the backup's %d",
			plural.Count(p.newest.Totals(now.ID).Rows, "row"), p.backup.Totals(now.ID).Rows),
			"if that change was the mistake, copy its rows from a drill that is restored with --old-access")
	}
	return nil
}

// hasLostRows reports whether a delivery of the backup has been replaced, reverted or rewritten since.
func (p *plan) hasLostRows(table uint32) bool {
	for d := range p.backup.Deliveries(table) {
		if later, ok := p.newest.Delivery(d.ID); d.Removed == 0 && d.Accepted > 0 && (!ok || later.Removed != 0) {
			return true
		}
	}
	return false
}

func (p *plan) hasSameContents(table uint32) bool {
	live := func(snap *catalog.Snapshot) map[schema.ID]bool {
		ids := map[schema.ID]bool{}
		for d := range snap.Deliveries(table) {
			if d.Removed == 0 {
				ids[d.ID] = true
			}
		}
		return ids
	}
	return p.backup.LastRefresh(table) == p.newest.LastRefresh(table) && maps.Equal(live(p.backup), live(p.newest))
}

// keep places a table that still exists. It gets its newest name, which the newest SQL uses. But if it was swapped for
// a later table, whose rows are gone, it takes its old place again.
func (p *plan) keep(then, now *schema.Table, later []*schema.Table) {
	t := &restoredTable{then: then, def: cloneDefinition(then), rules: now}
	t.def.Name, t.def.Policy = now.Name, now.Policy
	t.def.Owner, t.def.Private, t.def.Reference = now.Owner, now.Private, now.Reference
	t.def.Protection, t.def.Cleared = now.Protection, now.Cleared
	t.def.ForStewards = then.ForStewards && now.ForStewards
	t.def.Provenance = then.Provenance // it describes the rows, and goes back in time with them
	if now.Recorded && !then.IsCopy() {
		t.def.Origin = then.Origin
	}
	t.def.Unknown = then.Unknown || now.Unknown && then.Recorded
	if successor := definitionNamed(p.newest, then.Name); slices.Contains(later, successor) {
		t.def.Name, t.older = then.Name, true
		t.def.Private = t.def.Private || successor.Private
		keepProtected(t.def, successor)
		p.noteTable(t.def, Returned, fmt.Sprintf("it was renamed to %s to make room for a later table", now.Name), "")
	} else if holder := definitionNamed(p.backup, now.Name); holder != nil && p.wasSetAside(holder) {
		t.def.Name = then.Name // the swap that the earlier restore has taken back
	} else if now.Name != then.Name {
		p.noteTable(t.def, Taken, "its name in the backup is "+then.Name, "")
	}

	p.followColumns(t)
	p.addNeededColumns(t)
	followSubject(t)
	if t.def.Traits != then.Traits || t.def.Policy != then.Policy {
		p.noteTable(t.def, Taken, "its owner, privacy, subject and policy for new columns", "")
	}
	p.restore(t)
}

// keepProtected closes a table that returns in the place of a protected one.
func keepProtected(def, later *schema.Table) {
	def.SetProtected(def.Protected || later.Protected && !def.IsView())
}

func cloneDefinition(t *schema.Table) *schema.Table {
	c := *t
	c.Columns = slices.Clone(t.Columns)
	return &c
}

func (p *plan) restore(t *restoredTable) {
	p.claim(t.def)
	p.restored = append(p.restored, t)
	if !reflect.DeepEqual(t.def, t.then) {
		p.graft.Define = append(p.graft.Define, t.def)
	}
}

// placeLater handles a table that was created after the backup. If any rule is on it, it returns without rows: the next
// file would otherwise create it anew, open and without a subject.
func (p *plan) placeLater(now *schema.Table) {
	if p.isClaimed(now.Name) {
		return
	}

	var settings []catalog.Document
	for _, k := range catalog.Kinds(catalog.TableScope, catalog.Rule) {
		settings = append(settings, p.newest.Documents(k.Name, now.ID)...)
	}
	policy := p.rights.Policy()
	hasRules := len(settings) > 0 || now.HasSubject() || policy.Protects(now) || policy.IsGranted(now)
	if !hasRules || p.backup.TableIDTaken(now.ID) {
		p.noteTable(now, Absent, "not restored", "")
		return
	}

	p.claim(now)
	p.graft.Define = append(p.graft.Define, now)
	p.graft.Documents = append(p.graft.Documents, settings...)
	p.noteTable(now, Absent, "empty, with its rules and settings", "")
}
