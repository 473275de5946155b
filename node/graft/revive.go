package graft

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
)

// revive places a table or view that was dropped after the backup.
func (p *plan) revive(then *schema.Table) {
	successor := definitionNamed(p.newest, then.Name)
	isRule := then.IsView() || catalog.IsComputed(then) || p.isList(p.backup, then)
	if isRule && p.isClaimed(then.Name) { // replaced rather than deleted
		p.graft.Drop = append(p.graft.Drop, then.ID)
		return
	}

	if p.wasSetAside(then) && !p.isClaimed(then.Name) {
		p.restore(&restoredTable{then: then, def: then, dropped: true, older: true})
		p.noteTable(then, Returned, "the earlier restore had left it out", "")
		return
	}

	t := &restoredTable{then: then, def: cloneDefinition(then), dropped: true, older: !then.IsView()}
	detail := "ungranted"
	switch {
	case isRule && (p.now.passOn(tableKey(then.Name)) || p.isNamedAsList(then)):
		t.def.Name = p.asideTableName(then)
		detail += ", " + explainAside(t.def.Name)
	case p.isClaimed(then.Name) || isRule && successor != nil:
		t.def.Name = p.asideTableName(then)
		detail += ", and named " + t.def.Name + ", because its name is taken"
	case successor != nil:
		t.rules = successor
		keepProtected(t.def, successor)
		p.addNeededColumns(t)
		followSubject(t)
		detail += ", and in place of the later table of that name"
	}

	if last, ok := p.newest.LastDefinition(then.ID); ok && last.Private && p.isSame(then, last) {
		t.def.Owner, t.def.Private = last.Owner, true
	}
	if successor == nil && !isRule { // it may have been protected after the backup, and purged since
		if err := protection.Recall(p.newest, t.def); err != nil {
			detail += "; protected, because the record of its last protection is damaged"
		}
	}
	if p.needsPrivacy(t) {
		t.def.Private = true
		detail = "private, " + detail
	}
	if then.Release {
		p.sealRelease(then)
		detail += "; it takes no more periods"
	}

	p.noteTable(then, Returned, detail, strings.Join(p.rights.Revive(then, t.def), "; "))
	p.restore(t)
}

// wasSetAside reports whether the newest state lacks a table only because of the restore that is now being undone.
func (p *plan) wasSetAside(t *schema.Table) bool {
	isPlain := !t.IsView() && !t.Release && !t.Reference // the others were taken along
	return p.options.SetAside && isPlain && !p.newest.TableIDTaken(t.ID)
}

// needsPrivacy reports whether not even the grants on its whole database may reach a revived table or view.
func (p *plan) needsPrivacy(t *restoredTable) bool {
	was, _, backupErr := p.backup.Database(t.def.Database)
	is, exists, newestErr := p.newest.Database(t.def.Database)
	otherDatabase := exists && was != is || cmp.Or(backupErr, newestErr) != nil // a damaged record may be of another
	hasOwnersRights := t.def.Definer || catalog.IsComputed(t.def)
	return t.def.Private || otherDatabase || hasOwnersRights || t.rules != nil && t.rules.Private
}

func (p *plan) asideTableName(t *schema.Table) string {
	return asideName(t.Name, func(name string) bool {
		return p.isClaimed(name) || definitionNamed(p.backup, name) != nil || definitionNamed(p.newest, name) != nil
	})
}

// asideName returns the first free one of labs_restored, labs_restored2 and so on.
func asideName(name string, taken func(string) bool) string {
	const room = 32 // for this suffix and that of a companion
	base := strings.ToValidUTF8(name[:min(len(name), schema.MaxNameBytes-room)], "") + "_restored"
	name = base
	for n := 2; taken(name); n++ {
		name = base + strconv.Itoa(n)
	}
	return name
}

// explainAside is for a function, view or list whose deletion has stopped a granted query or a policy. Under its own
// name it would start that again, with old contents.
func explainAside(name string) string {
	return "and named " + name + ", so that the queries and policies that it had stopped stay stopped"
}
