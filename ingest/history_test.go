package ingest_test

import (
	"context"
	"fmt"
	"io"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

type sideFileCounter struct {
	*storage.Store
	opened int
}

func (s *sideFileCounter) OpenFile(
	ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef,
) (io.ReadCloser, error) {
	s.opened++
	return s.Store.OpenFile(ctx, table, delivery, ref)
}

func TestValuesThatFitReadNoReceipts(t *testing.T) {
	r := newRig(t, 0)
	for i := range 5 {
		r.mustLoad("t", fmt.Sprintf("id,v\n%d,14.1255\n", i))
	}

	store := &sideFileCounter{Store: r.store}
	var err error
	if r.loader, err = ingest.New(ingest.Config{Store: store, Catalog: r.log, TempDir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"4.5", "4", "", "-123456.25", "0.0001"} {
		if r.mustLoad("t", "id,v\n1,"+value+"\n"); store.opened > 0 {
			t.Fatalf("loading %q read %d receipts", value, store.opened)
		}
	}
}

func TestEmptyDeclaredColumnKeepsItsScale(t *testing.T) {
	r := newRig(t, 0)
	def := *r.create("t", []string{"id BIGINT", "v DECIMAL(12,3)"}, nil, nil)
	def.Policy.Widen = schema.WidenYes
	if _, err := r.log.Propose(t.Context(), &catalog.PutTable{Table: def, Expect: def.Version}); err != nil {
		t.Fatal(err)
	}

	for _, c := range [][2]string{{"4.25", "DECIMAL(12,3)"}, {"4", "DECIMAL(12,3)"}, {"4.12345", "DECIMAL(18,5)"}} {
		if got := r.mustLoad("t", "id,v\n1,"+c[0]+"\n").Columns[1].Type.String(); got != c[1] {
			t.Errorf("after %s the column is %s, want %s", c[0], got, c[1])
		}
	}
}
