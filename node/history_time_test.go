package node_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
)

func TestEarlierTimesOutlastRevertAndUndo(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	const query = "SELECT * FROM labs"
	var change answer
	seen := map[time.Time]string{}
	for i, step := range []func(){
		func() { s.deliver("labs", "H3", "2025-01", labColumns+"P4,GLU,1\n") },
		func() { change = s.sql("UPDATE labs SET value = 0") },
		func() { s.revertChange(change) },
		func() { s.sql("TRUNCATE TABLE labs") },
		func() { s.sql("UNDO TRUNCATE TABLE labs") },
		func() { s.sql("DELETE FROM labs WHERE value = 5") },
	} {
		seen[time.Now()] = s.sql(query).rows
		time.Sleep(20 * time.Millisecond) // some clocks are coarse
		step()
		for at, want := range seen {
			if got, err := s.try(planner.Request{SQL: query, AtTime: at}); err != nil || got.rows != want {
				t.Fatalf("after step %d: got %q, want %q: %v", i, got.rows, want, err)
			}
		}
	}
}
