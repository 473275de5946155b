package supersede

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// decideStatement refuses a duplicate, and leaves the tombstones of a key. The rows that a statement rewrites but does
// not change both leave and arrive.
func (c *Comparison) decideStatement(ctx context.Context, versions []version, foreigners int) error {
	var count [leaving + 1]int
	for _, v := range versions {
		if v.role != staying || v.shelf == schema.Current {
			count[v.role]++
		}
	}
	if count[arriving] > count[leaving] && count[arriving]+count[staying]+foreigners > 1 {
		return c.errDuplicate(ctx, versions[0])
	}

	if vanishes := count[arriving] < count[leaving]; c.req.Updates {
		c.keepOriginals(versions, vanishes)
	} else if vanishes {
		c.deleteVersions(versions)
	}
	return nil
}

// rewritten returns the row that takes the place of one that leaves, or nil.
func rewritten(versions []version, old version) *version {
	return find(versions, func(v *version) bool { return v.role == arriving && v.rank == old.rank })
}

// keepOriginals keeps each row as it was before its first UPDATE.
func (c *Comparison) keepOriginals(versions []version, vanishes bool) {
	for _, v := range versions {
		if v.role != leaving {
			continue
		}
		next := rewritten(versions, v)
		changes := next == nil && vanishes || next != nil && next.values != v.values
		isKept := func(o *version) bool { return o.rank == v.rank && o.shelf == schema.Updated }
		if changes && find(versions, isKept) == nil {
			c.move(v, schema.Updated)
		}
	}
}

// deleteVersions deletes a row together with its earlier versions, and with the later ones that it has overruled.
func (c *Comparison) deleteVersions(versions []version) {
	deleting := false
	for _, v := range versions {
		if v.role != staying || v.shelf == schema.Current {
			deleting = v.role == leaving && rewritten(versions, v) == nil
		}
		if deleting && !isOutOfPlay(v.shelf) || v.shelf == schema.Overruled {
			c.move(v, schema.Deleted)
		}
	}
}

// errDuplicate quotes the key, as MySQL does, unless that could show a patient to somebody who sees pseudonyms.
func (c *Comparison) errDuplicate(ctx context.Context, v version) error {
	t := c.req.Table
	var cells []string
	err := c.req.eachBatch(ctx, v.input, t.KeyOrdinals(), func(b *cursor) error {
		if row, found := slices.BinarySearch(b.positions, v.position); found {
			for _, at := range t.KeyOrdinals() {
				cell := "..."
				if !t.Identifies(t.Columns[at].ID) {
					cell = b.columns[at].Value(row).String()
				}
				cells = append(cells, cell)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	e := errs.New(errs.Conflict, "duplicate-key", "Duplicate entry '%.200s' for key '%s.PRIMARY'",
		strings.Join(cells, "-"), t.LocalName()).
		WithHint("nothing was changed; amend a result with UPDATE, or load it in a file")
	e.MySQL = 1062
	return e
}
