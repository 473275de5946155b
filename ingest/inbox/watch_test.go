package inbox_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/storage/schema"
)

// buggy is a loader that panics.
type buggy struct{}

func (buggy) Load(context.Context, *ingest.Request) (*ingest.Receipt, error) { panic("a patient") }

func (buggy) FindCommitted(context.Context, []schema.ID) (*ingest.Receipt, error) { return nil, nil }

// A panic fails the object, which is retried, and not the node.
func TestBugInALoad(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "H1.csv"), []byte("a\n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	spec := inbox.Spec{Location: "file://" + dir, Pattern: "{source}.csv", Table: "t", Settle: "0s"}
	w := inbox.OpenWatch(t, dir, spec, buggy{}, time.Now)

	for range 2 { // it is seen first, then loaded
		if err := w.Scan(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	if all := w.Objects(); len(all) != 1 || all[0].State != inbox.Retry || all[0].Code != "internal" {
		t.Errorf("%+v", all)
	}
}
