package storage

import (
	"context"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// CodeRollupLost is the code of a failure to read a rollup or a file of a covering index. The segments that it stands
// for can be read instead.
const CodeRollupLost = "rollup-lost"

// healRollup fetches a rollup's file, of which no part is ever read by ranges.
func (s *Store) healRollup(ctx context.Context, seg *schema.Segment, cause error) error {
	c := SegmentReplica(seg)
	err := s.healFile(ctx, c.Table, c.Delivery, FileRef{Name: c.File, Bytes: c.Bytes, SHA256: c.SHA256}, cause)
	s.invalidate(seg.ID)
	if !errs.Is(err, errs.Corrupt) {
		return err
	}
	if from := errs.As(errs.As(err).Cause); from == nil || from.Kind == errs.NotFound || from.Kind == errs.Corrupt {
		s.reportUnreadable(ctx, seg) // and not while a source is merely out of reach
	}
	return errs.New(errs.Corrupt, CodeRollupLost, "a rollup cannot be read: %w", err).
		WithHint("run the query again; the rollup is rebuilt in the background")
}

// openRollup is OpenSegment for a rollup.
func (s *Store) openRollup(ctx context.Context, seg *schema.Segment) (*openFile, error) {
	f, err := s.acquire(ctx, seg)
	if err == nil || !healable(err) {
		return f, diskError("open rollup", seg.ID.String(), err)
	}
	if err := s.healRollup(ctx, seg, err); err != nil {
		return nil, err
	}
	f, err = s.acquire(ctx, seg)
	return f, diskError("open rollup", seg.ID.String(), err)
}

// forgetRollup closes a side file that is being removed, and evicts its pages, if it is a rollup.
func (s *Store) forgetRollup(name string) {
	if _, id, ok := schema.ParseRollupFile(name); ok {
		s.invalidate(id)
	}
}
