package erase

import (
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// survey finds listed people in one table. Files never change, so it reads each only once, however often it looks.
type survey struct {
	eraser   *Eraser
	list     *erasure.List
	subject  schema.Subject
	segments map[schema.ID]*outcome // nil for those that hold nobody
	mentions map[sideFiles]write.Mentions
	damaged  map[schema.ID]error // segments whose rewrite has failed, although they could be searched

	// outdatedAt is set for a materialized view: whatever it had retired by this index was computed with the people.
	outdatedAt uint64
}

// sideFiles identifies a delivery's receipt and rejects.
type sideFiles struct {
	delivery schema.ID
	receipt  string
}

func sideFilesOf(d *catalog.Delivery) sideFiles {
	receipt, _ := d.File(catalog.ReceiptFile)
	return sideFiles{d.ID, receipt.Name}
}

func (e *Eraser) newSurvey(list *erasure.List) *survey {
	return &survey{eraser: e, list: list, segments: map[schema.ID]*outcome{}, mentions: map[sideFiles]write.Mentions{}}
}

// findings is the work that one state of a table calls for.
type findings struct {
	table     *schema.Table
	segments  []schema.Segment // to patch
	heldAs    []*schema.Table  // the definitions of the held deliveries among them
	unsettled []schema.ID      // entries whose side files must be rewritten
	purge     []schema.ID      // see catalog.PurgeErased.Entries
	texts     []catalog.Redaction
	merged    map[schema.ID][]schema.Value // compactions to repeat, with their partitions

	earlier     []schema.Segment      // to patch first, since they have versions under another number
	earlierRows map[schema.ID][]int64 // the positions of those, by segment
	unpaired    int64
	results     []erasure.Entry // of those versions, to add to the list

	hits         map[schema.ID]bool // the deliveries that hold somebody in segments
	counts       erasure.Table
	unattributed int64
	nameless     int64
	elsewhere    map[string]int64 // by source
	spellings    []erasure.Spelling
	positions    []int
	unreadable   error // live rows could not be searched
}

func (f *findings) isClean() bool {
	return !f.needsPatch() && len(f.purge)+len(f.texts)+len(f.merged) == 0
}

func (f *findings) needsPatch() bool { return len(f.earlier)+len(f.segments)+len(f.unsettled) > 0 }

// addTo puts the findings into a job's report.
func (f *findings) addTo(j *erasure.Job) {
	if f.counts != (erasure.Table{Name: f.counts.Name}) {
		if !j.Counted {
			j.Tables = append(j.Tables, f.counts)
		}
		if !slices.Contains(j.Changed, f.table.ID) {
			j.Changed = append(j.Changed, f.table.ID)
		}
	}
	note := func(counts *map[string]int64, rows int64) {
		if *counts == nil {
			*counts = map[string]int64{}
		}
		if rows > 0 {
			(*counts)[f.table.Name] = rows
		}
	}
	wasRenumbered := len(f.earlierRows) > 0 || f.unpaired > 0
	if wasRenumbered && !slices.Contains(j.Renumbered, f.table.ID) {
		j.Renumbered = append(j.Renumbered, f.table.ID)
	}
	note(&j.Unpaired, f.unpaired)
	note(&j.Unattributed, f.unattributed)
	note(&j.Nameless, f.nameless)
	note(&j.Elsewhere, 0)
	for source, rows := range f.elsewhere {
		j.Elsewhere[f.table.Name+" from "+source] = rows
	}
	j.NobodyMatched = len(j.Tables) == 0
}

// countRows counts rows of a live segment. Those on a shelf are earlier versions of results, which no query shows.
func (f *findings) countRows(seg *schema.Segment, rows int64) {
	if seg.IsShelved() {
		f.counts.EarlierRows += rows
	} else {
		f.counts.Rows += rows
	}
}

// noteSpared counts the rows of a delivery that stay, although they may be those of a listed person.
func (f *findings) noteSpared(o *outcome, delivery schema.ID, source string) {
	f.nameless += o.Nameless[delivery]
	f.unattributed += o.Unattributed[delivery]
	rows := o.Elsewhere[delivery]
	if rows == 0 {
		return
	}
	if f.elsewhere == nil {
		f.elsewhere = map[string]int64{}
	}
	f.elsewhere[source] += rows
}

// storedSegments iterates over a table's segments, live or not.
func storedSegments(snap *catalog.Snapshot, table uint32) iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		for _, entries := range []iter.Seq[*catalog.Delivery]{snap.Deliveries(table), snap.Compactions(table)} {
			for d := range entries {
				for seg := range snap.SegmentsOf(d.ID) {
					if !yield(seg) {
						return
					}
				}
			}
		}
	}
}

func (s *survey) look(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) (*findings, error) {
	if s.subject != t.Subject {
		s.subject = t.Subject
		clear(s.segments)
		clear(s.mentions)
	}

	var unseen []schema.Segment
	concerned := func(p schema.Part) bool { return exclude.Concerns(s.list, t, p.Source) }
	for seg := range storedSegments(snap, t.ID) {
		o, seen := s.segments[seg.ID]
		if (!seen || o != nil && o.Unreadable) && slices.ContainsFunc(seg.Parts, concerned) {
			unseen = append(unseen, *seg)
		}
	}
	var unread []*catalog.Delivery
	for d := range snap.Deliveries(t.ID) {
		if _, seen := s.mentions[sideFilesOf(d)]; !seen && !d.Purged && exclude.Concerns(s.list, t, d.Source) {
			unread = append(unread, d)
		}
	}
	slices.Reverse(unread) // so that new ones change only the last piece
	if err := s.searchAll(ctx, snap, t, unseen, unread); err != nil {
		return nil, err
	}

	f := &findings{table: t, counts: erasure.Table{Name: t.Name}, merged: map[schema.ID][]schema.Value{}}
	f.hits, f.unsettled = map[schema.ID]bool{}, rewrite.Unsettled(snap, t.ID)
	if _, exists := snap.TableByID(t.ID); !exists {
		f.counts.Name += " (dropped)"
		s.countRowsAtDrop(snap, f)
	}
	tainted := s.lookAtSegments(snap, f)
	if err := s.lookForEarlier(ctx, snap, f); err != nil {
		return nil, err
	}
	if err := s.lookAtDeliveries(ctx, snap, f, tainted); err != nil {
		return nil, err
	}
	for _, c := range snap.Changes(t.ID) {
		if !c.IsFinal() {
			f.redact(c.ID, c.Statement, s.list.Scrub(c.Statement, nil))
		}
	}
	return f, s.lookAtHeld(ctx, snap, f)
}

func (f *findings) redact(of schema.ID, text, scrubbed string) {
	if scrubbed != text {
		f.texts = append(f.texts, catalog.Redaction{Of: of, Text: scrubbed})
	}
}

// lookAtSegments returns the deliveries that must be purged.
func (s *survey) lookAtSegments(snap *catalog.Snapshot, f *findings) (tainted map[schema.ID]bool) {
	tainted = map[schema.ID]bool{}
	replaced := map[schema.ID]bool{} // entries with such rows in segments that are no longer current
	for seg := range storedSegments(snap, f.table.ID) {
		parts := s.taintedParts(snap, f, seg)
		for _, id := range parts {
			tainted[id] = true
		}
		switch o := s.segments[seg.ID]; {
		case seg.Removed != 0 && (len(parts) > 0 || o != nil && o.Unreadable):
			replaced[seg.Delivery] = true
		case len(parts) > 0 && seg.Parts[0].StoredID() != seg.Delivery:
			f.merged[seg.Delivery] = seg.Partition
		}
	}

	_, exists := snap.TableByID(f.table.ID)
	for c := range snap.Compactions(f.table.ID) {
		keepsInput := slices.ContainsFunc(c.Replaced, func(id schema.ID) bool { return replaced[id] })
		if !exists && replaced[c.ID] {
			taintMerged(snap, c.ID, tainted)
		}
		if keepsInput || !exists && replaced[c.ID] {
			f.purge = append(f.purge, c.ID)
		}
	}
	return tainted
}

// taintedParts notes a segment to patch, or else returns the retired deliveries whose rows must leave it. It counts the
// live rows.
func (s *survey) taintedParts(snap *catalog.Snapshot, f *findings, seg *schema.Segment) (ids []schema.ID) {
	o := s.segments[seg.ID]
	if o == nil {
		if s.outdatedAt == 0 {
			return nil
		}
		o = &outcome{}
	}
	if s.damaged[seg.ID] != nil {
		o = &outcome{Unreadable: true}
	}
	if len(o.Rows) > 0 {
		f.segments = append(f.segments, *seg)
	}
	if o.Unreadable && seg.Removed == 0 {
		f.unreadable = errUnreadable(f.table, seg)
		return nil
	}

	f.positions = append(f.positions, o.Positions...)
	for cell, entries := range o.Spellings {
		for _, e := range entries {
			f.spellings = append(f.spellings, erasure.Spelling{Cell: cell, Entry: *e})
		}
	}
	for _, p := range seg.Parts {
		if p.Live && seg.Removed == 0 {
			f.countRows(seg, o.Rows[p.StoredID()])
			f.noteSpared(o, p.StoredID(), p.Source)
		}
		d, ok := snap.Delivery(p.Delivery)
		if o.Rows[p.StoredID()] > 0 {
			f.hits[p.Delivery] = true
		}
		if ok && d.Removed != 0 && (o.Unreadable || d.Removed <= s.outdatedAt) {
			ids = append(ids, p.Delivery)
		}
	}
	return ids
}

const codeUnreadable = "erasure-incomplete"

func errUnreadable(t *schema.Table, seg *schema.Segment) error {
	return errs.New(errs.Conflict, codeUnreadable, "segment %s of table %q has no intact copy and cannot be searched",
		seg.ID, t.Name).WithHint("assay verify names its files; send them again, or replace them")
}

func (s *survey) mentionsOf(
	ctx context.Context, f *findings, t *schema.Table, d *catalog.Delivery,
) (m write.Mentions, err error) {
	m, seen := s.mentions[sideFilesOf(d)]
	if !seen {
		if m, err = s.eraser.cfg.Writer.FindMentions(ctx, s.list, t, d); err != nil {
			return m, err
		}
		s.mentions[sideFilesOf(d)] = m
	}
	f.positions = append(f.positions, m.Positions...)
	return m, nil
}

func (s *survey) lookAtDeliveries(
	ctx context.Context, snap *catalog.Snapshot, f *findings, tainted map[schema.ID]bool,
) error {
	isOpaque := opaqueFunc(snap, f.table)
	for d := range snap.Deliveries(f.table.ID) {
		if d.Purged {
			continue
		}
		m, err := s.mentionsOf(ctx, f, f.table, d)
		mustGo := tainted[d.ID] || isOpaque(d)
		switch {
		case err != nil:
			return err
		case !mustGo && !f.hits[d.ID] && !m.Any():
			continue
		case !mustGo:
			f.settle(d, m)
		default: // it is retired, and the catalog refuses to purge any other
			f.purge = append(f.purge, d.ID)
		}

		if d.Removed == 0 {
			f.counts.Deliveries++
			f.counts.Rejects += m.Rejects
		} else {
			f.counts.Versions++
		}
	}
	return nil
}

// opaqueFunc returns a test for the deliveries whose statistics may name people that their rows no longer do: those
// retired before the subject was retyped, since a compaction copies their rows without the old column. No revert could
// restore them anyway.
func opaqueFunc(snap *catalog.Snapshot, t *schema.Table) func(*catalog.Delivery) bool {
	var retypedAt uint64
	if t.HasSubject() && len(readingsOf(snap, t)) > 1 {
		for _, c := range snap.Changes(t.ID) {
			if c.Kind == catalog.RetypeKind {
				retypedAt = c.Index
			}
		}
	}
	return func(d *catalog.Delivery) bool {
		return d.Removed != 0 && d.Removed <= retypedAt && len(snap.HostsOf(d.ID)) > 0
	}
}

func (s *survey) lookAtHeld(ctx context.Context, snap *catalog.Snapshot, f *findings) error {
	for _, h := range snap.HeldOf(f.table.ID) {
		d := &h.Delivery
		t, ok := withSubjectOf(h.Definition(), f.table)
		if !ok || !exclude.Concerns(s.list, t, d.Source) {
			continue
		}

		f.redact(d.ID, h.Reason, exclude.New(s.list, t, d.Source).Scrub(h.Reason))
		if !h.Rejected {
			if err := s.lookAtWaiting(ctx, snap, f, t, d); err != nil {
				return err
			}
		} else if len(d.Files) > 0 { // the catalog has forgotten its segments, so they cannot be searched
			f.purge = append(f.purge, d.ID)
		}
	}
	return nil
}

func (s *survey) lookAtWaiting(
	ctx context.Context, snap *catalog.Snapshot, f *findings, t *schema.Table, d *catalog.Delivery,
) (err error) {
	segments, rows := stored.Segments(snap, d.ID), int64(0)
	var hit []schema.Segment
	for i := range segments {
		seg := &segments[i]

		o, seen := s.segments[seg.ID]
		if !seen {
			if o, err = s.eraser.searchSegment(ctx, s.list, []*schema.Table{t}, *seg); err != nil {
				return err
			}
		}
		if o != nil && o.Unreadable || s.damaged[seg.ID] != nil {
			f.unreadable = errUnreadable(t, seg)
			return nil //nolint:nilerr // the report names it, and the other deliveries go on
		}
		if s.segments[seg.ID] = o; o == nil {
			continue
		}
		f.noteSpared(o, d.ID, d.Source)
		if len(o.Rows) > 0 {
			hit = append(hit, *seg)
			rows += o.Rows[d.ID]
			f.positions = append(f.positions, o.Positions...)
		}
	}

	m, err := s.mentionsOf(ctx, f, t, d)
	if d.Unsettled {
		f.unsettled = append(f.unsettled, d.ID)
	}
	if rows > 0 || m.Any() {
		f.settle(d, m)
		f.segments, f.heldAs = append(f.segments, hit...), append(f.heldAs, t)
		f.counts.Held++
		f.counts.Rows += rows
		f.counts.Rejects += m.Rejects
	}
	return err
}

// settle notes a delivery whose side files mention somebody, unless it is unsettled anyway.
func (f *findings) settle(d *catalog.Delivery, m write.Mentions) {
	if m.Any() && !d.Unsettled {
		f.unsettled = append(f.unsettled, d.ID)
	}
}

// keepsHistory reports whether no version must be purged. A rejected delivery never was one.
func keepsHistory(snap *catalog.Snapshot, all []*findings) bool {
	return !slices.ContainsFunc(all, func(f *findings) bool { return slices.ContainsFunc(f.purge, snap.References) })
}
