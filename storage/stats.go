package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// StatsName is schema.StatsName.
func StatsName(partition []schema.Value) string { return schema.StatsName(partition) }

// finishStats starts a task that writes the statistics of a completed partition. They include hashes, so the
// task waits for the segments to be read back. Those tasks were started earlier and cannot wait for this one.
func (d *Draft) finishStats(p *draftPartition) error {
	segments := p.segments
	if len(segments) == 0 {
		return nil
	}

	return d.syncs.start(func(ctx context.Context) error {
		for _, s := range segments {
			select {
			case <-s.verified:
			case <-ctx.Done():
				return ctx.Err()
			}
		}

		data := d.encodeStats(segments)
		for _, s := range segments {
			s.trimStats()
		}
		return d.writeStats(p, data)
	})
}

func (d *Draft) writeStats(p *draftPartition, data []byte) (err error) {
	name := schema.Revised(StatsName(p.values), d.revision)
	p.stats, err = d.writeFile(name, func(w io.Writer) error { _, err := w.Write(data); return err })
	return err
}

func (d *Draft) encodeStats(segments []*draftSegment) []byte {
	f := segment.StatsFile{
		Table:    d.table.ID,
		Version:  d.table.Version,
		Delivery: d.id,
		Columns:  d.table.Columns,
		Packed:   d.store.cfg.PacksStatistics(),
	}
	for _, s := range segments {
		f.Segments = append(f.Segments, segment.SegmentStats{ID: s.id, Info: s.info})
	}
	return f.Append(nil)
}

// maxStatsBytes bounds what Stats reads into memory.
const maxStatsBytes = 256 << 20

// Stats reads the statistics of all segments that seg's delivery wrote in seg's partition. A missing or corrupt file is
// healed first. On errs.Corrupt or errs.NotFound the caller can fall back to the segment's own index.
func (s *Store) Stats(ctx context.Context, seg *schema.Segment) (*segment.StatsFile, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if seg.Location != "" {
		return nil, errs.New(errs.NotFound, "no-statistics", "attached files have no statistics files")
	}

	name := filepath.Join(s.dir.deliveryDir(seg.Table, seg.Delivery), seg.StatsFile())
	stats, err := s.dir.readStats(name)
	if err == nil || !healable(err) {
		return stats, err
	}
	if healErr := s.healStats(ctx, seg, name, err); healErr != nil {
		return nil, errors.Join(err, healErr)
	}
	return s.dir.readStats(name)
}

func (d *dataDir) readStats(name string) (*segment.StatsFile, error) {
	f, err := d.openRaw(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errs.New(errs.NotFound, "no-statistics", "no statistics: %w", err)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()

	if f.Size() > maxStatsBytes {
		return nil, errs.New(errs.Corrupt, "bad-statistics", "%s has %d bytes, more than any that Assay writes",
			name, f.Size())
	}

	data := make([]byte, f.Size())
	if _, err := io.ReadFull(f, data); err != nil {
		return nil, diskError("read", name, err)
	}

	stats, err := segment.DecodeStats(data)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return stats, nil
}

// healStats fetches a statistics file. Its SHA-256 is not available here, so it is verified by its embedded checksum.
func (s *Store) healStats(ctx context.Context, seg *schema.Segment, name string, cause error) error {
	return s.heal(ctx, replacement{
		Replica: Replica{Table: seg.Table, Delivery: seg.Delivery, File: filepath.Base(name)}, name: name, cause: cause,
		fetch: func(ctx context.Context, f Fetcher, w io.Writer) error {
			return f.FetchFile(ctx, seg.Table, seg.Delivery, filepath.Base(name), w)
		},
		validate: func(name string) error { _, err := s.dir.readStats(name); return err },
	})
}
