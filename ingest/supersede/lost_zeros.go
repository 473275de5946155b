package supersede

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A numeric key column stores 007 as 7. Once the column is text, the source's next export has the key 007, which no
// longer meets the tombstone of 7. Such a line is a repeat of the deleted row if all its other cells agree.

// suppressPaddedRepeats moves those lines of a file, and marks them in c.settled.
func (c *Comparison) suppressPaddedRepeats(ctx context.Context) error {
	if len(c.req.OnceNumeric) == 0 || c.req.erased != nil || c.req.Arriving[0].Delivery.Reinstates {
		return nil
	}

	deleted := map[xxh3.Uint128]bool{}
	for _, d := range c.req.OnceNumeric {
		// A row that was updated before its deletion is repeated as it was sent, so both tombstones count.
		deletedKeys := map[xxh3.Uint128]bool{}
		for _, shelf := range []schema.Shelf{schema.Deleted, schema.Updated} {
			for _, s := range c.req.Snapshot.RowsOf(d.ID) {
				if s.Shelf() != shelf {
					continue
				}
				err := c.eachUnpadded(ctx, &input{delivery: d, segment: s, shelf: shelf}, func(r plainRow) {
					if shelf == schema.Deleted || deletedKeys[r.key] {
						deletedKeys[r.key], deleted[r.cells] = true, true
					}
				})
				if err != nil && !loss.Confirmed(err) {
					return err
				}
			}
		}
	}

	c.settled = c.newMarks()
	err := c.eachUnpadded(ctx, c.inputs[0], func(r plainRow) {
		if r.wasPadded && deleted[r.cells] {
			c.settle(c.inputs[0], r.position)
			c.Unchanged++
			c.StillDeleted++
		}
	})
	return cmp.Or(err, c.settled.finish(ctx))
}

// plainRow has the hashes of a row whose key is spelled as a numeric column would have stored it.
type plainRow struct {
	position   int64
	key, cells xxh3.Uint128 // cells includes the key
	wasPadded  bool
}

func (c *Comparison) eachUnpadded(ctx context.Context, in *input, visit func(plainRow)) error {
	t := c.req.Table
	key := t.KeyOrdinals()
	others := slices.DeleteFunc(allColumns(t), func(at int) bool {
		return slices.Contains(key, at) || slices.Contains(c.req.Ignored, at)
	})

	var text []byte
	return c.req.eachBatch(ctx, in, allColumns(t), func(b *cursor) error {
		for row, position := range b.positions {
			r := plainRow{position: position}
			text = text[:0]
			for _, at := range key {
				v := b.columns[at]
				if !v.Type.IsText() || v.IsNull(row) {
					text = appendCell(text, v, row)
					continue
				}
				plain := subject.PlainNumber(bytes.TrimSpace(v.Bytes(row)))
				r.wasPadded = r.wasPadded || len(plain) < len(v.Bytes(row))
				text = appendText(text, plain)
			}
			r.key = xxh3.Hash128(text)
			for _, at := range others {
				text = appendCell(text, b.columns[at], row)
			}
			r.cells = xxh3.Hash128(text)
			visit(r)
		}
		return nil
	})
}
