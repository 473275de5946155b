package catalog

import (
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// ErasedKind is the kind of the records that list erased people. The machine reads only their version.
const ErasedKind = "erased"

// checkScreened refuses rows that were not checked against the latest list of erased people.
func (s *state) checkScreened(d *Delivery, def *schema.Table) error {
	if !def.HasSubject() || def.IsAttached() || d.Screened >= s.head().Records(ErasedKind).Version() {
		return nil
	}
	return ErrErasedMeanwhile()
}

// ErrErasedMeanwhile refuses a write that began before an erasure. Its code makes a spooled load convert again.
func ErrErasedMeanwhile() error {
	return errs.New(errs.Conflict, errcode.TableChanged,
		"an erasure began while the rows were written; nothing was stored").
		WithHint("send the file or the statement again")
}

// WithholdIdentifiers removes from a command about a table of people's rows the bounds that the catalog does not prune
// by. Commands stay in logs that nothing rewrites, and a bound is somebody's cell.
func (s *Snapshot) WithholdIdentifiers(c Command) {
	trim := func(def *schema.Table, table uint32, segments *[]schema.Segment) {
		if def == nil {
			def, _ = s.TableByID(table)
		}
		if def == nil || !def.HasSubject() && !def.Untraced && !def.OptOutList {
			return
		}
		*segments = slices.Clone(*segments) // replication may still read them
		for i := range *segments {
			(*segments)[i].Bounds = packed.PruningBounds(def, (*segments)[i].Bounds)
		}
	}
	trimRewrites := func(def *schema.Table, table uint32, rewrites []Rewrite) {
		for i := range rewrites {
			trim(def, table, &rewrites[i].Segments)
		}
	}
	trimCommits := func(def *schema.Table, commits []CommitDelivery) {
		for i := range commits {
			trim(def, 0, &commits[i].Segments)
		}
	}

	switch c := c.(type) {
	case *CommitDelivery:
		trim(c.Table, c.Delivery.Table, &c.Segments)
	case *Supersede:
		def := definitionIn(Cause(c))
		for _, inner := range c.Commands {
			s.WithholdIdentifiers(Unwrap(inner))
		}
		trimRewrites(def, c.Moves.Rows.Change.Table, c.Moves.Rows.Rewrites)
	case *HoldDelivery:
		s.WithholdIdentifiers(&c.Commit)
	case *ReplaceTable:
		s.WithholdIdentifiers(&c.Commit)
	case *Compact:
		trim(nil, c.Table, &c.Segments)
	case *ChangeRows:
		trimRewrites(nil, c.Change.Table, c.Rewrites)
	case *PurgeErased:
		trimRewrites(nil, c.Table, c.Held)
	case *ChangeSegments:
		trimRewrites(c.Retype, c.Rows.Change.Table, c.Rows.Rewrites)
		trimCommits(c.Retype, c.Amendments)
	case *ReplaceFiles:
		def, _ := s.LastDefinition(c.Change.Table)
		for _, p := range c.Patches {
			for i := range p.Segments {
				trim(def, 0, &p.Segments[i].New)
			}
		}
	case *ReloadDelivery:
		s.WithholdIdentifiers(&c.Rows)
	case *RetypeColumn:
		trimRewrites(&c.Table, 0, c.Rows.Rewrites)
		trimCommits(&c.Table, c.Amendments)
	case *RefreshSummary:
		trimCommits(&c.Table, c.Parts)
	}
}

// lateSubjectKind is the kind of the documents of table 0 that name the tables which had rows before they had their
// subject. They outlive the table, as its commands do.
const lateSubjectKind = "late-subject"

func (s *state) noteLateSubject(old, def *schema.Table) {
	retyped := old.HasSubject() && def.ColumnByID(old.Subject.Column) < 0
	hadRows := func() bool { return !s.isEmpty(def.ID) || len(s.documents.heldOf(def.ID)) > 0 }
	if def.HasSubject() && def.Subject.Column != old.Subject.Column && !retyped && hadRows() {
		btree.Set(&s.documents.bodies, tableMarkKey(lateSubjectKind, def.ID), def.Name)
	}
}

func tableMarkKey(kind string, table uint32) documentKey {
	return documentKey{kind: kind, name: strconv.FormatUint(uint64(table), 10)}
}

// LateSubjects names the tables whose identifiers may be in the catalog's log, because they were loaded before they had
// their subject. A carried subject does not count, since the earlier rows lack its column.
func (s *Snapshot) LateSubjects() (names []string) {
	for _, d := range s.Documents(lateSubjectKind, 0) {
		id, _ := strconv.ParseUint(d.Name, 10, 32) // tableMarkKey has written it
		if t, ok := s.LastDefinition(uint32(id)); !ok || !t.OnlyCarries() {
			names = append(names, d.Body)
		}
	}
	return names
}

// Definitions returns the retained versions of a table, newest first.
func (s *Snapshot) Definitions(table uint32) (all []*schema.Table) {
	for e, ok := s.state.tables.byID(table, s.index); ok; e, ok = s.state.tables.byID(table, e.added-1) {
		all = append(all, e.def)
	}
	return all
}

// DroppedTables returns the last definitions of the tables that were dropped within retention.
func (s *Snapshot) DroppedTables() (all []*schema.Table) {
	for _, e := range btree.All(&s.state.tables.versions) {
		if e.dropped && e.removed <= s.index && !e.def.IsView() {
			all = append(all, e.def)
		}
	}
	return all
}
