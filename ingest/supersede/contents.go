package supersede

import (
	"cmp"
	"context"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// compareContents counts the results that are unchanged, and the keys that name several patients. Its tuples are the
// two halves of a key's hash, a hash of the row or of its subject, and the mark that says which.
func (c *Comparison) compareContents(ctx context.Context) error {
	sorter := c.newSorter(4, 2)
	defer sorter.close()
	for _, in := range c.inputs {
		if in.compared {
			if err := c.hashContents(ctx, in, sorter); err != nil {
				return err
			}
		}
	}

	var seen struct {
		key             [2]int64
		values, subject int64
		reused          bool
	}
	blank := seen
	return sorter.each(ctx, func(t tuple) error {
		if key := [2]int64(t[:2]); key != seen.key {
			seen = blank
			seen.key = key
		}
		switch hash, how := t[2], mark(t[3]); {
		case how == compareSubject:
			if seen.subject != 0 && seen.subject != hash && !seen.reused {
				c.Reused++
				seen.reused = true
			}
			seen.subject = hash
		case hash != seen.values:
			seen.values = hash
		case how&isOutdated != 0:
			c.Outdated--
			c.Unchanged++
		default:
			c.Amended--
			c.Unchanged++
		}
		return nil
	})
}

func (c *Comparison) hashContents(ctx context.Context, in *input, sorter *tupleSorter) error {
	t := c.req.Table
	hasher, identifiers := newKeyHasher(t), identifyingColumns(t)
	var values []int
	if c.req.Cause == Load {
		values = slices.DeleteFunc(allColumns(t), func(i int) bool { return slices.Contains(c.req.Ignored, i) })
	}

	var buf []byte
	return c.req.eachBatch(ctx, in, slices.Concat(hasher.ordinals, identifiers, values), func(b *cursor) error {
		marks, err := c.marks.of(b.positions)
		for row, m := range marks {
			if m&(compareValues|compareSubject) == 0 {
				continue
			}
			key := hasher.hash(b.columns, row)
			add := func(text []byte, how mark) {
				sorter.add(tuple{int64(key.Hi), int64(key.Lo), int64(xxh3.Hash(text) | 1), int64(how)})
			}

			if m&compareValues != 0 {
				buf = buf[:0]
				for _, at := range values {
					buf = appendCell(buf, b.columns[at], row)
				}
				add(buf, m&(compareValues|isOutdated))
			}
			for _, at := range identifiers {
				if v := b.columns[at]; m&compareSubject != 0 && !v.IsNull(row) {
					buf = v.Value(row).AppendText(buf[:0])
					if person := subject.Canonical(buf); len(person) > 0 {
						add(person, compareSubject)
					}
				}
			}
		}
		return cmp.Or(err, sorter.err)
	})
}

func identifyingColumns(t *schema.Table) []int {
	return slices.DeleteFunc(allColumns(t), func(i int) bool { return !t.Identifies(t.Columns[i].ID) })
}
