package storage

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/zeebo/xxh3"
	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// draftSegment is one segment file being written, then read back.
type draftSegment struct {
	id       schema.ID
	draft    *Draft
	out      *fileWriter
	writer   *segment.Writer
	info     segment.Info     // set by close
	sum      xxh3.Uint128     // set by close
	verified chan struct{}    // closed once readBack has completed info
	parts    map[string]int64 // rows per delivery, if the batches have a delivery column

	// These are set for a patch.
	expected *segment.Expected
	original *segment.Info // if it has all rows of one segment, whose statistics are at hand
}

func newDraftSegment(d *Draft, id schema.ID, out *fileWriter) *draftSegment {
	opt := segment.Options{
		Table:        d.table,
		ID:           id,
		Delivery:     d.id,
		RowGroupRows: d.store.cfg.RowGroupRows,
		PageRows:     d.store.cfg.PageRows,
		Parallel:     d.store.parallelism(),
		NewSpool:     d.newSpool,
		NoDigest:     true, // readBack computes it beside the next segment

		PositiveFieldIDs: true,
		Lines:            d.table.KeepsLines(),
		Labels:           d.opts.Labels,
	}
	opt.SubjectFilter = d.table.Subject.Column
	if opt.Labels == nil {
		opt.Labels = func([]byte) (source, period string) { return d.opts.Source, d.opts.Period }
	}
	if d.writer == nil {
		d.writer = segment.NewWriter(out, opt)
	} else {
		d.writer.Reset(out, id)
	}
	return &draftSegment{id: id, draft: d, out: out, writer: d.writer, verified: make(chan struct{})}
}

func (s *draftSegment) full(c Config) bool {
	return s.writer.Rows() >= c.RollRows || s.writer.EncodedBytes() >= c.RollBytes || s.writer.IndexFull()
}

func (s *draftSegment) write(b *batch.Batch) error {
	columns, _ := segment.CutLines(s.draft.table, b.Cols)
	if n := len(s.draft.table.Columns); len(columns) > n {
		s.countDeliveryRows(b.Cols[n])
	}
	return s.writer.Write(b)
}

// close writes the footer. The file is not durable until syncAndVerify.
func (s *draftSegment) close() (err error) {
	if s.info, err = s.writer.Close(); err != nil {
		s.out.abandon()
		return err
	}
	if s.original != nil {
		s.expected.Inherit(s.draft.table, s.original)
	}
	s.sum, s.writer = s.writer.Checksum(), nil
	return nil
}

func (s *draftSegment) syncAndVerify(ctx context.Context) error {
	if err := s.out.finish(); err != nil {
		return fmt.Errorf("write segment %s: %w", s.id, err)
	}
	if err := s.readBack(ctx); err != nil {
		return fmt.Errorf("read back segment %s: %w", s.id, err)
	}
	close(s.verified)
	failpoint.Hit("draft/segment-settled")
	return s.notifyDurable(ctx)
}

// notifyDurable offers the segment for replication.
func (s *draftSegment) notifyDurable(ctx context.Context) error {
	d := s.draft
	if d.opts.OnDurable == nil {
		return nil
	}

	body, err := d.store.dir.openRaw(s.out.name)
	if err != nil {
		return err
	}
	defer body.Close()

	return d.opts.OnDurable(ctx, Replica{
		Table:    d.table.ID,
		Delivery: d.id,
		Segment:  s.id,
		Bytes:    s.info.Bytes,
		SHA256:   s.info.SHA256,
	}, body)
}

// readBack reopens the file, compares its digest with the writer's, and hashes every value through the query reader.
func (s *draftSegment) readBack(ctx context.Context) error {
	f, err := s.draft.store.fs.Open(s.out.name)
	if err != nil {
		return diskError("open", s.out.name, err)
	}
	defer f.Close()

	st, err := f.Stat()
	if err != nil {
		return diskError("stat", s.out.name, err)
	}
	if st.Size() != s.info.Bytes {
		return errs.New(errs.Corrupt, "read-back", "%s has %d bytes, %d were written",
			filepath.Base(s.out.name), st.Size(), s.info.Bytes)
	}

	group, ctx := errgroup.WithContext(ctx)
	group.Go(panics.Guard(func() (err error) {
		s.info.SHA256, err = segment.VerifyChecksum(ctx, f, st.Size(), s.id.String(), s.sum)
		return err
	}))
	group.Go(panics.Guard(func() error {
		file, err := segment.Open(ctx, f, st.Size(), s.id.String())
		if err != nil {
			return err
		}
		return s.info.ReadBack(ctx, file, s.draft.store.parallelism(), s.expected)
	}))
	return group.Wait()
}

// trimStats frees the data that only the statistics file needs, since an upload may produce thousands of segments.
func (s *draftSegment) trimStats() {
	s.info.RowGroups, s.original = nil, nil
	for i := range s.info.Columns {
		s.info.Columns[i].Distinct = segment.Sketch{}
	}
}

// addTo adds the segment to its delivery's totals.
func (s *draftSegment) addTo(r *Sealed) {
	r.Rows += s.info.Rows
	r.Bytes += s.info.Bytes
	if s.expected != nil {
		r.Patched += s.info.Rows
	}
	for i, c := range s.info.Columns {
		r.ColumnBytes[c.Column] += c.Bytes
		if s.expected == nil {
			r.Hashes[i].Add(c.Hash)
			r.Nulls[i] += c.Nulls
		}
	}
}
