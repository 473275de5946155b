package pipeline_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
)

// The patients have so many rows that their files are divided again. No hash divides the rows of hour 0.
func TestWindowSpillsByHash(t *testing.T) {
	m, number := skewed(12), manyCalls(t)[0]
	m.batches = m.batches[6:] // of which hour 0 has a third
	for key, memory := range map[int]int64{colPatient: 384 << 10, colHour: 2 << 20} {
		plan := overRows(scanOf(key, colKey, colRatio, colValue, colRatio), []int{0}, nil, number)
		want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, plan)
		got, stats := run(t, limited(t, m, 3, memory), plan)
		if !slices.Equal(sorted(got), sorted(want)) {
			t.Errorf("by column %d: %s", key, firstDifference(got, want))
		}
		if stats.SpilledFiles == 0 || key == colPatient && stats.SpilledFiles <= spill.Fanout {
			t.Errorf("by column %d: only %d files", key, stats.SpilledFiles)
		}
	}
}

// No hash divides the file of such a key, so it must not be written again at every level.
func TestWindowSpillsKeyWithMostRows(t *testing.T) {
	m, number := skewed(12), manyCalls(t)[0] // hour 0 has two thirds of the rows
	plan := overRows(scanOf(colHour, colKey), []int{0}, nil, number)
	want, _ := run(t, operator.Env{Storage: m, Parallelism: 1}, plan)
	got, stats := run(t, limited(t, m, 3, 3<<20), plan)
	if !slices.Equal(sorted(got), sorted(want)) {
		t.Error(firstDifference(got, want))
	}
	const rowBytes = 16
	if stats.SpilledBytes == 0 || stats.SpilledBytes > int64(2*rowBytes*len(want)) {
		t.Errorf("%d bytes spilled for %d rows", stats.SpilledBytes, len(want))
	}
}
