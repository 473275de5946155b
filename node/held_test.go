package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/node/awaiting"
)

// withWards adds a table with a key, for which no files are expected, and January's first result.
func (s site) withWards() site {
	s.sql("CREATE TABLE wards (id TEXT, taken DATE, value INT, PRIMARY KEY (id)) SUBJECT NONE")
	s.deliverWard("2025-01", 1)
	return s
}

func (s site) deliverWard(month string, number int) *ingest.Receipt {
	r, err := s.loadWard(month, number, write.AckDefault)
	s.must(err)
	return r
}

// loadWard sends one result without a mode.
func (s site) loadWard(month string, number int, ack write.Ack) (*ingest.Receipt, error) {
	body := strings.NewReader(fmt.Sprintf("id,taken,value\nR%d,%s-15,1\n", number, month))
	return s.node.Loader().Load(s.ctx, &ingest.Request{Table: "wards", Source: "H1", Period: month, Body: body, Ack: ack})
}

func TestAnswerNamesEveryHeldFile(t *testing.T) {
	const count = "SELECT COUNT(*) FROM wards"
	s := openQuietSite(t, nil).withWards()
	s.sql("CREATE MATERIALIZED VIEW ward_totals AS SELECT _period AS month, COUNT(*) AS n FROM wards GROUP BY 1")
	s.expectGaps(count)

	second := s.deliverWard("2025-01", 2)
	const gap = "incomplete: held files do not count in wards; the answer is incomplete for H1 (2025-01 held until"
	s.expectGaps(count, gap)
	s.expectGaps("SELECT SUM(n) FROM ward_totals", gap)
	s.expectGaps(count+" WHERE taken >= '2025-01-20'", gap)
	s.expectGaps(count + " WHERE _period = '2025-02'")
	s.expectGaps(count + " WHERE _source = 'H2'")

	s.putDocument("wards", coverage.Kind, `{"sources":["H1"],"periods":{"from":"2025-01","to":"2025-01"},"due_day":10}`)
	s.expectGaps(count, gap)
	_, err := s.node.Loader().Approve(s.ctx, second.DeliveryID, "root", txn.Choices{Mode: "append"})
	s.must(err)
	s.expectGaps(count)
}

func TestSenderLearnsOfAHoldAndADecline(t *testing.T) {
	s := openQuietSite(t, nil).withWards()
	s.sql("CREATE USER clerk ATTRIBUTE source = 'H1'")
	s.sql("GRANT hospital TO clerk")
	s.sql("GRANT SELECT, LOAD ON wards TO hospital")
	expect := func(want string, isMarked bool) {
		t.Helper()
		snap, policy := s.node.Catalog().Snapshot(), s.node.NewAccessStore().Policy()
		var got []string
		for _, u := range policy.Users() {
			for _, item := range awaiting.NewSurvey(snap).For(policy.For(u.Principal())) {
				got = append(got, item.Text)
			}
		}
		if text := strings.Join(got, " "); !strings.Contains(text, want) || want == "" && text != "" {
			t.Errorf("the clerk is told %q, want %q", got, want)
		}
		table, _ := snap.Table("wards")
		slots, err := coverage.Report(snap, table, nil, time.Now())
		s.must(err)
		if january := slices.Collect(slots)[0]; january.Is(coverage.Declined) != isMarked {
			t.Errorf("January has the marks %q", january.Marks)
		}
	}

	second := s.deliverWard("2025-01", 2)
	expect("may add to its period or replace it", false)
	_, err := s.node.Loader().Reject(s.ctx, second.DeliveryID, "wrong month", "root")
	s.must(err)
	expect("(January 2025) for wards was declined", true)

	third := s.deliverWard("2025-01", 3)
	_, err = s.node.Loader().Revert(s.ctx, third.DeliveryID, txn.Choices{})
	s.must(err)
	expect("", false)
}
