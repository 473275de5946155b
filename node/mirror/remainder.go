package mirror

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// A correction retires a few rows of a merged segment, which must then leave live/. Its remainder, a file with just
// the rows that are still live, stands in for it until compaction splits it. The remainder is written to staging/
// first, so that the other sources' rows are missing only for the time of a move.
//
// A remainder is named like a segment, so an earlier release takes it for an orphan and removes it from live/. Its ID
// is its segment's with the UUID version 8, and ends in a hash of the retired deliveries.

const (
	remainderVersion = 0x80
	stemBytes        = 11
	rewriteEffort    = 4 // how much longer than a copy a rewrite may take before it is detached
)

// remainderStem returns what the IDs of a segment's remainders have in common, given any of them or the segment's.
func remainderStem(id schema.ID) schema.ID {
	id[6] = remainderVersion | id[6]&0x0f
	clear(id[stemBytes:])
	return id
}

func isRemainder(id schema.ID) bool { return id[6]&0xf0 == remainderVersion }

func remainderID(s *schema.Segment) schema.ID {
	var retired []byte
	for _, p := range s.Parts {
		if !p.Live {
			retired = append(retired, p.Delivery[:]...)
		}
	}
	id, sum := remainderStem(s.ID), xxh3.Hash128(retired).Bytes()
	copy(id[stemBytes:], sum[:])
	return id
}

// remainderStep writes the remainder of a segment.
type remainderStep struct {
	step   // whose key is the remainder's in live/
	table  *schema.Table
	staged string
}

// remainderName names the steps that change a segment's remainders in live/; see stalls.attempt.
func remainderName(s *schema.Segment) string { return s.ID.String() + " remainder" }

// addRemainders plans the remainder that a segment needs, if any, and the removal of its others.
func (p *plan) addRemainders(inv *inventory, st step, table *schema.Table, current bool) {
	s, want := &st.segment, remainderStep{step: st, table: table}
	want.key = ""
	if current && s.HasRetiredRows() && s.LiveRows() > 0 {
		file := storage.SegmentFile(remainderID(s))
		if key := path.Join(path.Dir(liveKey(table, s)), file); inv.hasConfirmed(key) {
			want.key = key
		} else {
			want.key, want.staged = key, path.Join(path.Dir(stagingKey(s)), file)
			p.remainders = append(p.remainders, want)
		}
	}

	for _, key := range inv.remaindersOf(s.ID) {
		id, _ := segmentOf(key)
		switch p.knownRemainders[id] = true; {
		case key == want.key, key == want.staged:
		case strings.HasPrefix(key, livePrefix):
			st.live = append(st.live, key)
		default:
			p.deletes = append(p.deletes, deletion{key: key})
		}
	}
	if len(st.live) > 0 {
		p.staleRemainders = append(p.staleRemainders, st)
	}
}

// stageRemainders runs before the evictions. While it has not succeeded, the table's merged segments stay in live/,
// which then lags instead of losing rows. Damage does not hold them back, since retired rows would stay for good.
func (e *executor) stageRemainders(ctx context.Context, p *plan) {
	runAll(ctx, e.parallel, p.remainders, func(r remainderStep) {
		if len(e.inventory.completeCopies(&r.segment)) == 0 {
			return // it is not in live/ either
		}
		if err := e.stageRemainder(ctx, r); err != nil && !errs.Is(err, errs.Corrupt) && !errs.Is(err, errs.NotFound) {
			p.fail(r.segment.Delivery, err)
			p.block(r.step)
		}
	})

	isHeld := func(s step) bool { return s.merged && p.blockedTables[s.slot.table] }
	for _, s := range slices.Concat(p.evictions, p.staleRemainders) {
		if isHeld(s) {
			p.fail(s.segment.Delivery, errInProgress)
		}
	}
	p.evictions = slices.DeleteFunc(p.evictions, isHeld)
	p.staleRemainders = slices.DeleteFunc(p.staleRemainders, isHeld)
}

func (e *executor) stageRemainder(ctx context.Context, r remainderStep) error {
	if e.inventory.hasConfirmed(r.staged) {
		return nil
	}
	name := remainderID(&r.segment).String()
	return e.stalls.attempt(ctx, name, rewriteEffort*r.segment.Bytes, func(ctx context.Context) error {
		e.uploader.recordWriteIntent(r.staged)
		if err := e.files.WriteLiveRows(ctx, r.table, &r.segment, r.staged); err != nil {
			return err
		}
		info, err := e.objects.Head(ctx, r.staged)
		if err == nil {
			e.inventory.add(info)
		}
		return err
	})
}

func (e *executor) evictRemainders(ctx context.Context, p *plan) {
	runAll(ctx, e.parallel, p.staleRemainders, func(s step) {
		name := remainderName(&s.segment)
		err := e.stalls.attempt(ctx, name, 0, func(ctx context.Context) (err error) {
			for _, key := range s.live {
				err = errors.Join(err, e.deleteObject(ctx, key))
			}
			return err
		})
		if e.recordOutcome(p, s.segment.Delivery, name, err); err != nil {
			p.block(s)
		}
	})
}

// placeRemainders moves remainders into live/. It returns those whose segments the mirror lacks.
func (e *executor) placeRemainders(ctx context.Context, p *plan, all []remainderStep) (waiting []remainderStep) {
	var ready []remainderStep
	for _, r := range all {
		if len(e.inventory.completeCopies(&r.segment)) == 0 {
			waiting = append(waiting, r)
		} else if p.blocksRemainder(&r.segment) {
			p.fail(r.segment.Delivery, errInProgress)
		} else {
			ready = append(ready, r)
		}
	}

	runAll(ctx, e.parallel, ready, func(r remainderStep) {
		if err := e.stageRemainder(ctx, r); err != nil {
			p.fail(r.segment.Delivery, err)
			return
		}
		name := remainderName(&r.segment)
		err := e.stalls.attempt(ctx, name, r.segment.Bytes, func(ctx context.Context) error { return e.place(ctx, r) })
		e.recordOutcome(p, r.segment.Delivery, name, err)
	})
	return waiting
}

// blocksRemainder reports whether live/ may still have another version of a segment's live rows.
func (p *plan) blocksRemainder(s *schema.Segment) bool {
	return p.blockedTables[s.Table] || p.mover.blocks(step{slot: slot{table: s.Table}, merged: true}) ||
		slices.ContainsFunc(s.Parts, func(part schema.Part) bool {
			return part.Live && p.blockedSlots[p.slotOf(s.Table, part.Source, part.Period)]
		})
}

func (e *executor) place(ctx context.Context, r remainderStep) error {
	info, err := e.objects.Head(ctx, r.staged)
	if errs.Is(err, errs.NotFound) {
		e.inventory.remove(r.staged)
	}
	if err != nil {
		return err
	}

	if err := e.uploader.copy(ctx, schema.Segment{ID: r.segment.ID, Bytes: info.Bytes}, r.staged, r.key); err != nil {
		return err
	}
	return e.deleteObject(ctx, r.staged)
}

// remaindersOf returns the keys of all objects that may be remainders of a segment.
func (inv *inventory) remaindersOf(segment schema.ID) (keys []string) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for key := range inv.remainders[remainderStem(segment)] {
		keys = append(keys, key)
	}
	return keys
}

// hasConfirmed reports whether an object is known to have been written whole.
func (inv *inventory) hasConfirmed(key string) bool {
	id, _ := segmentOf(key)
	return slices.ContainsFunc(inv.allCopies(id), func(i object.Info) bool { return i.Key == key && i.Bytes > 0 })
}

// checkRemainders verifies the remainders of a segment by their own checksums.
func (v *verification) checkRemainders(ctx context.Context, s *schema.Segment) error {
	for _, key := range v.inventory.remaindersOf(s.ID) {
		w, stop := v.inventory.watch(key)
		var err error
		if v.inventory.hasConfirmed(key) {
			err = v.m.iceberg.Check(ctx, key)
		}
		damaged := errs.Is(err, errs.Corrupt) || errs.Is(err, errs.NotFound) && v.tracksPasses()
		if damaged && v.inventory.invalidateUntouched(w) {
			v.damaged = true
			v.found(key, err)
		}
		if stop(); err != nil && !damaged && !errs.Is(err, errs.NotFound) {
			return err
		}
	}
	return nil
}
