package ingest_test

import (
	"context"
	"errors"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// fakeMirror records its calls and fails on demand.
type fakeMirror struct {
	staged []*storage.Sealed
	waited []uint64
	err    error
}

func (*fakeMirror) Announce(context.Context, *catalog.Delivery) {}

func (t *fakeMirror) Stage(_ context.Context, s *storage.Sealed) error {
	t.staged = append(t.staged, s)
	return nil
}

func (t *fakeMirror) WaitCommand(_ context.Context, index uint64) error {
	t.waited = append(t.waited, index)
	return t.err
}

func TestAckMirror(t *testing.T) {
	r := newRig(t, 0)
	m := &fakeMirror{err: errors.New("silence")}
	var err error
	if r.loader, err = ingest.New(ingest.Config{
		Store: r.store, Catalog: r.log, Mirror: m, TempDir: t.TempDir(),
	}); err != nil {
		t.Fatal(err)
	}

	mirrored := func(q *ingest.Request) { q.Ack = write.AckMirror }
	_, err = r.load("t", "a\n1\n", mirrored)
	wantCode(t, err, errs.Unavailable, "mirror-late")
	m.err = nil
	again := r.mustLoad("t", "a\n1\n", mirrored)
	if !again.Duplicate || len(m.staged) != 1 || len(m.waited) != 2 || m.waited[1] != again.CatalogIndex ||
		m.staged[0].Rows != 1 {
		t.Fatalf("%+v, staged %d, waited %v", again, len(m.staged), m.waited)
	}

	r.mustLoad("t", "a\n2\n")
	if len(m.staged) != 1 {
		t.Fatal("a local ack went to the object store")
	}
}
