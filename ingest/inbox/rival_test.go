package inbox_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/txn"
)

func TestTwoObjectsNeverReplaceEachOther(t *testing.T) {
	site, dir := ingesttest.New(t, "id"), t.TempDir()
	spec := inbox.Spec{Location: "file://" + dir, Pattern: "{source}_{period}_*.csv", Table: "labs", Settle: "0s"}
	w := inbox.OpenWatch(t, dir, spec, site, time.Now)
	put := func(name, lines, want string) {
		t.Helper()
		ingesttest.Must(0, os.WriteFile(filepath.Join(dir, name), []byte(ingesttest.Header+lines), 0o600))
		ingesttest.Must(0, w.Scan(t.Context()))
		if got := site.Rows(); got != want {
			t.Fatalf("after %s the table has %q, want %q", name, got, want)
		}
	}

	put("north_2025-02_a.csv", "1,p1,5.0\n", "1,p1,5.0")
	put("north_2025-02_a.csv", "1,p1,5.5\n2,p2,6.0\n", "1,p1,5.5 2,p2,6.0") // an object corrects itself
	ingesttest.Must(0, os.Remove(filepath.Join(dir, "north_2025-02_a.csv")))
	put("north_202502_b.csv", "1,p1,5.6\n2,p2,6.0\n3,p3,7.0\n", "1,p1,5.5 2,p2,6.0")

	second := w.Objects()[1].Delivery
	ingesttest.Must(site.Approve(t.Context(), second, "steward", txn.Choices{Mode: "replace"}))
	if got := site.Rows(); got != "1,p1,5.6 2,p2,6.0 3,p3,7.0" {
		t.Errorf("after the approval the table has %q", got)
	}
}
