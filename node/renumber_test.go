package node_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// otherNumbersOf searches for a patient of H1 as an opt-out does, and counts the rows that it reads of the column value.
func (s site) otherNumbersOf(patient string) (numbers string, wholeRows int) {
	s.Helper()
	lists := s.node.Loader().Writer().Lists(s.node.Catalog().Snapshot())
	read := lists.Read
	lists.Read = func(
		ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment, consume func(*batch.Batch),
	) error {
		return read(ctx, t, columns, segments, func(b *batch.Batch) {
			for _, id := range columns {
				if id == t.Columns[t.Column("value")].ID {
					wholeRows += b.Len
				}
			}
			consume(b)
		})
	}

	given := renumber.Patient{Source: "H1", Identifier: patient}
	merges, err := lists.FindMerges(s.ctx, []renumber.Patient{given}, (*schema.Table).IsProtectedOriginal)
	s.must(err)
	all, _ := merges.Of(given)
	for _, p := range all[1:] {
		numbers += " " + p.Identifier
	}
	return strings.TrimSpace(numbers), wholeRows
}

func (s site) expectOtherNumbers(patient, want string) (wholeRows int) {
	s.Helper()
	got, wholeRows := s.otherNumbersOf(patient)
	if got != want {
		s.Errorf("%s also has the numbers %q, want %q", patient, got, want)
	}
	return wholeRows
}

func TestUpdatesAreComparedOnlyForTheirPatients(t *testing.T) {
	for _, key := range []string{"key", "none"} {
		s := openQuietSite(t, nil).withWishes(wishKeys[key])
		s.sql("UPDATE labs SET value = 9 WHERE value = 2", "UPDATE labs SET patient = 'Moved8' WHERE patient = 'P1'",
			"UPDATE labs SET patient = patient, value = value + 10")
		expectQuick := func() {
			t.Helper()
			if rows := s.expectOtherNumbers("P2", "") + s.expectOtherNumbers("P3", ""); rows > 0 {
				t.Errorf("%s: the search has compared %d rows", key, rows)
			}
			s.expectOtherNumbers("P1", "Moved8")
			s.expectOtherNumbers("Moved8", "P1")
		}
		expectQuick()

		s.forgetRecords(catalog.RenumberedKind) // as after release 0.6
		if s.expectOtherNumbers("P3", "") == 0 {
			t.Errorf("%s: the search has worked nothing out", key)
		}
		expectQuick()

		s.expireHistory()
		s.sql("UPDATE labs SET value = 0 WHERE value = 11")
		var left []string
		for name := range s.node.Catalog().Snapshot().Records(catalog.RenumberedKind).Prefix("") {
			left = append(left, name)
		}
		if len(left) != 1 {
			t.Errorf("%s: the records of expired statements stay: %q", key, left)
		}
	}
}

// The statements change more numbers than a record has, and more rows than a search holds in memory.
func TestLargeRenumberingIsFollowed(t *testing.T) {
	s := openQuietSite(t, nil).withWishes("")
	var file strings.Builder
	for i := range 140_000 {
		fmt.Fprintf(&file, "S%d,N%d,%d\n", i, i%100_000, i%7)
	}
	s.deliver("labs", "H1", "2025-02", wishColumns+file.String())
	s.sql("UPDATE labs SET patient = CONCAT('X', patient) WHERE _period = '2025-02'")
	s.expectOtherNumbers("N17", "XN17")

	// Nothing is left by which the rows could be paired, so no number may be guessed.
	s.sql("UPDATE labs SET patient = CONCAT('Y', patient), id = NULL, value = NULL WHERE _period = '2025-02'")
	s.expectOtherNumbers("YXN17", "")
}
