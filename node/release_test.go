package node

import (
	"strconv"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func TestOlderReleaseIsRefusedOnceItWouldDiverge(t *testing.T) {
	snap := catalog.New().Snapshot()
	if err := checkRelease(snap, "n2", ""); err != nil {
		t.Errorf("without new commands: %v", err)
	}

	snap, err := snap.After(&catalog.WriteRecords{Put: []catalog.Record{{Kind: "k", Name: "n", Body: "b"}}})
	if err != nil {
		t.Fatal(err)
	}
	for header, refused := range map[string]bool{"": true, "7": true, strconv.Itoa(catalog.CommandVersion()): false} {
		if err := checkRelease(snap, "n2", header); errs.Is(err, errs.Conflict) != refused {
			t.Errorf("version %q: %v", header, err)
		}
	}
}
