package physical

import (
	"slices"

	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// testColumns are the columns that say which test a result is of. Statistics cannot tell that a hospital has one name
// and one unit for nearly every test, but the table's measure can. Only estimates rely on that.
type testColumns struct {
	test       uint32   // 0 if the table has no measure
	dependents []uint32 // the name and the unit
}

func (b *builder) testColumnsOf(t *schema.Table) (out testColumns) {
	if b.opts.Measure == nil {
		return out
	}
	declared, ok := b.opts.Measure(t)
	if !ok {
		return out
	}
	name := measure.LikelyName(declared, t.Columns)
	for _, c := range t.Columns {
		switch c.Name {
		case declared.Test:
			out.test = c.ID
		case name, declared.Unit:
			out.dependents = append(out.dependents, c.ID)
		}
	}
	return out
}

func (c testColumns) followsTest(id uint32) bool { return slices.Contains(c.dependents, id) }
