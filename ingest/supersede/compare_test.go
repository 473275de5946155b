package supersede

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// batchOf turns lines of text cells, with commas between them, into a batch.
func batchOf(lines ...string) *batch.Batch {
	b := &batch.Batch{Len: len(lines)}
	for column := range strings.Count(lines[0], ",") + 1 {
		cells := batch.NewBuilder(schema.TypeVarchar, len(lines))
		for _, line := range lines {
			if cell := strings.Split(line, ",")[column]; cell == "NULL" {
				cells.Null()
			} else {
				cells.Text(cell)
			}
		}
		b.Cols = append(b.Cols, cells.Finish())
	}
	return b
}

// spooled returns a file of January. Its lines are separated by semicolons, and spooled in batches of up to 1,000.
func spooled(t *testing.T, loadedAt int64, lines string) []Rows {
	if lines == "" {
		return nil
	}
	spool := NewSpool(t.TempDir(), resultsTable())
	t.Cleanup(spool.Close)
	for chunk := range slices.Chunk(strings.Split(lines, ";"), 1000) {
		must(t, spool.Add(batchOf(chunk...)))
	}
	return []Rows{{Delivery: &catalog.Delivery{Period: "2025-01", LoadedAt: loadedAt}, Spool: spool}}
}

func TestCompareAFileWithTheOneItReplaces(t *testing.T) {
	for _, want := range []struct {
		name, old, file string
		ignored         []int
		shelves         string
		counts          Counts
	}{
		{
			"each kind of line", "A,P1,1,F;B,P1,1,F;C,P1,1,F", "A,P1,1,F;B,P1,2,F;C,P1,1,X;D,P1,1,F", nil,
			"current current withdrawn current gone gone gone",
			Counts{Unchanged: 1, Amended: 1, Withdrawn: 1, New: 1},
		},
		{"an ignored column", "A,P1,1,F", "A,P1,2,F", []int{2}, "current gone", Counts{Unchanged: 1}},
		{"NULL is not empty text", "A,P1,NULL,F", "A,P1,,F", nil, "current gone", Counts{Amended: 1}},
		{"another patient", "A,P1,1,F", "A,P2,1,F", nil, "current gone", Counts{Amended: 1, Reused: 1}},
		{"no patient", "A,P1,1,F", "A,NULL,1,F", nil, "current gone", Counts{Amended: 1}},
		{
			"the first of many lines names another patient", "", "A,P2,1,F;A,NULL,2,F;A,NULL,3,F;A,P1,4,F", nil,
			"repeated repeated repeated current",
			Counts{New: 1, Repeated: 3, Reused: 1},
		},
	} {
		t.Run(want.name, func(t *testing.T) {
			req := newRequest(t, Load)
			req.Leaving, req.Arriving = spooled(t, 1, want.old), spooled(t, 2, want.file)
			req.Ignored = want.ignored
			c, err := Compare(t.Context(), req)
			must(t, err)
			defer c.Close()
			if got := shelvesAfter(t, c); got != want.shelves || c.Counts != want.counts {
				t.Errorf("got %s, %+v\nwant %s, %+v", got, c.Counts, want.shelves, want.counts)
			}
		})
	}
}

func TestCompareRefuses(t *testing.T) {
	for _, want := range []struct {
		cause         Cause
		key           []uint32
		lines, detail string
	}{
		{Load, []uint32{1}, "A,P1,1,F; ,P1,1,F", "NULL or empty text in its key (id)"},
		{Statement, []uint32{1}, "A,P1,1,F;A,P2,2,F", "Duplicate entry 'A'"},
		{Statement, []uint32{1, 2}, "A,P1,1,F;A,P1,2,F", "Duplicate entry 'A-...'"}, // the patient is not quoted
	} {
		req := newRequest(t, want.cause)
		req.Table.Key.SetColumnIDs(want.key)
		req.Arriving = spooled(t, 1, want.lines)
		if _, err := Compare(t.Context(), req); err == nil || !strings.Contains(err.Error(), want.detail) {
			t.Errorf("%s: %v", want.lines, err)
		}
	}
}

// The rows exceed the memory of the sorts, and a page of marks.
func TestCompareSpillsAndLeavesNoFile(t *testing.T) {
	const keys, repeats = 70_000, 68_000
	var lines []string
	for i := range keys + repeats {
		lines = append(lines, fmt.Sprintf("R%d,P1,%d,F", i%keys, i))
	}
	req := newRequest(t, Load)
	req.Arriving = spooled(t, 1, strings.Join(lines, ";"))
	c, err := Compare(t.Context(), req)
	must(t, err)

	want := strings.Repeat("repeated ", repeats) + strings.Repeat("current ", keys)
	if shelvesAfter(t, c)+" " != want || c.Counts != (Counts{New: keys, Repeated: repeats}) {
		t.Errorf("not just the last line of each key counts: %+v", c.Counts)
	}
	c.Close()
	if left, err := os.ReadDir(req.Sort.TempDir); err != nil || len(left) > 0 {
		t.Errorf("%v are left: %v", left, err)
	}
}
