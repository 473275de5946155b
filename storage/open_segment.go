package storage

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"syscall"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/vfs"
)

// OpenSegment opens a segment for reading and returns a function that releases it. Size, index and footer are verified
// immediately, pages when they are read. A missing or corrupt local file is healed first. A cold segment is read by
// ranges, and so is one for which the disk has no room. A segment that is removed in the meantime stays readable until
// it is released.
func (s *Store) OpenSegment(ctx context.Context, seg *schema.Segment) (*segment.File, func(), error) {
	return s.openSegment(ctx, seg, false)
}

// openSegment with inPlace also reads the segments of other nodes by ranges.
func (s *Store) openSegment(ctx context.Context, seg *schema.Segment, inPlace bool) (*segment.File, func(), error) {
	if seg.Location != "" {
		return s.openAttached(ctx, seg)
	}
	if seg.IsIndex {
		return s.openIndexFile(ctx, seg)
	}
	if seg.IsRollup {
		f, err := s.openRollup(ctx, seg)
		if err != nil {
			return nil, nil, err
		}
		return f.file, func() { s.files.release(f) }, nil
	}

	for healings := 0; ; healings++ {
		f, err := s.acquire(ctx, seg)
		if err == nil {
			s.inventory.touch(seg.ID)
			return f.file, func() { s.files.release(f) }, nil
		}
		if s.isOnlyCold(seg, err) {
			return s.openByRanges(ctx, seg)
		}

		// A healed file may be dropped again before it is opened, if its segment is moving.
		isMissingAgain := errors.Is(err, fs.ErrNotExist) && healings < maxHealings
		if !healable(err) || healings > 0 && !isMissingAgain {
			return nil, nil, diskError("open segment", seg.ID.String(), err)
		}
		if inPlace {
			if file := s.openRemote(ctx, seg, err); file != nil {
				return file, func() {}, nil
			}
		}

		if failure := s.healSegment(ctx, seg, err); failure != nil {
			if s.isOnlyCold(seg, err) || errors.Is(failure, syscall.ENOSPC) && s.coldStore() != nil {
				return s.openByRanges(ctx, seg)
			}
			return nil, nil, diskError("open segment", seg.ID.String(), failure)
		}
		s.invalidate(seg.ID)
	}
}

// maxHealings bounds how often one opening fetches a missing file.
const maxHealings = 3

// MayHoldSubjects returns false if a segment's filter of subjects rules out all probes for a column. It downloads no
// segment of another node.
func (s *Store) MayHoldSubjects(
	ctx context.Context, seg *schema.Segment, column uint32, probes []uint64,
) (bool, error) {
	if len(probes) == 0 {
		return false, nil
	}
	f, release, err := s.openSegment(ctx, seg, true)
	if err != nil {
		return false, err
	}
	defer release()
	if !f.FiltersSubjects(column) {
		return true, nil
	}
	may, err := f.MayHoldSubjects(ctx, probes)
	if errs.Is(err, errs.Corrupt) { // a scan of the rows heals the file, or does without the filter
		return true, nil
	}
	return may, err
}

func (s *Store) acquire(ctx context.Context, seg *schema.Segment) (*openFile, error) {
	return s.files.acquire(ctx, seg.ID, func() (io.Closer, *segment.File, error) { return s.load(seg) })
}

// load opens and verifies the local file. It takes no context because other callers wait for the same result.
func (s *Store) load(seg *schema.Segment) (io.Closer, *segment.File, error) {
	name := s.SegmentPath(seg)
	h, err := s.fs.Open(name)
	if err != nil {
		return nil, nil, err
	}
	file, err := s.checkSegment(h, name, seg)
	if err != nil {
		h.Close()
		return nil, nil, err
	}
	return h, file, nil
}

func (s *Store) checkSegment(h vfs.File, name string, seg *schema.Segment) (*segment.File, error) {
	st, err := h.Stat()
	if err != nil {
		return nil, err
	}
	if st.Size() != seg.Bytes {
		return nil, errs.New(errs.Corrupt, "size-mismatch", "%s has %d bytes, the catalog says %d",
			name, st.Size(), seg.Bytes)
	}

	file, err := s.indexes.Open(context.Background(), s.ahead.Local(h), st.Size(), name, seg.ID)
	if err != nil {
		return nil, err
	}
	return file.WithPageCache(s.pages), file.Check(seg)
}
