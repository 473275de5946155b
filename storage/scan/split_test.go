package scan_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/scan"
)

// readInTurn lets each reader return one batch in turn. It returns the rows, and how many readers had any.
func readInTurn(t *rapid.T, sc scan.Scan, n int) (rows []string, busy int) {
	var readers []scan.Reader
	for range n {
		readers = append(readers, sc.Reader())
	}
	for turn := 0; len(readers) > 0; turn++ {
		b, err := readers[0].Next(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if b != nil {
			rows, readers = append(rows, texts(b)...), append(readers, readers[0])
		}
		if readers = readers[1:]; b != nil && turn < n {
			busy++
		}
	}
	if err := sc.Close(); err != nil {
		t.Fatal(err)
	}
	return rows, busy
}

// Splitting keeps more readers busy, and changes neither the rows nor what is counted of them.
func TestSplitsShareTheLastRowGroups(t *testing.T) {
	gained := 0
	rapid.Check(t, func(t *rapid.T) {
		w := drawFixture(t)
		filter, readers := w.drawFilter(t), rapid.IntRange(2, 9).Draw(t, "readers")
		read := func(opt scan.Options) ([]string, int, scan.Stats) {
			opt.NoFilterOrder = true // each reader finds its own order, which decides what it decodes
			sc, err := scan.New(w.opener, &scan.Request{
				Table: scanTable, Columns: scanColumns, Output: len(scanColumns), Filter: filter, Segments: w.segments,
			}, opt)
			if err != nil {
				t.Fatal(err)
			}
			rows, busy := readInTurn(t, sc, readers)
			return rows, busy, sc.Stats()
		}

		want, wantBusy, wantStats := read(scan.Options{NoSplits: true})
		got, busy, stats := read(scan.Options{})
		if stats.RowGroupsTotal > 1 {
			slices.Sort(want)
			slices.Sort(got)
		}
		if !slices.Equal(got, want) || stats != wantStats || w.opener.open != 0 {
			t.Fatalf("%d files open\n got %+v %q\nwant %+v %q", w.opener.open, stats, got, wantStats, want)
		}
		gained += busy - wantBusy
	})
	if gained <= 0 {
		t.Errorf("splitting kept %d more readers busy", gained)
	}
}
