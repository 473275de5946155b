package supersede

import (
	"context"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Move is the rows of one stored delivery that change their shelves.
type Move struct {
	Delivery *catalog.Delivery
	Hits     map[schema.ID]bool // the segments that have them, except for those that leave anyway
	Rows     int64
	Deleted  int64 // of those in Hits

	inputs   []*input
	promotes bool
}

// Moves lists the stored deliveries that need a new version.
func (c *Comparison) Moves() (all []*Move) {
	byDelivery := map[schema.ID]*Move{}
	for _, in := range c.inputs {
		if in.spool != nil || in.moves == [schema.NumShelves]int64{} {
			continue
		}
		m := byDelivery[in.delivery.ID]
		if m == nil {
			m = &Move{Delivery: in.delivery, Hits: map[schema.ID]bool{}}
			byDelivery[in.delivery.ID], all = m, append(all, m)
		}

		m.inputs = append(m.inputs, in)
		m.promotes = m.promotes || in.moves[schema.Current] > 0
		for _, rows := range in.moves {
			m.Rows += rows
		}
		if in.role != leaving {
			m.Hits[in.segment.ID] = true
			m.Deleted += in.moves[schema.Deleted]
		}
	}
	return all
}

// WriteSpool fills a draft with the rows of the file that arrives.
func (c *Comparison) WriteSpool(ctx context.Context, draft *storage.Draft) error {
	w := c.newMover()
	defer w.close()
	c.inputs[0].retained = sink.Sorts(c.req.Table)
	if err := sink.Write(ctx, c.req.Sort, draft, c.req.Table, w.currentRows(c.inputs[0])); err != nil {
		return err
	}
	return w.shelver.write(ctx, draft, untracked)
}

// WriteMove fills a draft with the rows of the replaced segments, which include m.Hits. Unless it can patch them,
// it adds the rows to totals.
func (c *Comparison) WriteMove(
	ctx context.Context, m *Move, replaced []schema.Segment, draft *storage.Draft, totals *sink.Totals,
) error {
	inputs := slices.Clone(m.inputs)
	for _, s := range replaced {
		if !m.Hits[s.ID] { // no position from c.rows on has a mark
			inputs = append(inputs, &input{delivery: m.Delivery, segment: s, shelf: s.Shelf(), first: c.rows})
		}
	}

	isUnsorted := func(in *input) bool {
		return in.shelf == schema.Current && in.role != leaving && catalog.PredatesSortKey(c.req.Table, &in.segment)
	}
	if !m.promotes && !slices.ContainsFunc(inputs, isUnsorted) {
		return c.patch(ctx, inputs, draft)
	}

	w := c.newMover()
	defer w.close()
	if err := sink.Write(ctx, c.req.Sort, draft, c.req.Table, totals.Track(w.currentRows(inputs...))); err != nil {
		return err
	}
	return w.shelver.write(ctx, draft, totals.Sum)
}

// patch copies the rows of each input to their shelves. It needs no sort, since current segments only lose rows.
func (c *Comparison) patch(ctx context.Context, inputs []*input, draft *storage.Draft) error {
	var copies [schema.NumShelves][]storage.Copy
	for _, in := range inputs {
		marks, err := c.marks.inRange(in.first, in.segment.Rows)
		if err != nil {
			return err
		}
		moved := roaring.New()
		for shelf := range schema.NumShelves {
			if in.moves[shelf] > 0 {
				rows := positionsWith(marks, moveTo(shelf))
				copies[shelf] = append(copies[shelf], storage.Copy{
					Segment: in.segment, Rows: rows, Partition: shelf.Partition(),
				})
				moved.Or(rows)
			}
		}
		if in.role != leaving {
			copies[in.shelf] = append(copies[in.shelf], storage.CopyWithout(in.segment, moved))
		}
	}
	return draft.Patch(ctx, &storage.Patch{Copies: slices.Concat(copies[:]...)})
}

func positionsWith(marks []mark, wanted mark) *roaring.Bitmap {
	rows := roaring.New()
	for row, m := range marks {
		if m == wanted {
			rows.AddInt(row)
		}
	}
	return rows
}

// mover reads inputs, and applies their marks.
type mover struct {
	*Comparison
	shelver shelver
	open    *cursor
}

func (c *Comparison) newMover() *mover {
	return &mover{Comparison: c, shelver: shelver{dir: c.req.Sort.TempDir, table: c.req.Table}}
}

func (w *mover) close() {
	w.open.close()
	w.shelver.close()
}

// currentRows streams the rows that count, and passes the others to the shelver.
func (w *mover) currentRows(inputs ...*input) storage.Stream {
	t := w.req.Table
	ordinals := withLineOrdinal(t, allColumns(t))
	return func(ctx context.Context) (_ *batch.Batch, err error) {
		for len(inputs) > 0 {
			if w.open == nil {
				if w.open, err = openCursor(ctx, w.req.Store, t, inputs[0], ordinals); err != nil {
					return nil, err
				}
			}
			if more, err := w.open.next(ctx); err != nil {
				return nil, err
			} else if !more {
				w.open.close()
				w.open, inputs = nil, inputs[1:]
			} else if b, err := w.divide(w.open); err != nil || b.Len > 0 {
				return b, err
			}
		}
		return nil, nil
	}
}

func (w *mover) divide(b *cursor) (*batch.Batch, error) {
	if b.in.spool != nil && b.in.moves == [schema.NumShelves]int64{} {
		return b.wholeRows(), nil
	}
	marks, err := w.marks.of(b.positions)
	if err != nil {
		return nil, err
	}
	unmarked := b.in.shelf
	if b.in.role == leaving {
		unmarked = dropped
	}
	return w.shelver.divide(b.wholeRows(), func(row int) schema.Shelf {
		if to := marks[row]; to != 0 {
			return schema.Shelf(to - 1)
		}
		return unmarked
	})
}
