package node

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func TestOlderReleaseIsRefusedOnceItWouldDiverge(t *testing.T) {
	m := catalog.New()
	for level := catalog.LevelBase; level <= catalog.MaxLevel; level++ {
		if level > catalog.LevelBase {
			if _, err := m.Apply(catalog.Encode(catalog.RaiseLevel(level))); err != nil {
				t.Fatal(err)
			}
		}
		for header, supported := range map[string]catalog.Level{"": 1, "7": 1, "8": 2, "9": 3, "10": 4} {
			if err := checkSenderLevel(m.Snapshot(), "n2", header); errs.Is(err, errs.Conflict) != (supported < level) {
				t.Errorf("level %d, version %q: %v", level, header, err)
			}
		}
	}
}
