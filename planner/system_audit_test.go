package planner

import (
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/audit"
)

// Sharing a list of sources must not show in assay.audit.
func TestAuditRowsSpellOutSharedSources(t *testing.T) {
	var cache readValuesCache
	for _, c := range []struct{ source, column, list string }{
		{"", "a", "H1 H2"}, {"", "a", "H1 H2"}, {"", "b", "H1 H2"}, {"", "a", "H1 H3"}, {"H9", "a", "H1 H2"},
	} {
		read := audit.Read{Table: "labs", Columns: []string{c.column}, Sources: strings.Fields(c.list)}
		e := &audit.Entry{Source: c.source, Reads: []audit.Read{read}}
		want := readValues(e)
		e.Reads[0].SourceList = c.list
		if got := cache.of(e); !slices.Equal(got, want) {
			t.Errorf("%+v: got %v, want %v", c, got, want)
		}
	}
	if len(cache.byReads) != 4 {
		t.Errorf("%d sets of values were built for 4 different reads", len(cache.byReads))
	}
}
