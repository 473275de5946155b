package node_test

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// inBackground runs one loop of a quiet site until the test ends.
func (s site) inBackground(run func(context.Context)) {
	var running sync.WaitGroup
	running.Go(func() { run(s.Context()) })
	s.Cleanup(running.Wait)
}

// startJob has a quiet site accept a job, which then waits as if it had been interrupted.
func (s site) startJob(kind string, input any) schema.ID {
	j, err := s.node.Pieces().Start(s.ctx, pieces.Spec{Kind: kind, Owner: permit.OwnerOf(s.ctx)}, input)
	s.must(err)
	return j.ID
}

func (s site) startStatement(sql string) schema.ID {
	statement, err := planner.NewJobStatement(s.ctx, s.node.Engine().Query, planner.Request{SQL: sql})
	s.must(err)
	return s.startJob(txn.StatementJob, statement)
}

func (s site) awaitJob(id schema.ID) error {
	var j pieces.Job
	s.eventually("the job", func() bool { j, _ = s.node.Pieces().Get(id); return !j.Ended.IsZero() })
	return j.Failure.Err()
}

// revertChange takes back the statement that gave an answer.
func (s site) revertChange(a answer) {
	text, _, _ := strings.Cut(a.rows, ",")
	id, err := schema.ParseID(text)
	s.must(err)
	_, err = s.node.Rewriter().RevertChange(s.ctx, id, txn.Choices{})
	s.must(err)
}

func TestJobSparesLaterLoads(t *testing.T) {
	for statement, want := range map[string]string{
		"UPDATE labs SET value = value * 10": "P1,40 | P1,50 | P3,90 | P4,1",
		"DELETE FROM labs WHERE value > 0":   "P1,50 | P4,1",
	} {
		s := openQuietSite(t, nil).withLabs()
		job := s.startStatement(statement)
		s.deliver("labs", "H1", "2025-01", labColumns+"P1,GLU,50\n") // the hospital's own correction
		s.deliver("labs", "H3", "2025-01", labColumns+"P4,GLU,1\n")
		s.revertChange(s.sql("DELETE FROM labs WHERE patient = 'P1'"))
		s.sql("UPDATE labs SET test = 'Glu' WHERE patient > 'P2'")

		s.inBackground(s.node.Pieces().Run)
		s.must(s.awaitJob(job))
		s.expect("SELECT patient, value FROM labs", want, "")
	}
}

func TestJobSparesATableThatTookTheName(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql("CREATE TABLE rebuilt AS SELECT * FROM labs")
	statements := []schema.ID{
		s.startStatement("DELETE FROM labs WHERE value > 0"),
		s.startStatement("INSERT INTO labs VALUES ('P9', 'K', 1)"),
		s.startStatement("CREATE TABLE copied AS SELECT * FROM labs"),
	}
	to, _ := schema.ParseType("DECIMAL(9,1)")
	req := &rewrite.RetypeRequest{Table: "labs", Column: "value", Type: to}
	_, err := s.node.Rewriter().CheckRetype(s.ctx, req)
	s.must(err)
	retype := s.startJob(rewrite.RetypeJob, req)
	s.sql("RENAME TABLE labs TO earlier", "RENAME TABLE rebuilt TO labs")

	s.inBackground(s.node.Pieces().Run)
	for _, job := range statements {
		s.expectCode(s.awaitJob(job), "table-replaced")
	}
	s.must(s.awaitJob(retype))
	s.expect("SELECT SUM(value) FROM labs", "25", "")
	s.expect("SELECT SUM(value) FROM earlier", "25.0", "")
}
