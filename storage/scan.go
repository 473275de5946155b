package storage

import (
	"context"

	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/ways"
)

// Scan starts a scan of the requested segments. If the scan hits corruption, even in the middle of a row group, the
// store fetches an intact copy and the scan resumes where it stopped. If no intact copy exists, the scan fails with
// errs.Corrupt and names the file.
func (s *Store) Scan(_ context.Context, req *scan.Request) (scan.Scan, error) {
	var opener scan.SegmentHealer = s
	if req.InPlace {
		opener = inPlaceOpener{s}
	}
	return scan.New(opener, req, ways.Disable(s.cfg.Scan, req.Disabled))
}
