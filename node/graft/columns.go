package graft

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest"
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

// laterColumn finds a column of the backup in the newest definition. A retype gives it another ID.
func (p *plan) laterColumn(t *restoredTable, c schema.Column) (schema.Column, bool) {
	now := t.rules
	at, namesake := now.ColumnByID(c.ID), now.Column(c.Name)
	isNew := namesake >= 0 && t.then.ColumnByID(now.Columns[namesake].ID) < 0
	retypes := func(change catalog.Change) bool {
		_, inBackup := p.backup.Change(change.ID)
		return !inBackup && ingest.Retypes(change, c.Name)
	}
	if now.IsAttached() || at < 0 && isNew && slices.ContainsFunc(p.newest.Changes(now.ID), retypes) {
		at = namesake
	}
	if at < 0 {
		return c, false
	}
	return now.Columns[at], true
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
		switch {
		case def.Column(name) >= 0:
			continue
		case slices.Contains(filtered, name):
			n.Outcome, n.Detail = Waiting, "the backup lacks it, so the row policy that reads it refuses its readers"
			n.Do = "replace the policy, or add the column and fill it"
		case !def.IsAttached() && (needed[name] || now.Identifies(c.ID)):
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
	losesIdentifiers := t.then.HasSubject() && t.then.ColumnByID(next.Subject.Column) < 0
	if !losesIdentifiers && next.Validate() == nil {
		t.def.Subject = next.Subject
	}
}
