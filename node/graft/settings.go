package graft

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/storedjson"
)

func (p *plan) putDocument(kind string, table uint32, name, body string) {
	p.graft.Documents = append(p.graft.Documents, catalog.Document{Kind: kind, Table: table, Name: name, Body: body})
}

func documentsOf(snap *catalog.Snapshot, k catalog.Kind, table uint32) map[string]string {
	bodies := map[string]string{}
	for _, d := range snap.Documents(k.Name, table) {
		bodies[d.Name] = d.Body
	}
	return bodies
}

// takeSettings gives a table its newest documents. Those of a dropped table are gone, so it keeps its own wherever the
// table that has taken its name says nothing.
func (p *plan) takeSettings(t *restoredTable) {
	for _, k := range catalog.Kinds(catalog.TableScope, catalog.Rule, catalog.Personal) {
		was, is := documentsOf(p.backup, k, t.then.ID), map[string]string{}
		if t.dropped {
			maps.Copy(is, was)
		}
		if t.rules != nil {
			for _, d := range p.newest.Documents(k.Name, t.rules.ID) {
				is[d.Name] = p.fit(d, t)
			}
		}

		switch k.Name {
		case catalog.LifecycleKind:
			is[""] = p.lifecycleOf(t, was[""])
		case catalog.UnitsKind:
			is[""] = p.unitsOf(t, was[""], is[""])
		}
		if k.Name == catalog.PublicationKind && is[""] != catalog.UnpublishedBody && p.mustUnpublish(t) {
			p.graft.Documents = append(p.graft.Documents, settings.Unpublished(t.def.ID))
			if is[""] != "" {
				p.noteTable(t.def, Closed, "not published in clear, so other engines do not see it",
					"assay table publish --in-clear "+t.def.Name)
			} else if !settings.IsWithheld(t.def) && lakeview.IsPublished(p.backup, t.then) {
				p.noteTable(t.def, Closed, "unpublished, so other engines do not see it",
					"assay table publish "+t.def.Name)
			}
			continue
		}

		for _, name := range differing(was, is) {
			p.putDocument(k.Name, t.def.ID, name, is[name])
			if k.Class == catalog.Rule {
				object := strings.TrimSuffix(t.def.Name+"/"+name, "/")
				p.note(Note{Kind: k.Noun(), Name: object, Outcome: outcomeOf(is[name])})
			}
		}
	}
}

// fit returns the body of a newest setting for the restored columns.
func (p *plan) fit(d catalog.Document, t *restoredTable) string {
	if t.rules.ID == t.def.ID && slices.Equal(t.rules.Columns, t.def.Columns) {
		return d.Body
	}
	d, lost := settings.Rewrite(d, t.rules, t.def)
	for _, part := range lost {
		p.noteTable(t.def, Waiting, part+" does not fit the restored columns", "set it again")
	}
	return d.Body
}

// unitsOf keeps the backup's unit where the newest may describe other values: for a column that was dropped, or that a
// later statement may have converted.
func (p *plan) unitsOf(t *restoredTable, was, is string) string {
	old, units := map[string]string{}, map[string]string{}
	if cmp.Or(storedjson.Decode(was, &old, "the units"), storedjson.Decode(is, &units, "the units")) != nil {
		p.noteTable(t.def, Waiting, "its units are damaged in the backup or the newest state", "set them again")
		return is
	}

	for i, c := range t.then.Columns {
		name, unit := t.def.Columns[i].Name, old[c.Name]
		if unit == "" || unit == units[name] {
			continue
		}
		converts := func(change catalog.Change) bool {
			text := strings.ToLower(change.Statement)
			names := strings.Contains(text, strings.ToLower(c.Name)) || strings.Contains(text, strings.ToLower(name))
			return change.Kind == "update" && names
		}
		if t.dropped || slices.Contains(t.columns, c.ID) || slices.ContainsFunc(p.undoneChanges(t.def.ID), converts) {
			units[name] = unit
			text, _ := json.Marshal(units) // strings always encode
			is = string(text)
			p.note(Note{"unit", t.def.Name + "." + name, Returned, "the restored values are in " + unit, ""})
		}
	}
	return is
}

// mustUnpublish reports whether other engines would get what was taken from them, or what they never had. They obey no
// closure.
func (p *plan) mustUnpublish(t *restoredTable) bool {
	if t.def.IsView() || t.def.IsAttached() {
		return false
	}
	successor := definitionNamed(p.newest, t.def.Name)
	withdrawn := successor == nil || !lakeview.IsPublished(p.newest, successor)
	if p.mayHoldErased(t) || t.older && !p.wasSetAside(t.then) && withdrawn {
		return true
	}
	return (t.older || len(t.columns) > 0) && !lakeview.IsPublished(p.backup, t.then)
}

func (p *plan) lifecycleOf(t *restoredTable, was string) string {
	stored := lifecycle.Stored(p.newest, cmp.Or(t.rules, t.then).ID)
	if t.rules == nil || stored == "" {
		return was
	}
	newest, err := lifecycle.Of(p.newest, t.rules.ID)
	if err != nil { // the backup's rule might retire periods that the newest one keeps
		p.noteTable(t.def, Waiting, "its lifecycle is damaged", "set it again")
		return stored
	}

	rule := lifecycle.AfterRestore(p.backup, t.then.ID, newest, time.Now())
	if rule.Unconfirmed != nil {
		report := lifecycle.Survey(p.backup, t.then.ID, rule, time.Now())
		detail := "the limit of " + plural.Count(*rule.Unconfirmed, string(rule.Unit)) + " retires nothing for now"
		var expired []string
		for _, period := range report.Periods {
			if period.Place == lifecycle.Expired {
				expired = append(expired, period.Period)
			}
		}
		if len(expired) > 0 {
			detail += "; confirming it retires " + listSome(expired)
		}
		confirm := "assay table lifecycle " + t.def.Name + " " + report.ConfirmFlags()
		p.note(Note{"retention", t.def.Name, Waiting, detail, confirm})
	}
	return rule.Body()
}
