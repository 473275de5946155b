package access

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// SeesDatabase reports whether a database exists for the principal: it is assay, or the principal has a right in it.
func (r *Rights) SeesDatabase(snap *catalog.Snapshot, name string) bool {
	name = catalog.DatabaseKey(name)
	if r.policy.StudyOf(name) != nil && r.ChosenStudy() != "" && !r.principal.Saved {
		// Choosing one study does not hide the others' databases: a member may be connected to one, or go there next.
		unchosen := r.principal
		unchosen.Study, unchosen.ActiveRoles = "", nil
		r = r.policy.For(unchosen)
	}
	return name == "" || snap.HasDatabase(name) && (r.SeesTable(allTablesOf(name)) || r.held(Administer, nil).all ||
		slices.ContainsFunc(snap.DefinitionsIn(name), r.SeesTable))
}

// Databases lists the databases that the principal sees, by name.
func (r *Rights) Databases(snap *catalog.Snapshot) []string {
	names := []string{schema.DefaultDatabase}
	for name := range snap.Records(catalog.DatabaseKind).Prefix("") {
		if r.SeesDatabase(snap, name) {
			names = append(names, name)
		}
	}
	return union(names)
}

// ManagesDropped reports whether what remains of a dropped table is the principal's concern. The members of a database
// inherit nothing from an earlier one of its name.
func (r *Rights) ManagesDropped(snap *catalog.Snapshot, t *schema.Table) bool {
	return r.CanIn(Manage, t.Database) == nil && (!snap.InDroppedDatabase(t.ID) || r.Can(Administer) == nil)
}

// StorageUse is the quota and usage of a database or, if Source is set, of one source in it.
type StorageUse struct {
	Database, Source string
	MaxBytes         int64 // 0 for no limit
	catalog.Usage
}

// StorageUse lists the usage in a visible database: its total for those who load all its tables, and then that of the
// sources with a quota for those who load them. Administrators see all sources.
func (r *Rights) StorageUse(snap *catalog.Snapshot, database string) (list []StorageUse) {
	key, bySource := catalog.DatabaseKey(database), snap.Usage(database, r.at.UnixMicro())
	total := StorageUse{Database: database, MaxBytes: snap.MaxBytes(catalog.DatabaseQuota(database))}
	for _, u := range bySource {
		total.Usage = total.Plus(u)
	}
	if r.CanIn(Load, key) == nil {
		list = append(list, total)
	}

	loads := []reach{r.held(Load, allTablesOf(key))}
	for _, t := range snap.Tables() {
		// Loading one table for all sources tells nothing about their other tables.
		if t.Database == key && !r.granted(Load, t).all {
			loads = append(loads, r.held(Load, t))
		}
	}
	sources := snap.LimitedSources()
	if r.Can(Administer) == nil {
		sources = slices.AppendSeq(sources, maps.Keys(bySource))
	}
	for _, source := range union(without(sources, "")) {
		used, present := bySource[source]
		if (present || key == "") && slices.ContainsFunc(loads, func(c reach) bool { return c.has(source) }) {
			list = append(list, StorageUse{database, source, snap.MaxBytes(catalog.SourceQuota(source)), used})
		}
	}
	return list
}
