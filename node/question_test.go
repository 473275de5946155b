package node_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
)

// keepFile sends a file whose first heading is only a guess for the patient.
func (s site) keepFile(period, lines string) *ingest.Receipt {
	s.Helper()
	r := s.offer("labs", "H7", period, "Karte,Nachname,test,value\n"+lines)
	if r.Question == nil {
		s.Fatalf("the file is not kept: %+v", r)
	}
	return r
}

func (s site) keptLines(r *ingest.Receipt) string {
	s.Helper()
	file, err := s.node.Loader().Rejects(s.ctx, r.DeliveryID, reject.NDJSON)
	s.must(err)
	defer file.Close()
	text, err := io.ReadAll(file)
	s.must(err)
	return string(text)
}

func TestErasureReachesAKeptFile(t *testing.T) {
	s := openSite(t, nil).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")
	before := s.keepFile("2025-01", "42,Erased,K,4\n43,Stays,K,42\n")
	s.erase("42@H7")
	after := s.keepFile("2025-02", "42,Erased,K,5\n43,Stays,K,6\n")

	for _, r := range []*ingest.Receipt{before, after} {
		shown, err := s.node.Loader().Receipt(s.ctx, r.DeliveryID)
		s.must(err)
		text := s.keptLines(r) + strings.Join(shown.Question.Headings[1].Cells, " ")
		if strings.Contains(text, "Erased") || !strings.Contains(text, "Stays") {
			t.Errorf("%s still has: %s", r.Period, text)
		}
	}

	s.expect("SELECT COUNT(*) FROM labs WHERE _source = 'H7'", "0", "incomplete")
	_, err := s.node.Loader().Answer(s.ctx, before.DeliveryID, ingest.Answer{})
	s.must(err)
	s.expect("SELECT patient, value FROM labs WHERE _source = 'H7' ORDER BY _period", "43,42 | 43,6", "")
}

func TestAQuestionExpires(t *testing.T) {
	s := openSite(t, nil).withLabs()
	kept := s.keepFile("2025-01", "42,Doe,K,4.1\n")
	snap, due := s.node.Catalog().Snapshot(), time.Now().Add(catalog.QuestionLifetime)
	if early := snap.ExpireQuestions(due.Add(-time.Hour)); len(early) > 0 {
		t.Errorf("it expires early: %+v", early[0])
	}
	for _, cmd := range snap.ExpireQuestions(due) {
		cmd.At = time.Now().UnixMicro()
		_, err := s.node.Catalog().Propose(s.ctx, cmd)
		s.must(err)
	}
	_, err := s.node.Loader().Answer(s.ctx, kept.DeliveryID, ingest.Answer{})
	s.expectCode(err, "already-rejected")
}

func TestNoBackupKeepsAFileWithAQuestion(t *testing.T) {
	s := openSite(t, map[string]string{"mirror": "file://" + t.TempDir()}).withLabs()
	s.keepFile("2025-01", "42,Doe,K,4\n")
	_, err := s.node.Backups().Create(s.ctx)
	s.must(err)

	snap := s.node.Catalog().Snapshot()
	asked := map[schema.ID]bool{}
	for _, f := range loss.HeldFiles(snap) {
		asked[f.Key()], asked[f.Delivery] = true, true
	}
	for segment := range snap.AllSegments() {
		asked[segment.ID] = true
	}
	needed, err := s.node.Backups().Needed(s.ctx, asked)
	s.must(err)
	for _, f := range loss.HeldFiles(snap) {
		if needed[f.Key()] || needed[f.Delivery] || len(needed) == 0 {
			t.Errorf("the backup needs %v, and the kept file is %+v", needed, f)
		}
	}
}
