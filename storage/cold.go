package storage

import (
	"context"
	"errors"
	"io/fs"

	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/priority"
	"github.com/assaydb/assay/storage/rangecache"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// RangeReader fills p from an offset of one segment. It is safe for concurrent use.
type RangeReader func(ctx context.Context, p []byte, offset int64) error

// over returns a RangeReader whose requests a link paces.
func (read RangeReader) over(link *prefetch.Link) RangeReader {
	return func(ctx context.Context, p []byte, offset int64) error {
		_, err := link.Read(ctx, p, func(ctx context.Context, p []byte) (int, error) {
			return len(p), read(ctx, p, offset)
		})
		return err
	}
}

// ColdStore has the segments that are on no disk.
type ColdStore interface {
	IsCold(seg *schema.Segment) bool
	// Ranges makes no request by itself. It works for any mirrored segment, cold or not.
	Ranges(seg *schema.Segment) RangeReader
}

// SetColdStore sets the source of cold segments. Like the Fetcher, it depends on the store.
func (s *Store) SetColdStore(c ColdStore) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cold = c
}

func (s *Store) coldStore() ColdStore {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cold
}

// IsCold implements scan.ColdOpener.
func (s *Store) IsCold(seg *schema.Segment) bool {
	cold := s.coldStore()
	return cold != nil && !seg.IsRollup && !seg.IsIndex && cold.IsCold(seg)
}

// isOnlyCold reports whether a local failure means no more than that a segment has gone cold.
func (s *Store) isOnlyCold(seg *schema.Segment, local error) bool {
	return errors.Is(local, fs.ErrNotExist) && s.IsCold(seg)
}

// openByRanges opens a segment in the cold store. There is no handle to share or release.
func (s *Store) openByRanges(ctx context.Context, seg *schema.Segment) (*segment.File, func(), error) {
	read := s.coldStore().Ranges(seg).over(s.mirrorLink)
	key := rangecache.Key{Delivery: seg.Delivery, Segment: seg.ID}
	file, err := s.openRanges(ctx, seg, "in the mirror", func(ctx context.Context, p []byte, offset int64) error {
		ticket, readCached := priority.Of(ctx), s.ranges.ReadAt
		if s.isBulk(ticket) {
			readCached = s.ranges.ReadBulkAt
		}
		return readCached(key, p, offset, func(p []byte, offset int64) error {
			ticket.AddFetched(int64(len(p))) // at once, since many requests are under way together
			err := read(ctx, p, offset)
			if err == nil {
				s.fetchedBytes.Add(int64(len(p)))
			}
			return err
		})
	})
	if healable(err) { // or the cache would keep a damaged footer after the mirror is healed
		s.ranges.Drop(seg.Delivery)
	}
	return file, func() {}, err
}

// A query that is not yet heavy may replace one part in smallQueryShare of the cache.
const smallQueryShare = 8

// isBulk reports whether a reader must leave the cached ranges of others alone. Background work, such as counting for
// a rollup, has no ticket. A fast store could fill a small cache before a query is heavy, so its bytes count too.
func (s *Store) isBulk(ticket *priority.Ticket) bool {
	return ticket == nil || ticket.IsHeavy() || ticket.Fetched() > s.ranges.Limit()/smallQueryShare
}

// openRanges opens a segment through a RangeReader. where names its place in errors.
func (s *Store) openRanges(
	ctx context.Context, seg *schema.Segment, where string, read RangeReader,
) (*segment.File, error) {
	file := &prefetch.Object{Pool: s.ahead, Context: ctx}
	file.Fetch = func(ctx context.Context, p []byte, offset int64) (int, error) {
		if err := read(ctx, p, offset); err != nil {
			return 0, err
		}
		return len(p), nil
	}

	f, err := s.indexes.Open(ctx, file, seg.Bytes, seg.ID.String()+" "+where, seg.ID)
	if err != nil {
		return nil, err
	}
	file.Context = nil // later reads belong to their scan
	return f.WithPageCache(s.pages), f.Check(seg)
}

// RangeCache returns the disk cache of cold segments.
func (s *Store) RangeCache() *rangecache.Cache { return s.ranges }

// FetchedBytes returns how much of cold segments has been read from the mirror.
func (s *Store) FetchedBytes() int64 { return s.fetchedBytes.Load() }
