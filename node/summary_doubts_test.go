package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

const meansBySlot = "VIEW means AS SELECT _source, _period, ROUND(AVG(value)) AS m FROM labs GROUP BY 1, 2"

func TestSummaryIsDoubtedPartByPart(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	s.as("stella").sql("CREATE MATERIALIZED " + meansBySlot)
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator VARCHAR")
	s.deliver("labs", "H2", "2025-03", labColumns+"P3,GLU,<50\n")
	s.deliver("labs", "H1", "2025-03", labColumns+"P1,GLU,8\n")

	for range 2 { // before and after the refresh has failed
		s.as("h1").expect("SELECT m FROM means", "4 | 6 | 8", "")
		s.as("ana").refuses("SELECT m FROM means", "view-not-current")
		s.settle()
	}

	s.sql("ALTER TABLE labs MODIFY COLUMN value BIGINT") // now all parts are behind
	s.as("h1").expect("SELECT m FROM means", "4 | 6 | 8", "")
	s.as("ana").refuses("SELECT m FROM means", "view-not-current")
}

func TestSummaryMergesNoPatientsOfALaterDelivery(t *testing.T) {
	s := openQuietSite(t, nil).withSharedNumbers()
	s.sql("CREATE MATERIALIZED VIEW counts AS " +
		"SELECT _period, COUNT(DISTINCT patient) AS n FROM labs WHERE test = 'K' GROUP BY 1")
	s.deliver("labs", "H1", "2025-02", labColumns+"1001,K,4\n")
	s.expect("SELECT n FROM counts", "1 | 2", "")

	s.deliver("labs", "H2", "2025-02", labColumns+"1001,K,5\n")
	s.refuses("SELECT n FROM counts", "view-not-current")
	s.expectWayOut("REFRESH MATERIALIZED VIEW counts", "bare-identifier",
		"/* assay_accept=bare-identifier */ CREATE OR REPLACE MATERIALIZED VIEW counts AS")
}

func (s site) expectWayOut(sql, code, wayOut string) {
	s.Helper()
	_, err := s.try(planner.Request{SQL: sql})
	s.expectCode(err, code)
	_, offersToAccept := errors.AsType[*planner.Doubts](err)
	if text := fmt.Sprint(err); offersToAccept || !strings.Contains(text, wayOut) || strings.Contains(text, "SET ") {
		s.Errorf("%s: got %v, want only the way out %q", sql, err, wayOut)
	}
}

func TestRefusedRefreshNamesAWayOutThatWorks(t *testing.T) {
	for _, kind := range []string{"MATERIALIZED", "SNAPSHOT"} {
		s := openQuietSite(t, nil).withLabs().withUsers()
		stella := s.as("stella")
		stella.sql("/* assay_accept=mixed-units */ CREATE " + kind + " " + meansBySlot)
		s.sql("ALTER TABLE labs ADD COLUMN value__comparator VARCHAR")
		s.deliver("labs", "H2", "2025-03", labColumns+"P3,GLU,<50\n")

		wayOut := "/* assay_accept=limits-as-values,mixed-units */ CREATE OR REPLACE " + kind + " "
		stella.expectWayOut("REFRESH MATERIALIZED VIEW means", "doubtful-answer", wayOut+"VIEW means AS")
		if kind == "MATERIALIZED" {
			stella.expectWayOut("SELECT m FROM means", "view-not-current", wayOut+"VIEW means AS")
		}

		stella.sql(wayOut + meansBySlot)
		s.deliver("labs", "H2", "2025-04", labColumns+"P3,GLU,<40\n")
		stella.sql("REFRESH MATERIALIZED VIEW means")
		stella.expect("SELECT m FROM means", "4 | 40 | 50 | 6 | 9", "")
	}
}
