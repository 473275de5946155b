package supersede

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// A version of a deleted result that arrived after the DELETE is merely superseded or repeated. Only the key ties it to
// its tombstone, so it is suppressed when that key goes.

// separates reports whether two rows that had one key may have two now.
func separates(former, next *schema.Table) bool {
	return !next.HasKey() || slices.ContainsFunc(next.KeyOrdinals(), func(at int) bool {
		c := next.Columns[at]
		return !slices.Contains(former.Key.ColumnIDs(), c.ID) ||
			former.Columns[former.ColumnByID(c.ID)].Collation != c.Collation
	})
}

// suppressUnderFormerKey moves those rows, and marks them in c.settled.
func (c *Comparison) suppressUnderFormerKey(ctx context.Context) error {
	former, _ := c.req.Snapshot.TableByID(c.req.Table.ID)
	if c.req.Cause != NewKey || !former.HasKey() {
		return nil
	}
	c.settled = c.newMarks()
	stubs, err := c.suppressStubs(ctx, former)
	if err != nil {
		return err
	}
	hasDeletions := slices.ContainsFunc(c.inputs, func(in *input) bool { return isDeleted(in.shelf) })
	if !hasDeletions || !separates(former, c.req.Table) {
		return c.settled.finish(ctx)
	}

	sorter := newTupleSorter(c.req.Sort, 3, 2)
	defer sorter.close()
	if err := c.collectFromDeleted(ctx, former, sorter); err != nil {
		return err
	}

	var deleted [2]int64 // the key, from a deleted version down to one that counts
	err = sorter.each(ctx, func(t tuple) error {
		switch key, in := [2]int64(t[:2]), c.inputAt(t[2]); {
		case isDeleted(in.shelf):
			deleted = key
		case in.shelf == schema.Current:
			deleted = [2]int64{}
		case key == deleted && !isOutOfPlay(in.shelf) && !stubs[t[2]]:
			c.settle(in, t[2])
			c.Suppressed++
		}
		return nil
	})
	return cmp.Or(err, c.settled.finish(ctx))
}

// settle suppresses a row before the keys are compared.
func (c *Comparison) settle(in *input, position int64) {
	c.move(version{input: in, position: position}, schema.Suppressed)
	c.settled.add(position, moveTo(schema.Suppressed))
}

// collectFromDeleted adds the keys and positions of the deleted rows and of those below them, the highest first.
func (c *Comparison) collectFromDeleted(ctx context.Context, former *schema.Table, out *tupleSorter) error {
	req := Request{Store: c.req.Store, Table: former}
	hasher, deleted := newKeyHasher(former), newKeyFilter(c.rows, c.req.Sort.MemoryBytes/8)
	highestFirst := slices.SortedFunc(slices.Values(c.inputs), func(a, b *input) int {
		return cmp.Or(Order(b.delivery, a.delivery), cmp.Compare(a.shelf, b.shelf))
	})

	for _, in := range highestFirst {
		err := req.eachBatch(ctx, in, hasher.ordinals, func(b *cursor) error {
			for row, h := range hasher.all(b) {
				if isDeleted(in.shelf) {
					deleted.add(h)
				}
				if !isMissing(h) && deleted.mayHave(h) {
					out.add(tuple{int64(h.Hi), int64(h.Lo), b.positions[row]})
				}
			}
			return out.err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// clearShelves lets all rows count that no statement has removed.
func (c *Comparison) clearShelves(ctx context.Context) error {
	for _, in := range c.inputs {
		if in.role == leaving || in.shelf == schema.Current || isOutOfPlay(in.shelf) {
			continue
		}
		err := c.req.eachBatch(ctx, in, nil, func(b *cursor) error {
			settled, err := c.settled.of(b.positions)
			for row, m := range settled {
				if m == 0 {
					c.move(version{input: in, position: b.positions[row]}, schema.Current)
				}
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
