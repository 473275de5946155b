package supersede

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// keyReader collects the keys that may have several versions. In most files few do, and filters spare the others the
// sort. Its tuples are the two halves of a hash, and twice the position, plus 1 if the row withdraws its result.
type keyReader struct {
	*Comparison
	hasher *keyHasher
	status status
	sorter *tupleSorter

	net     netChange
	touched keyFilter // the keys that arrive or leave, unless net rules them out
	several keyFilter // those of them that were met again
	bounds  *keyRange // of touched

	hasMetRivals bool // a row that stays has one of the keys, and is not out of play
}

func (c *Comparison) compareKeys(ctx context.Context) error {
	t, filterBytes := c.req.Table, c.req.Sort.MemoryBytes/8
	r := keyReader{
		Comparison: c, hasher: newKeyHasher(t), status: statusOf(t), sorter: newTupleSorter(c.req.Sort, 3, 2),
		touched: newKeyFilter(c.rows, filterBytes), several: newKeyFilter(c.rows, filterBytes),
		bounds: newKeyRange(c.req.Store, t),
	}
	defer r.sorter.close()

	var err error
	if r.net, err = c.findNetChange(ctx, r.hasher); err != nil {
		return err
	}
	changing, err := r.survey(ctx)
	if err == nil && c.rows > 0 {
		err = r.collectStaying(ctx)
	}
	if err == nil && len(changing) > 0 {
		err = r.collectForeign(ctx)
	}
	for i := 0; i < len(changing) && err == nil; i++ {
		err = r.collectChanging(ctx, changing[i])
	}
	if err != nil {
		return err
	}
	return c.rankAll(ctx, r.sorter)
}

// survey notes the keys and dates of the rows that arrive or leave. It returns the inputs that it could read: a
// delivery whose files are lost must stay replaceable.
func (r *keyReader) survey(ctx context.Context) (readable []*input, _ error) {
	t := r.req.Table
	dates := slices.DeleteFunc(slots.DatingColumns(t, allColumns(t)), func(i int) bool {
		return !t.Columns[i].Type.IsTemporal()
	})

	for _, in := range r.inputs {
		footprint := r.footprints.of(in.delivery)
		err := r.req.eachBatch(ctx, in, slices.Concat(dates, r.hasher.ordinals), func(b *cursor) (err error) {
			spread.All(len(b.positions), func() { err = r.surveyKeys(b) }, func() { r.bounds.add(b.columns) }, func() {
				for _, at := range dates {
					footprint.addDates(b.columns[at])
				}
			})
			return err
		})
		in.outlasts = in.outlasts && err == nil
		switch mayBeLost := r.req.Cause == Load || r.req.Cause == Exchange; {
		case err == nil:
			readable = append(readable, in)
		case !mayBeLost || !loss.Confirmed(err):
			return nil, err
		case in.role == leaving && (r.lost == nil || Order(in.delivery, r.lost) > 0):
			r.lost = in.delivery
		}
	}
	return readable, nil
}

func (r *keyReader) surveyKeys(b *cursor) error {
	settled, err := r.settled.of(b.positions)
	if err != nil {
		return err
	}
	for row, h := range r.hasher.all(b) {
		switch ok := !isMissing(h); {
		case !ok && b.in.role == arriving && !isOutOfPlay(b.in.shelf) && settled[row] == 0:
			return r.errMissingKey(b.in.delivery)
		case ok && r.net.mayAffect(h) && r.touched.add(h):
			r.several.add(h)
		}
	}
	return nil
}

func (c *Comparison) errMissingKey(d *catalog.Delivery) error {
	e := errs.New(errs.Meaning, "missing-key", "a row has NULL or empty text in its key (%s); nothing was changed",
		strings.Join(c.req.Table.KeyNames(), ", "))
	if e.MySQL = 1048; c.req.Cause != Statement {
		e.WithHint("it is in delivery %s; UPDATE or DELETE such rows, or send their file again", d.ID)
	}
	return e
}

// collectStaying reads the shelves that can bear on the outcome.
func (r *keyReader) collectStaying(ctx context.Context) error {
	switch {
	case !r.req.KeepsKeys:
		return r.collectShelves(ctx, func(schema.Shelf) bool { return true })
	case r.req.Updates: // see keepOriginals
		return r.collectShelves(ctx, func(s schema.Shelf) bool { return s == schema.Updated })
	}

	// A DELETE needs current rows only to tell whose earlier versions the shelved ones are; see deleteVersions.
	err := r.collectShelves(ctx, func(s schema.Shelf) bool { return s != schema.Current })
	if err != nil || !r.hasMetRivals {
		return err
	}
	return r.collectShelves(ctx, func(s schema.Shelf) bool { return s == schema.Current })
}

// collectShelves reads the segments that are within reach, and may hold one of the keys.
func (r *keyReader) collectShelves(ctx context.Context, wanted func(schema.Shelf) bool) error {
	changing := slices.Concat(r.req.Arriving, r.req.Leaving)
	leaves := map[[2]schema.ID]*input{}
	for _, in := range r.inputs {
		leaves[[2]schema.ID{in.delivery.ID, in.segment.ID}] = in
	}

	for _, d := range r.req.Staying {
		reaches := func(rows Rows) bool { return r.footprints.of(rows.Delivery).reaches(r.footprints.of(d)) }
		if r.req.Cause != Statement && !slices.ContainsFunc(changing, reaches) && !r.exportReaches(d) {
			continue
		}
		r.Periods = append(r.Periods, d.Period)

		// What is superseded stays so when later rows are only added. That is most of a cumulative source.
		onlyLater := len(r.req.Leaving) == 0 && !r.footprints.isReassigned(d) &&
			!slices.ContainsFunc(changing, func(rows Rows) bool { return Order(rows.Delivery, d) < 0 })
		stays := Rows{Delivery: d, Only: map[schema.ID]*roaring.Bitmap{}}
		stays.Segments = slices.DeleteFunc(r.req.Snapshot.RowsOf(d.ID), func(s schema.Segment) bool {
			if in := leaves[[2]schema.ID{d.ID, s.ID}]; in != nil && in.only == nil {
				return true
			} else if in != nil {
				stays.Only[s.ID] = roaring.Flip(in.only, 0, uint64(s.Rows))
			}
			settled := onlyLater && (s.Shelf() == schema.Superseded || s.Shelf() == schema.Repeated)
			return settled || !wanted(s.Shelf()) || r.lost == nil && r.bounds.rulesOut(ctx, &s)
		})
		for _, in := range r.addInputs(stays, staying) {
			// Two lost months must not keep each other from being sent again.
			err := r.collectMatches(ctx, in)
			if loss.Confirmed(err) && d.KeepsDeletions() {
				return errs.New(errs.Conflict, "deletions-lost", "the deletions of period %q are lost", d.Period).
					WithHint("have a steward revert delivery %s, and repeat the DELETE after the load", d.ID)
			}
			if err != nil && (r.lost == nil || !loss.Confirmed(err)) {
				return fmt.Errorf("read the keys of period %q: %w", d.Period, err)
			}
		}
	}
	slices.Sort(r.Periods)
	r.Periods = slices.Compact(r.Periods)
	return nil
}

func (r *keyReader) collectForeign(ctx context.Context) error {
	for _, rows := range r.req.Foreign {
		rows.Segments = slices.DeleteFunc(slices.Clone(rows.Segments), func(s schema.Segment) bool {
			return s.IsShelved() || r.bounds.rulesOut(ctx, &s)
		})
		for _, in := range r.addInputs(rows, foreign) {
			err := r.collectMatches(ctx, in)
			if err != nil && !loss.Confirmed(err) {
				return fmt.Errorf("read the keys of other deliveries: %w", err)
			}
		}
	}
	return nil
}

func (r *keyReader) exportReaches(d *catalog.Delivery) bool {
	reaches := slices.ContainsFunc(r.req.Export, func(period string) bool {
		return r.footprints.of(&catalog.Delivery{Source: d.Source, Period: period}).reaches(r.footprints.of(d))
	})
	r.passedOver = r.passedOver || reaches && r.nearOnly
	return reaches && !r.nearOnly
}

func (r *keyReader) keyAndStatus() []int {
	if r.status.column < 0 {
		return r.hasher.ordinals
	}
	return append(slices.Clone(r.hasher.ordinals), r.status.column)
}

func (r *keyReader) collectMatches(ctx context.Context, in *input) error {
	ordinals := r.hasher.ordinals
	readsStatus := in.shelf == schema.Suppressed // any other shelf tells whether its rows withdraw
	if readsStatus {
		ordinals = r.keyAndStatus()
	}

	return r.req.eachBatch(ctx, in, ordinals, func(b *cursor) error {
		var withdraws []bool
		if readsStatus {
			withdraws = r.status.withdraws(b.columns, len(b.positions))
		}
		hashes := r.hasher.all(b)
		touched := r.touched.mayHaveEach(hashes)
		for row, h := range hashes {
			if !isMissing(h) && (touched[row] || r.lost != nil) {
				r.hasMetRivals = r.hasMetRivals || !isOutOfPlay(in.shelf)
				r.several.add(h)
				r.collect(h, b.positions[row], in.shelf == schema.Withdrawn || readsStatus && withdraws[row])
			}
		}
		return r.sorter.err
	})
}

func (r *keyReader) collectChanging(ctx context.Context, in *input) error {
	ordinals := r.keyAndStatus()
	last := r.req.LastLines.readerFor(r.req.Table, in)
	if last != nil {
		ordinals = slices.Concat(ordinals, last.ordinals())
	}

	ordinary := in.role == arriving && in.shelf == schema.Current
	tombstone := schema.Deleted
	if r.req.Updates {
		tombstone = schema.Updated
	}
	return r.req.eachBatch(ctx, in, ordinals, func(b *cursor) error {
		settled, err := r.settled.of(b.positions)
		if err != nil {
			return err
		}
		withdraws := r.status.withdraws(b.columns, len(b.positions))
		hashes := r.hasher.all(b)
		several := r.several.mayHaveEach(hashes)
		for row, h := range hashes {
			if settled[row] != 0 || !r.net.mayAffect(h) {
				continue
			}
			if last != nil {
				if repeated, err := r.yieldToLastLine(last, b, row, h); err != nil {
					return err
				} else if repeated {
					continue
				}
			}
			switch {
			case ordinary && !withdraws[row] && !several[row]:
				r.New++
			case isMissing(h):
			case in.only != nil && !several[row]: // as decideStatement would
				r.move(version{input: in, position: b.positions[row]}, tombstone)
			default:
				r.collect(h, b.positions[row], withdraws[row])
			}
		}
		return r.sorter.err
	})
}

func (r *keyReader) collect(h xxh3.Uint128, position int64, withdraws bool) {
	if position *= 2; withdraws {
		position++
	}
	r.sorter.add(tuple{int64(h.Hi), int64(h.Lo), position})
}
