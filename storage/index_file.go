package storage

import (
	"cmp"
	"context"
	"errors"
	"io/fs"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// A file of a covering index has the format of a segment. It is a copy that only this node has and knows of, so nothing
// replicates, mirrors or heals it. Package node/covering decides what it holds and when it goes.

// IndexDir returns the directory of the files of all covering indexes. It may not exist.
func (s *Store) IndexDir() string { return s.dir.path(cacheDir, indexDir) }

// WriteIndexFile writes and syncs the file of seg, which has its ID and its parts. The rows have the columns of t, and
// then their delivery. After a failure, no file is left.
func (s *Store) WriteIndexFile(
	ctx context.Context, t *schema.Table, seg *schema.Segment, rows Stream,
) (info segment.Info, err error) {
	if err := s.fs.MkdirAll(s.IndexDir()); err != nil {
		return info, diskError("create directory", s.IndexDir(), err)
	}
	out, err := s.dir.create(s.SegmentPath(seg))
	if err != nil {
		return info, err
	}
	out.reserve, out.sum = s.cfg.Reserve, nil

	w := segment.NewWriter(out, segment.Options{
		Table: t, ID: seg.ID, Delivery: seg.ID, Labels: segment.LabelsOf(*seg), NoDigest: true,
		RowGroupRows: s.cfg.RowGroupRows, PageRows: s.cfg.PageRows,
	})
	if err = writeAll(ctx, w, rows); err == nil {
		info, err = w.Close()
	}
	if err != nil {
		out.abandon()
	} else if err = out.finish(); err == nil {
		return info, nil
	}
	return info, errors.Join(err, s.RemoveIndexFile(seg.ID))
}

func writeAll(ctx context.Context, w *segment.Writer, rows Stream) error {
	for {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return err
		}
		if err := cmp.Or(ctx.Err(), w.Write(b)); err != nil {
			return err
		}
	}
}

// RemoveIndexFile durably deletes a file, if it exists, and evicts its pages. Scans that have it open read on.
func (s *Store) RemoveIndexFile(id schema.ID) error {
	name := s.SegmentPath(&schema.Segment{ID: id, IsIndex: true})
	err := s.fs.Remove(name)
	s.invalidate(id)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return diskError("remove", name, err)
	}
	return s.dir.syncDir(s.IndexDir())
}

func (s *Store) openIndexFile(ctx context.Context, seg *schema.Segment) (*segment.File, func(), error) {
	f, err := s.acquire(ctx, seg)
	switch {
	case err == nil:
		return f.file, func() { s.files.release(f) }, nil
	case ctx.Err() != nil:
		return nil, nil, err
	}
	return nil, nil, s.loseIndexFile(ctx, seg, err)
}

// loseIndexFile reports a file that cannot be read, and returns the error after which a query reads the segments.
func (s *Store) loseIndexFile(ctx context.Context, seg *schema.Segment, cause error) error {
	if errcode.Is(cause, CodeRollupLost) {
		return cause
	}
	s.reportUnreadable(ctx, seg)
	return errs.New(errs.Corrupt, CodeRollupLost, "a file of the index by test cannot be read: %w", cause).
		WithHint("run the query again; the file is rebuilt in the background")
}
