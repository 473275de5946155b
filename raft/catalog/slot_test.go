package catalog_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// replaced returns a machine with one slot replaced the given number of times.
func replaced(t testing.TB, times int) *catalog.Machine {
	m := withTable(t)
	for i := range times {
		apply(t, m, commit(1, 10+2*i, "H1", "2025-01", 9*day))
	}
	return m
}

// A slot may be corrected every few minutes. If each commit read all its predecessors, log replay would take minutes.
func TestReplacingDoesNotReadTheHistory(t *testing.T) {
	n := 1 << 20
	cost := func(m *catalog.Machine) float64 {
		return testing.AllocsPerRun(20, func() {
			n += 2
			apply(t, m, commit(1, n, "H1", "2025-01", 9*day))
		})
	}
	m := replaced(t, 1500)
	young, old := cost(replaced(t, 20)), cost(m)
	if old > 2*young { // the trees are deeper
		t.Errorf("replacing a delivery takes %v allocations after 1500 others, %v after 20", old, young)
	}

	loaded := catalog.New()
	if err := loaded.Load(bytes.NewReader(save(t, m))); err != nil {
		t.Fatal(err)
	}
	if again := cost(loaded); again > 2*young {
		t.Errorf("it takes %v allocations in a catalog that was loaded", again)
	}
}

// BenchmarkReplace replaces one slot again and again.
func BenchmarkReplace(b *testing.B) {
	for _, n := range []int{1000, 4000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			from := cpuSeconds()
			for b.Loop() {
				replaced(b, n)
			}
			b.ReportMetric((cpuSeconds()-from)*1e6/float64(b.N*n), "cpu-us/command")
		})
	}
}
