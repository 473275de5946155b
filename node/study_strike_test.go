package node_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/node/study"
)

func TestStruckColumnGoesWhileAnExtensionWaits(t *testing.T) {
	s, narrow, _ := openQuietSite(t, nil).withNotes()
	mo := s.as("mo")
	narrow.End, narrow.Hospitals = "3000-01-01", []string{"H1", "H2"}
	if v := s.as("stella").putStudy("a", narrow); v.State != study.Applied {
		t.Errorf("the extension is %s", v.State)
	}
	mo.refuses("SELECT note FROM labs", "access-denied")
	mo.refuses(countCopy, "study-narrowed")
	mo.expect(rowsBySource, "H1,4", "")
}

func TestStruckRowsGoWhileAnotherPurposeWaits(t *testing.T) {
	s, approved := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.sql("CREATE TABLE visits (patient TEXT, ward TEXT) SUBJECT (patient) PER SOURCE PROTECTED")
	s.deliver("visits", "H3", "2025-01", "patient,ward\nP1,East\n")
	s.putDocument("visits", "dictionary", `{"open":true}`)
	dana := s.as("dana")
	approved.Cohort, approved.Hospitals, approved.To = nil, []string{"H1", "H2"}, "2025-06"
	onlyLabs := approved.Tables
	approved.Tables = []study.Table{onlyLabs[0], {Name: "visits", Columns: []string{"ward"}}}
	strike := func(change func(*study.Spec)) {
		s.startStudy("g", approved)
		dana.expect(rowsBySource, "H1,4 | H2,2", "")
		next := approved
		next.Purpose = "something else"
		change(&next)
		dana.apply(next)
	}

	strike(func(next *study.Spec) { next.Tables = onlyLabs })
	dana.refuses("SELECT ward FROM visits", "unknown-table")
	strike(func(next *study.Spec) { next.Hospitals = []string{"H2", "H3"} })
	dana.expect(rowsBySource, "H2,2", "")
	strike(func(next *study.Spec) { next.From, next.To = "2025-01", "" })
	dana.expect(rowsBySource, "H1,1 | H2,2", "")
	strike(func(next *study.Spec) {
		next.Tables = []study.Table{{Name: "labs", Columns: []string{"value"}, Tests: []string{"K"}}}
	})
	dana.expect(rowsBySource, "H2,1", "")

	// Having no hospital or period in common must not come to mean all of them.
	strike(func(next *study.Spec) { next.Hospitals = []string{"H3"} })
	dana.refuses(rowsBySource, "unknown-table")
	strike(func(next *study.Spec) { next.From, next.To = "2026-01", "" })
	dana.refuses(rowsBySource, "unknown-table")
	s.expectCode(s.as("ana").approve(), "unknown-study")

	strike(func(next *study.Spec) { next.End = time.Now().Add(-time.Hour).UTC().Format(time.RFC3339) })
	dana.refuses(rowsBySource, "unknown-table")
}
