package access

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// A table is often cleaned before it is shared, and rules are written for what it holds then. So a reader's history of
// a table about people begins where their sight of it last widened.
//
// Each edit compares what users see before and after it, and notes the moment in records of catalog.SightKind: one for
// each user, by table ID, where 0 stands for all tables. Earlier releases note nothing. The baseline record therefore
// says up to when the notes may have gaps.

// moment is a point in the catalog's history. A restore issues indexes again, so in a later epoch the time counts.
type moment struct {
	Epoch uint64 `json:"epoch"`
	Index uint64 `json:"index"`
	At    int64  `json:"at"` // Unix microseconds
}

func momentOf(snap *catalog.Snapshot, index uint64) moment {
	return moment{snap.Epoch(), index, time.Now().UnixMicro()}
}

func (m moment) indexIn(snap *catalog.Snapshot) uint64 {
	if m.Epoch == snap.Epoch() || m.Index == 0 {
		return m.Index
	}
	if then, err := snap.AtTime(m.At); err == nil {
		return then.Index()
	}
	return 0 // it is past retention
}

const baselineName = "baseline"

type baseline struct {
	moment
	Final bool   `json:"final,omitempty"` // every edit since has left notes
	Edit  uint64 `json:"edit"`            // until then, it made the record change with each edit
}

// baselineOf moves the stored baseline up to the policy's last change, if that has left no notes.
func baselineOf(snap *catalog.Snapshot) (b baseline) {
	notes, edited := snap.Records(catalog.SightKind), snap.Records(recordKind).Version()
	body, exists := notes.Get(baselineName)
	isUnknown := !exists || storedjson.Decode(body, &b, "the baseline") != nil // the last change hides the most history
	if isUnknown || !b.Final && notes.Version() < edited {
		b.moment = momentOf(snap, edited)
	}
	return b
}

// appendBaseline marks a command's changes to the policy as noted, and reports whether there are any.
func appendBaseline(cmd *catalog.WriteRecords, snap *catalog.Snapshot) bool {
	changes := slices.ContainsFunc(cmd.Put, func(r catalog.Record) bool {
		old, _ := snap.Records(r.Kind).Get(r.Name)
		return r.Kind == recordKind && r.Body != old
	})
	if b := baselineOf(snap); changes && !b.Final {
		b.Final, b.Edit = true, snap.Index()
		cmd.Put = append(cmd.Put, sightRecord(baselineName, b))
	}
	return changes
}

func sightRecord(name string, v any) catalog.Record {
	body, _ := json.Marshal(v) // cannot fail for numbers
	return catalog.Record{Kind: catalog.SightKind, Name: name, Body: string(body)}
}

func widenings(snap *catalog.Snapshot, userID string) map[uint32]moment {
	byTable := map[uint32]moment{}
	body, _ := snap.Records(catalog.SightKind).Get(userID)
	if storedjson.Decode(body, &byTable, "the widenings") != nil { // any right may have widened just now
		byTable[0] = momentOf(snap, snap.Index())
	}
	return byTable
}

// appendSights notes whose sight the edit widens.
func (e *Edit) appendSights(cmd *catalog.WriteRecords) {
	if !appendBaseline(cmd, e.snap) || e.keepsSights {
		return
	}
	before, after := e.actor.policy, e.policy.WithRulesOf(&e.policy)

	var watched, ruledAnew []*schema.Table
	for _, t := range append(e.snap.Tables(), e.snap.DroppedTables()...) {
		if t.IsAboutPeople() || t.Summary || before.Protects(t) || after.Protects(t) {
			watched = append(watched, t)
		}
		if !slices.Equal(before.rowPoliciesOn(t), after.rowPoliciesOn(t)) ||
			!slices.Equal(before.masksOn(t), after.masksOn(t)) {
			ruledAnew = append(ruledAnew, t)
		}
	}

	for _, t := range ruledAnew {
		if before.HasRulesOn(t) {
			cmd.Put = append(cmd.Put, sightRecord(formerRulesName(t), momentOf(e.snap, e.snap.Index())))
		}
	}

	for _, u := range after.Users() {
		then, now := before.For(u.Principal()), after.For(u.Principal())
		tables := ruledAnew
		if then.user != now.user || !slices.Equal(then.roles, now.roles) || !slices.Equal(then.lapsed, now.lapsed) {
			tables = watched
		}
		if ids := widenedTables(then, now, tables); len(ids) > 0 {
			cmd.Put = append(cmd.Put, e.noteWidening(u, ids))
		}
	}
	for _, u := range before.Users() {
		if _, stays := after.UserByID(u.ID); !stays {
			cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.SightKind, Name: u.ID})
		}
	}
}

// formerRulesName names the record which says that a table has had other masks or row policies.
func formerRulesName(t *schema.Table) string { return fmt.Sprint("rules of ", t.ID) }

// WasRestricted reports whether rules have hidden a part of a table, even if it has none today.
func WasRestricted(snap *catalog.Snapshot, t *schema.Table) bool {
	notes := snap.Records(catalog.SightKind)
	if _, noted := notes.Get(formerRulesName(t)); noted {
		return true
	}

	// Release 0.4 has noted only whose sight widened when a rule was dropped. Thousands of records need not be decoded
	// to find a key.
	key := fmt.Sprintf(`"%d":`, t.ID)
	for _, body := range notes.Prefix("") {
		if strings.Contains(body, key) {
			return true
		}
	}
	return false
}

func widenedTables(then, now *Rights, tables []*schema.Table) (ids []uint32) {
	if now.active && !then.active {
		return []uint32{0}
	}
	for _, t := range tables {
		widensInStudy := func(ref StudyRef) bool {
			view := now.InStudy(ref).Table(t)
			return !then.Table(t).Covers(view) && !then.InStudy(ref).Table(t).Covers(view)
		}
		if !now.Holds(Select, t) {
			continue
		}
		view := now.Table(t)
		widensByChoice := len(view.OtherStudies) > 0 && slices.ContainsFunc(now.Studies(), widensInStudy)
		if widensByChoice || !then.Table(t).Covers(view) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

func (e *Edit) noteWidening(u *User, tables []uint32) catalog.Record {
	byTable := widenings(e.snap, u.ID)
	maps.DeleteFunc(byTable, func(_ uint32, m moment) bool {
		return m.Epoch == e.snap.Epoch() && m.Index < e.snap.Horizon()
	})
	for _, id := range tables {
		byTable[id] = momentOf(e.snap, e.snap.Index())
	}
	return sightRecord(u.ID, byTable)
}

// HasWidenedSince reports whether the principal has come to see more of a table since a catalog index, at which its
// definition was then. snap is the latest snapshot. It does not look into lists.
func (r *Rights) HasWidenedSince(snap *catalog.Snapshot, index uint64, then, today *schema.Table) bool {
	if r.user == nil {
		return false
	}
	byTable := widenings(snap, r.user.ID)
	start := max(baselineOf(snap).indexIn(snap), byTable[0].indexIn(snap), byTable[today.ID].indexIn(snap))
	if len(without(r.principal.Roles, r.user.Roles...)) > 0 { // nothing says since when its provider gives it those
		start = snap.Index()
	}
	if index < start {
		return true
	}

	// A table's own traits widen it without an edit.
	view, closed := r.Table(today), *today
	closed.Private, closed.Owner, closed.Reference = then.Private, then.Owner, then.Reference
	if then.Protected && !today.Protected {
		closed.Protection = then.Protection
	}
	return !r.Table(&closed).Covers(view)
}

// TableBeforeSight is TableAt for a version from before the principal's sight last widened.
func (r *Rights) TableBeforeSight(t, today *schema.Table, past bool) TableView {
	return (&viewBuilder{Rights: r, table: t, today: withoutInheritedPast(t, today), past: past, unseen: true}).build()
}

func (b *partBuilder) readsAllHistory() bool {
	byName := func(g HeldGrant) bool { return g.Table.ID != 0 }
	return b.manages && b.isSteward() || b.sendsRows() ||
		slices.ContainsFunc(b.grantsIn(b.chain, History, b.current()), byName)
}

func (b *partBuilder) errBeforeSight() error {
	return denied("that version of table %q is from before user %q could see all that it sees now", b.table.Name,
		b.principal.Name).
		WithHint("read a later one, or ask an administrator for GRANT HISTORY ON %s", sqlName(b.current()))
}
