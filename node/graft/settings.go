package graft

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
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
			maps.Copy(is, documentsOf(p.newest, k, t.rules.ID))
		}

		if k.Name == catalog.LifecycleKind {
			is[""] = p.lifecycleOf(t, was[""])
		}
		if k.Name == catalog.PublicationKind && is[""] == "" && p.mustUnpublish(t) {
			p.putDocument(k.Name, t.def.ID, "", lakeview.Unpublished)
			p.noteTable(t.def, Closed, "unpublished, so other engines do not see it", "assay table publish "+t.def.Name)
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

// mustUnpublish reports whether other engines would get what was taken from them, or what they never had. They obey no
// closure.
func (p *plan) mustUnpublish(t *restoredTable) bool {
	if t.def.IsView() || t.def.IsAttached() || p.newest.Level() < catalog.LevelFailClosed {
		return false
	}
	successor := definitionNamed(p.newest, t.def.Name)
	if t.older && (successor == nil || !lakeview.IsPublished(p.newest, successor)) {
		return true
	}
	return (t.older || len(t.columns) > 0) && !lakeview.IsPublished(p.backup, t.then)
}

func (p *plan) lifecycleOf(t *restoredTable, was string) string {
	newest, stored := lifecycle.Of(p.newest, cmp.Or(t.rules, t.then).ID)
	if t.rules == nil || stored == "" {
		return was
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
