package ingest_test

import (
	"context"
	"net/url"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
)

func (r *rig) retype(query string) (*rewrite.Retyped, error) {
	req := must(ingest.ParseRetypeRequest(must(url.ParseQuery(query)).Get))
	req.Table = "t"
	return r.loader.Rewriter().Retype(context.Background(), req)
}

func (r *rig) mustRetype(query string) *rewrite.Retyped {
	r.t.Helper()
	result, err := r.retype(query)
	if err != nil {
		r.t.Fatalf("retype %s: %v", query, err)
	}
	for d := range r.log.Snapshot().AllDeliveries() {
		if err := r.loader.Audit(context.Background(), d); err != nil {
			r.t.Error(err)
		}
	}
	return result
}

func TestRetypeTextToNumberAndBack(t *testing.T) {
	const first = "k;v\na;4,2\nb;<0,5\nc;pending\nd;\n"
	r := newRig(t, 0)
	r.create("t", []string{"k VARCHAR", "v VARCHAR"}, []string{"k"}, []string{"v"})
	r.mustSend("t", first, "source=A")
	r.mustSend("t", "k,v\ne,7.25\n", "source=B")

	_, err := r.retype("column=v&type=DECIMAL(9,1)")
	_ = wantRefusal(t, err, "retype-lossy")
	_, err = r.retype("column=v&type=DATE")
	_ = wantRefusal(t, err, "retype-mismatch")
	_, err = r.retype("column=k&type=INT")
	_ = wantRefusal(t, err, "partition-change")

	r.mustRetype("column=v&type=DECIMAL(9,2)&dry_run=1")
	if got := r.mustRetype("column=v&type=DECIMAL(9,2)"); !got.Exact || got.Values != 3 || got.Texts != 1 {
		t.Errorf("%+v", got)
	}
	r.wantRows("t", "a,4.20,NULL,NULL|b,0.50,<,NULL|c,NULL,NULL,pending|d,NULL,NULL,NULL|e,7.25,NULL,NULL")

	wantMention(t, r.mustRetype("column=v&type=VARCHAR").Warnings, "cannot be recovered exactly")
	if !r.mustSend("t", first, "source=A").Duplicate {
		t.Error("the original file is not a duplicate")
	}
	r.wantRows("t", "a,4.20|b,<0.50|c,pending|d,NULL|e,7.25")
	r.mustSend("t", first, "source=A&force=1")
	r.wantRows("t", "a,4,2|b,<0,5|c,pending|d,NULL|e,7.25")
}

func TestRetypeDates(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "a,b,c\n01/02/2024,20240301,007\n", "types=text&header=1")
	_, err := r.retype("column=a&type=DATE")
	_ = wantRefusal(t, err, "retype-lossy")
	_, err = r.retype("column=c&type=INT")
	_ = wantRefusal(t, err, "retype-lossy")

	r.mustRetype("column=a&type=DATE&date_format=%25d/%25m/%25Y")
	r.mustRetype("column=b&type=INT")
	r.mustRetype("column=b&type=DATE&date_format=%25Y%25m%25d")
	r.mustRetype("column=c&type=INT&force=1")
	r.wantRows("t", "2024-02-01,2024-03-01,7")
}

func TestRetypeRecoversRejectsInOneCommand(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k,zip\na,1010\n", "source=A")
	r.mustSend("t", "k;PLZ\nb;01067\nc;80331\nd;50667\n", "source=B&columns=PLZ:zip")
	r.mustSend("t", `{"k":"e","zip":"04109"}`, "source=C&max_rejects=1")

	before := r.log.Snapshot().Index()
	if got := r.mustRetype("column=zip&type=VARCHAR"); got.Recovered != 2 || r.log.Snapshot().Index() != before+1 {
		t.Errorf("%+v", got)
	}
	r.wantRows("t", "a,1010|b,01067|c,80331|d,50667|e,04109")
	if got := r.mustRetype("column=zip&type=INT&force=1"); got.Recovered != 0 || len(r.rows("t")) != 5 {
		t.Errorf("rejects were recovered twice: %+v", got)
	}
}

func TestRetypeKeepsRowsDeleted(t *testing.T) {
	const file = "k,n\na,1\na,x\na,3\n"
	r := newRig(t, 0)
	table := r.create("t", []string{"k VARCHAR", "n INT"}, nil, nil)
	part := rewrite.AlteredPart{Delivery: r.mustSend("t", file, "source=A").DeliveryID, Gone: 2}
	must(r.loader.Rewriter().Change(t.Context(), &rewrite.Alteration{
		Table: table, Kind: "delete", Parts: []rewrite.AlteredPart{part},
	}))

	wantMention(t, r.mustRetype("column=n&type=VARCHAR").Warnings, "DELETE or UPDATE")
	r.mustSend("t", file, "source=A&force=1")
	r.wantRows("t", "")
}

func TestRetypeWithLoadsAndReverts(t *testing.T) {
	r := newRig(t, 0)
	table := r.create("t", []string{"k VARCHAR", "n VARCHAR"}, nil, nil)
	r.mustSend("t", "k,n\na,1\n", "source=A")
	r.mustSend("t", "k,n\na,2\n", "source=A")
	r.log.before = func(catalog.Command) {
		r.log.before = nil
		r.mustSend("t", "k,n\nb,3\n", "source=B")
	}
	result := r.mustRetype("column=n&type=INT")
	r.wantRows("t", "a,2|b,3")

	_, err := r.loader.Rewriter().RevertChange(t.Context(), result.Change, txn.Choices{})
	_ = wantRefusal(t, err, "retyped")
	_, err = r.loader.Revert(t.Context(), r.log.Snapshot().Slot(table.ID, "A", "")[0].ID, txn.Choices{})
	_ = wantRefusal(t, err, "retyped")

	must(r.loader.Revert(t.Context(), r.log.Snapshot().Slot(table.ID, "B", "")[0].ID, txn.Choices{}))
	must(r.loader.Revert(t.Context(), r.mustSend("t", "k,n\na,4\n", "source=A").DeliveryID, txn.Choices{}))
	r.wantRows("t", "a,2")
}
