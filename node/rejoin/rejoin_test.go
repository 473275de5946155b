package rejoin_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/assaydb/assay/node/rejoin"
	"github.com/assaydb/assay/storage/errs"
)

func TestDecide(t *testing.T) {
	cause := errors.New("page 3 is torn")
	others := []string{"n2", "n3"}
	for _, c := range []struct {
		what string
		f    rejoin.Facts
		want rejoin.Step
		kind errs.Kind
	}{
		{"alone, all mirrored", rejoin.Facts{Complete: true}, rejoin.Rebuild, 0},
		{"alone, the mirror behind", rejoin.Facts{}, rejoin.Refuse, errs.Corrupt},
		{"the others go on", rejoin.Facts{Peers: others, Leader: "n2"}, rejoin.Join, 0},
		{"the others go on, all mirrored", rejoin.Facts{Peers: others, Leader: "n2", Complete: true}, rejoin.Join, 0},
		{
			"the others are away, all mirrored",
			rejoin.Facts{Peers: others, Complete: true},
			rejoin.Refuse,
			errs.Unavailable,
		},
	} {
		step, err := rejoin.Decide(c.f, cause)
		if step != c.want || (err == nil) != (c.want != rejoin.Refuse) ||
			err != nil && (errs.KindOf(err) != c.kind || !errors.Is(err, cause)) {
			t.Errorf("%s: %v, %v", c.what, step, err)
		}
	}
}

func TestQuarantine(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "raft")
	if err := os.MkdirAll(filepath.Join(folder, "snapshots"), 0o755); err != nil {
		t.Fatal(err)
	}

	moved, err := rejoin.Quarantine(folder, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(moved, "snapshots")); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(folder); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the damaged folder is still there: %v", err)
	}

	if _, err := rejoin.Quarantine(folder, time.Now()); err != nil {
		t.Errorf("a second time: %v", err)
	}
}
