package scan

import (
	"iter"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// segmentSource pulls segments from Request.Source on demand. The queue's mutex guards it.
type segmentSource struct {
	scan   *tableScan
	pull   func() (*schema.Segment, bool) // nil at the end
	stop   func()
	pulled int64

	skipped int64 // by the source; known at its end
}

func newSegmentSource(s *tableScan) *segmentSource {
	src := &segmentSource{scan: s}
	if s.req.Source != nil {
		src.pull, src.stop = iter.Pull(s.req.Source)
	}
	return src
}

// next returns a segment and its ordinal, or nil at the end.
func (s *segmentSource) next() (*schema.Segment, int64) {
	if s.pull == nil {
		return nil, 0
	}
	seg, ok := s.pull()
	if !ok {
		s.skipped = max(0, s.scan.req.SourceCount-s.pulled)
		s.close()
		return nil, 0
	}
	s.pulled++
	return seg, int64(len(s.scan.req.Segments)) + s.pulled - 1
}

// takeSkipped returns the number of segments that the source skipped, once.
func (s *segmentSource) takeSkipped() (n int64) {
	n, s.skipped = s.skipped, 0
	return n
}

func (s *segmentSource) close() {
	if s.pull != nil {
		s.stop()
	}
	s.pull = nil
}

// withSourceDrained returns a copy of the request with all segments in Segments, so that they can be reordered.
func (r *Request) withSourceDrained() *Request {
	out := *r
	out.Source, out.SourceCount, out.Segments = nil, 0, slices.Clone(r.Segments)
	for seg := range r.Source {
		out.Segments = append(out.Segments, *seg)
	}
	return &out
}
