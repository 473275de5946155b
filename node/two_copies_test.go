package node_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/storage/errcode"
)

// isMirrored reports whether a mirror in a directory has the segment and the receipt of a delivery.
func isMirrored(dir string, r *ingest.Receipt) bool {
	var names string
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // files come and go meanwhile
		names += path + "\n"
		return nil
	})
	return strings.Contains(names, r.Segments[0].ID.String()) && strings.Contains(names, r.DeliveryID.String())
}

func TestReceiptMeansTwoCopies(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"mirror": "file://" + dir}).withWards()
	for _, r := range []*ingest.Receipt{s.deliverWard("2025-02", 2), s.deliverWard("2025-02", 3)} {
		if !isMirrored(dir, r) {
			t.Errorf("the delivery in the state %q is not in the mirror", r.State)
		}
	}

	held, err := s.loadWard("2025-01", 4, write.AckLocal)
	s.must(err)
	s.eventually("the copy of a held file that did not wait for it", func() bool { return isMirrored(dir, held) })
}

func TestOnlyAListOfPatientsPassesAFailingMirror(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"mirror": "file://" + dir}).withWards().withWishes("")
	kept := filepath.Join(dir, "kept")
	s.must(os.Rename(kept, kept+".away"))
	s.must(os.WriteFile(kept, nil, 0o600)) // no segment can be written below it

	if _, err := s.loadWard("2025-01", 2, write.AckDefault); !errcode.Is(err, "no-second-copy") {
		t.Errorf("a load gives %v", err)
	}
	_, err := s.loadWard("2025-01", 3, write.AckLocal)
	s.must(err)
	s.deliver("opt_outs", "", "", "source,patient\nH1,P1\n")
	s.expect("SELECT patient FROM opt_outs", "P1", "")
}
