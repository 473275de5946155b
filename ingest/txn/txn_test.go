package txn_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func revert(r *receipt.Receipt) catalog.Command {
	return &catalog.RevertDelivery{Delivery: r.DeliveryID, At: time.Now().UnixMicro()}
}

func TestCommandsTakeEffectTogetherOrNotAtAll(t *testing.T) {
	for _, c := range []struct {
		name  string
		rival bool // reverts the second file first
		want  string
	}{
		{"together", false, "1,p1,5.0"},
		{"not at all", true, "1,p1,5.5"},
	} {
		s := ingesttest.New(t, "id")
		s.Send("2025-01", "1,p1,5.0")
		first, second := s.Send("2025-02", "1,p1,5.5"), s.Send("2025-03", "2,p2,6.0")

		tx := s.Committer().Begin()
		tx.CompareKeysOf(s.Table())
		ingesttest.Must(tx.Apply(revert(first)))
		ingesttest.Must(tx.Apply(revert(second)))
		if _, err := tx.Apply(revert(&receipt.Receipt{DeliveryID: schema.NewID()})); err == nil || len(tx.Commands()) != 2 {
			t.Errorf("%s: a refused command left %d commands: %v", c.name, len(tx.Commands()), err)
		}
		if live := tx.Snapshot().Totals(s.Table().ID).Deliveries; live != 1 || s.Rows() != "1,p1,5.5 2,p2,6.0" {
			t.Errorf("%s: the transaction sees %d deliveries, and others see %q", c.name, live, s.Rows())
		}

		if c.rival {
			ingesttest.Must(s.Committer().Propose(t.Context(), revert(second)))
		}
		if _, err := tx.Commit(t.Context()); (err != nil) != c.rival || s.Rows() != c.want {
			t.Errorf("%s: got %q: %v", c.name, s.Rows(), err)
		}
	}
}

func TestNestedCommitWaitsForTheOuterOne(t *testing.T) {
	for rivalSource, want := range map[string]string{"south": "1,p1,5.0 2,p2,6.0", "north": "1,p1,5.5 2,p2,6.0"} {
		s := ingesttest.New(t, "id")
		s.Send("2025-01", "1,p1,5.0")
		amendment := s.Send("2025-02", "1,p1,5.5")

		outer := s.Committer().Begin()
		read := keys.Outcome{Source: "north", Version: outer.Snapshot().SourceVersions(s.Table().ID)["north"]}
		outer.SetCompared(s.Table(), time.Now(), read)
		ingesttest.Must(outer.Begin().Commit(t.Context(), revert(amendment)))
		if got := s.Rows(); got != "1,p1,5.5" {
			t.Errorf("before the outer commit: %q", got)
		}

		s.Send("2025-03", "2,p2,6.0", "source="+rivalSource)
		_, err := outer.Commit(t.Context())
		if got := s.Rows(); got != want || keys.IsOvertaken(err) != (rivalSource == "north") {
			t.Errorf("after a load of %s: got %q: %v", rivalSource, got, err)
		}
	}
}

func TestLostReplyIsResolvedFromTheCatalog(t *testing.T) {
	for _, key := range [][]string{nil, {"id"}} {
		s := ingesttest.New(t, key...)
		s.AfterPropose = func() error { return errs.New(errs.Unavailable, "outcome-unknown", "the reply was lost") }
		if r := s.Send("2025-01", "1,p1,5.0"); r.CatalogIndex != s.Log.Snapshot().Index() || s.Rows() != "1,p1,5.0" {
			t.Errorf("key %v: index %d, rows %q", key, r.CatalogIndex, s.Rows())
		}
	}
}

func TestIfMatchGuardsAChangeOfKey(t *testing.T) {
	for stale, want := range map[string]string{"": "", "old": "definition-changed"} {
		s := ingesttest.New(t)
		address := catalog.Address{Name: "labs"}
		tag, _ := s.Log.Snapshot().ETag(address)
		cond := &catalog.Condition{Address: address, ETag: stale + tag, Enforced: true}

		def := &tables.Definition{Key: &tables.Key{Columns: []string{"id"}}}
		_, err := tables.Put(t.Context(), cond.On(s.Committer()), "labs", def)
		now, _ := s.Log.Snapshot().ETag(address)
		if ingesttest.Code(err) != want || s.Table().HasKey() != (want == "") || cond.ETag != stale+now {
			t.Errorf("%q: ETag %s, stored %s: %v", stale, cond.ETag, now, err)
		}
	}
}
