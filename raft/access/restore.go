package access

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// NewestRules returns what a backup must take from the newest state, so that restoring it revives no right: users,
// rules, credentials and endpoints, the lists that policies read, and the views that run with their owner's rights.
func NewestRules(backup, newest *catalog.Snapshot) (g catalog.Graft, err error) {
	g.Rules = true
	g.Kinds = []string{
		recordKind, TokenKind, "session", "link", "device", "invitation", Endpoint.RecordKind(), catalog.QuotaKind,
	}
	g.AnyLevel = []string{"session", "link", "device", "invitation"}
	if g.Put, err = laterDatabases(backup, newest); err != nil {
		return g, err
	}

	old, now := new(Cache).Policy(backup), new(Cache).Policy(newest)
	g.Put = append(g.Put, old.rulesOfRevivedTables(backup, newest)...)
	for _, rp := range now.RowPolicies() {
		for _, read := range rp.Reads {
			if _, exists := newest.TableByID(read.Table.ID); exists && read.Table.ID != rp.Table.ID {
				g.Tables = append(g.Tables, read.Table.ID)
			}
		}
	}
	for _, was := range backup.Views() {
		if is, exists := newest.View(was.Name); exists && (is.Definer || was.Definer) {
			g.Tables = append(g.Tables, is.ID)
		}
	}

	slices.Sort(g.Tables)
	g.Tables = slices.Compact(g.Tables)
	return g, nil
}

// laterDatabases returns the databases that were created after the backup. Grants name a database, so it must not be
// possible to create another with that name and inherit them.
func laterDatabases(backup, newest *catalog.Snapshot) (added []catalog.Record, err error) {
	for name, body := range newest.Records(catalog.DatabaseKind).Prefix("") {
		switch was, existed := backup.Records(catalog.DatabaseKind).Get(name); {
		case !existed:
			added = append(added, catalog.Record{Kind: catalog.DatabaseKind, Name: name, Body: body})
		case was != body:
			return nil, errs.New(errs.Conflict, "database-replaced",
				"database %q was dropped and created again, so its present grants would reach the old tables", name)
		}
	}
	return added, nil
}

// rulesOfRevivedTables returns the policies and masks of the backup's tables that have been dropped since, unless the
// newest state has a rule of that name. Removing them along with their table was no decision to open it.
func (p *Policy) rulesOfRevivedTables(backup, newest *catalog.Snapshot) (kept []catalog.Record) {
	for name, body := range backup.Records(recordKind).Prefix("") {
		var table Ref
		kind, key, _ := strings.Cut(name, "/")
		if rp, ok := p.rowPolicies.get(key); ok && kind == "rows" {
			table = rp.Table
		} else if m, ok := p.masks.get(key); ok && kind == "mask" {
			table = m.Table
		}

		t, revived := backup.Table(table.Name)
		if !revived {
			continue
		}
		_, stillExists := newest.TableByID(t.ID)
		if _, replaced := newest.Records(recordKind).Get(name); !stillExists && !replaced {
			kept = append(kept, catalog.Record{Kind: recordKind, Name: name, Body: body})
		}
	}
	return kept
}
