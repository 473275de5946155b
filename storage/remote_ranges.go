package storage

import (
	"context"
	"errors"
	"io/fs"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// RangeFetcher is a Fetcher that can also read parts of the segments that belong on other nodes.
type RangeFetcher interface {
	// RemoteRanges makes no request by itself. It returns nil if the segment belongs on this node. Its reader reports
	// errs.Corrupt if no source can supply a range.
	RemoteRanges(seg *schema.Segment) RangeReader
}

// inPlaceOpener opens segments for a scan with scan.Request.InPlace. The checksums in a segment's index cover every
// range. If one does not match, the scan calls Store.Report, which downloads a verified copy.
type inPlaceOpener struct{ *Store }

// OpenSegment implements scan.SegmentOpener.
func (o inPlaceOpener) OpenSegment(ctx context.Context, seg *schema.Segment) (*segment.File, func(), error) {
	return o.openSegment(ctx, seg, true)
}

// openRemote opens another node's segment by ranges, after the local file has failed to open. It returns nil if the
// segment must be fetched whole instead. That tries every source, and reports a loss properly.
func (s *Store) openRemote(ctx context.Context, seg *schema.Segment, local error) *segment.File {
	s.mu.Lock()
	fetcher, hasRanges := s.fetcher.(RangeFetcher)
	s.mu.Unlock()
	if !hasRanges || !errors.Is(local, fs.ErrNotExist) {
		return nil
	}
	read := fetcher.RemoteRanges(seg)
	if read == nil {
		return nil
	}

	file, err := s.openRanges(ctx, seg, "on another node", read.over(s.peerLink))
	if err != nil {
		s.log.Debug("cannot read a segment by ranges", "segment", seg.ID, "error", err)
		return nil
	}
	return file
}
