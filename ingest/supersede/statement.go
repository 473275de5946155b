package supersede

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// decideStatement refuses a duplicate, and deletes a key that leaves together with its earlier versions. The rows that
// a statement rewrites but does not change both leave and arrive.
func (c *Comparison) decideStatement(ctx context.Context, versions []version) error {
	var count [leaving + 1]int
	for _, v := range versions {
		if v.role != staying || v.shelf == schema.Current {
			count[v.role]++
		}
	}
	if count[arriving] > count[leaving] && count[arriving]+count[staying] > 1 {
		return c.errDuplicate(ctx, versions[0])
	}
	if count[arriving] >= count[leaving] {
		return nil
	}

	deleting := false
	for _, v := range versions {
		if v.role != staying || v.shelf == schema.Current {
			deleting = v.role == leaving &&
				!slices.ContainsFunc(versions, func(o version) bool { return o.role == arriving && o.rank == v.rank })
		}
		if deleting {
			c.move(v, schema.Deleted)
		}
	}
	return nil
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
