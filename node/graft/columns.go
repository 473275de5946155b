package graft

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// followColumns gives the backup's columns their newest names, which the newest rules and SQL use, and finds those that
// were dropped. Types stay as the rows have them.
func (p *plan) followColumns(t *restoredTable) {
	now, def := t.rules, t.def
	def.NextColumn = max(def.NextColumn, now.NextColumn) // a rule for a later column must not meet another with its ID

	restoredID, names := map[uint32]uint32{}, map[string]bool{}
	for _, c := range now.Columns {
		restoredID[c.ID] = c.ID
	}
	var gone []int
	for i, c := range t.then.Columns {
		later, ok := p.laterColumn(t, c)
		if !ok {
			gone = append(gone, i)
			continue
		}
		restoredID[later.ID], names[strings.ToLower(later.Name)] = c.ID, true
		if later.Name != c.Name {
			def.Columns[i].Name = later.Name
			p.note(Note{"column", def.Name + "." + later.Name, Taken, "its name in the backup is " + c.Name, ""})
		}
	}
	p.rights.FollowColumns(def.ID, restoredID)

	for _, i := range gone {
		c := &def.Columns[i]
		base, role := t.then.Base(t.then.Columns[i])
		if base >= 0 {
			c.Name = role.Name(def.Columns[base].Name)
		}
		if names[strings.ToLower(c.Name)] {
			c.Name = asideName(c.Name, func(name string) bool { return def.Column(name) >= 0 || now.Column(name) >= 0 })
		}
		// A companion that left with its column, or in a retype, shares the fate of that column.
		if base < 0 || now.ColumnByID(def.Columns[base].ID) >= 0 {
			t.columns = append(t.columns, c.ID)
		}
	}
}

// laterColumn finds a column of the backup in the newest definition.
func (p *plan) laterColumn(t *restoredTable, c schema.Column) (schema.Column, bool) {
	now := t.rules
	at := now.Column(c.Name)
	if !now.IsAttached() {
		at = now.ColumnByID(p.lastID(t, c))
	}
	if at < 0 {
		return c, false
	}
	return now.Columns[at], true
}

// lastID follows a column through the versions that the newest state retains. A rename keeps its ID, and a retype its
// name.
func (p *plan) lastID(t *restoredTable, c schema.Column) uint32 {
	retypes := func(change catalog.Change) bool {
		_, inBackup := p.backup.Change(change.ID)
		return !inBackup && rewrite.Retypes(change, c.Name)
	}
	for _, version := range slices.Backward(p.newest.Definitions(t.rules.ID)) {
		at, namesake := version.ColumnByID(c.ID), version.Column(c.Name)
		isNew := namesake >= 0 && version.Columns[namesake].ID >= t.then.NextColumn
		if at < 0 && isNew && slices.ContainsFunc(p.newest.Changes(version.ID), retypes) {
			at = namesake
		}
		if at >= 0 {
			c = version.Columns[at]
		}
	}
	return c.ID
}

// addNeededColumns adds the later columns that a mask, a setting or the subject names, so that those stay in force and
// stop neither queries nor loads. It adds none that a row policy reads, since NULL might pass where the lost values did
// not. Such a policy refuses its readers.
func (p *plan) addNeededColumns(t *restoredTable) {
	now, def := t.rules, t.def
	masked, filtered := p.rights.Policy().RuleColumns(def)
	needed := p.columnsOfSettings(now)
	for _, name := range masked {
		needed[name] = true
	}

	for _, c := range now.Columns {
		name := strings.ToLower(c.Name)
		n := Note{Kind: "column", Name: def.Name + "." + c.Name, Outcome: Absent, Detail: "not restored"}
		if def.Column(name) >= 0 || c.IsCarried() { // the restored rows have carried nothing there
			continue
		}
		// It may have been made from a column that returns, as by SELECT patient AS pid.
		t.strayMask = t.strayMask || slices.Contains(masked, name)
		t.straySubject = t.straySubject || c.ID == now.Subject.Column && len(t.olderColumns()) > 0

		switch {
		case slices.Contains(filtered, name):
			n.Outcome, n.Detail = Waiting, "the backup lacks it, so the row policy that reads it refuses its readers"
			n.Do = "replace the policy, or add the column and fill it"
		case !def.IsAttached() && (needed[name] || now.Identifies(c.ID) && !t.straySubject):
			if def.ID != now.ID {
				c.ID = def.NextColumn
				def.NextColumn++
			}
			def.Columns = append(def.Columns, c)
			n.Detail = "NULL in all rows, with its rules and settings"
		}
		p.note(n)
	}
}

// olderColumns returns those that were dropped, or that the table which has replaced this one lacks.
func (t *restoredTable) olderColumns() (ids []uint32) {
	if !t.dropped || t.rules == nil {
		return t.columns
	}
	for _, c := range t.then.Columns {
		if t.rules.Column(c.Name) < 0 && !t.then.IsCompanion(c) {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

// columnsOfSettings returns, in lower case, the columns whose names stand in a table's newest settings.
func (p *plan) columnsOfSettings(t *schema.Table) map[string]bool {
	declared, _ := measure.Of(p.newest, t) // stored by ID
	var text strings.Builder
	fmt.Fprintf(&text, "%q", declared)
	for _, k := range catalog.Kinds(catalog.TableScope, catalog.Rule) {
		for _, d := range p.newest.Documents(k.Name, t.ID) {
			text.WriteString(d.Body)
		}
	}

	named, settings := map[string]bool{}, strings.ToLower(text.String())
	for _, c := range t.Columns {
		quoted, _ := json.Marshal(strings.ToLower(c.Name)) // cannot fail for a string
		named[strings.ToLower(c.Name)] = strings.Contains(settings, string(quoted))
	}
	return named
}

// followSubject takes the newest subject if the restored columns can carry it. The backup's stays where its identifiers
// return, so that erasures reach them.
func followSubject(t *restoredTable) {
	now, next := t.rules, *t.def
	t.def.Untraced = t.def.Untraced || now.Untraced
	if t.then.OnlyCarries() && !now.ShowsSubject() {
		return // it follows from the query that has made these rows
	}
	if !now.HasSubject() {
		if !t.dropped && !slices.Contains(t.columns, t.def.Subject.Column) {
			t.def.Subject = schema.Subject{}
		}
		return
	}

	next.Subject = now.Subject.WithHashLabels(t.then.Subject.HashLabels()...)
	for _, id := range []*uint32{&next.Subject.Column, &next.Subject.SourceColumn} {
		if *id == 0 {
			continue
		}
		at := next.Column(now.Columns[now.ColumnByID(*id)].Name)
		if at < 0 {
			return
		}
		*id = next.Columns[at].ID
	}
	losesIdentifiers := t.straySubject || t.then.HasSubject() && t.then.ColumnByID(next.Subject.Column) < 0
	if !losesIdentifiers && next.Validate() == nil {
		t.def.Subject = next.Subject
	}
}
