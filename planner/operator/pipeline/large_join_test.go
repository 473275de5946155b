package pipeline_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// Several workers insert into one table, where keys repeat within and between their ranges of rows.
func TestLargeJoinsAgainstMap(t *testing.T) {
	testtier.Integration(t, "takes long")
	probe := newMemory(23, 40_000, 4096, false)
	left, right := valuesOf(probe.batches), valuesOf(newMemory(24, 40_000, 4096, false).batches)
	for _, c := range []joinCase{
		{keys: []int{colPatient}}, {keys: []int{colLong, colKey}}, {keys: []int{colPatient, colTest}, cond: true},
	} {
		keyOf := func(row []schema.Value) (key string) {
			for _, k := range c.keys {
				key += fmt.Sprintf("%q", row[k].String())
			}
			return key
		}
		byKey := map[string][][]schema.Value{}
		for _, row := range right {
			byKey[keyOf(row)] = append(byKey[keyOf(row)], row)
		}

		for _, kind := range []fragment.JoinKind{fragment.LeftJoin, fragment.AntiJoin} {
			var want []string
			for i, row := range left {
				want = append(want, c.nested(kind, left[i:i+1], byKey[keyOf(row)])...)
			}
			slices.Sort(want)

			plan := c.node(t, kind, scanOf(joinColumns...), constants(right))
			for _, plan.ProbeRows = range []int64{0, 1} { // 1 swaps the sides
				plan.BuildRows = 10
				got, _ := run(t, operator.Env{Storage: probe, Parallelism: 4}, plan)
				if slices.Sort(got); !slices.Equal(got, want) {
					t.Errorf("%v, %s join: %d rows, want %d: %s", c, kind, len(got), len(want), firstDifference(got, want))
				}
			}
		}
	}
}
