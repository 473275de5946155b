package ingest_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
)

func TestDistributedLoadLeavesErasedPeopleOut(t *testing.T) {
	r, others := newRig(t, 0), newCrew(t, "b")
	r.mustSend("t", "k,v,note\na,1,x\n", "")
	table, _ := r.log.Snapshot().Table("t")
	def := *table
	def.Subject.Column = def.Columns[0].ID
	must(r.log.Propose(t.Context(), &catalog.PutTable{Table: def, Expect: table.Version, At: 1}))
	snap := r.log.Snapshot()
	req := must(erasure.NewRequest(snap, new(access.Cache).Policy(snap), []erasure.Subject{{Identifier: "gone"}}))
	must(r.log.Propose(t.Context(), req.Submit(snap, &erasure.Job{})))

	r.distributing(others)
	block := numbered(0, 200, "p%d,2,"+strings.Repeat("x", 1000)) + "gone,3,x\ngone,4,\xff\x00\n"
	got := r.mustSend("t", "k,v,note\n"+strings.Repeat(block, 10), "mode=append&encoding=utf-8")
	others.helping.Wait()
	if others.parts.Load() == 0 || got.Accepted != 2000 || got.Excluded != 10 || got.Rejected != 10 {
		t.Fatalf("%d parts were converted elsewhere: %+v", others.parts.Load(), got)
	}
	d, _ := r.log.Snapshot().Delivery(got.DeliveryID)
	if m := must(r.loader.Writer().FindMentions(t.Context(), req.List, &def, d)); m.Any() {
		t.Errorf("the receipt and the rejects have %+v", m)
	}
}
