package ingest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// sortableRows returns rows whose keys repeat, with every kind of text that a load encodes differently.
func sortableRows(random *rand.Rand, n int) (rows [][]string, csv string) {
	var text strings.Builder
	text.WriteString("code,n,mrn,note\n")
	for i := range n {
		row := []string{
			fmt.Sprintf("T%02d", random.IntN(40)), fmt.Sprint(i), fmt.Sprintf("MRN-%07d", random.IntN(9_000_000)),
			fmt.Sprintf("%x%s", random.Uint64(), strings.Repeat("z", random.IntN(30))),
		}
		if random.IntN(10) == 0 {
			row[3] = "NULL"
		}
		rows = append(rows, row)
		text.WriteString(strings.TrimSuffix(strings.Join(row, ","), "NULL") + "\n")
	}
	return rows, text.String()
}

func TestEachSegmentSortsTheRowsThatArrivedTogether(t *testing.T) {
	for i, c := range []struct{ rows, segmentRows, memory int }{
		{0, 10, 0}, {9, 10, 0}, {10, 10, 0}, {11, 10, 0}, {30, 10, 0}, {70_000, 30_001, 0}, {70_000, 30_001, 1 << 20},
	} {
		r := newSegmentedRig(t, int64(c.memory), int64(c.segmentRows))
		table := r.create("labs", []string{"code VARCHAR", "n INT", "mrn VARCHAR", "note VARCHAR"}, nil, []string{"code"})
		rows, csv := sortableRows(rand.New(rand.NewPCG(uint64(i), 7)), c.rows)
		r.mustLoad("labs", csv)

		var want, got [][][]string
		for segment := range slices.Chunk(rows, c.segmentRows) {
			slices.SortStableFunc(segment, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
			want = append(want, segment)
		}
		for s := range r.log.Snapshot().Segments(table.ID) {
			got = append(got, r.segment(table, s))
		}
		if !slices.EqualFunc(want, got, func(a, b [][]string) bool { return slices.EqualFunc(a, b, slices.Equal) }) {
			t.Fatalf("%+v: %.2000s", c, cmp.Diff(want, got))
		}
	}
}
