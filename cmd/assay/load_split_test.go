package main

import (
	"strings"
	"testing"
)

func TestSummaryOfASplitCountsNoHeldRow(t *testing.T) {
	t.Parallel()
	s := newTappedSender(t)
	s.write("january.csv", "id,taken\na,2025-01-05\n")
	s.write("more.csv", "id,taken\nb,2025-01-06\nc,2025-01-07\nd,2025-02-05\n")
	s.run("load", "@january.csv", "-t", "visits", "--source", "H1", "--period", "2025-01")

	output, _ := s.run("load", "@more.csv", "-t", "visits", "--source", "H1", "--split", "month")
	if want := "2 parts: 1 loaded, 1 held, 0 already there, 0 failed; 1 row,"; !strings.Contains(output, want) {
		t.Errorf("want %q, got %s", want, output)
	}
}
