package lakeview

import (
	"cmp"
	"context"
	"io"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// storeSegment makes the live rows of a segment available as a data file. That is a plain copy, unless the segment also
// has retired rows, a dropped column, a negative field ID or a type that Iceberg cannot promote, such as DECIMAL(9,1)
// in a column widened to DECIMAL(10,2).
func (d directory) storeSegment(ctx context.Context, def *schema.Table, s *schema.Segment) (iceberg.File, error) {
	f := iceberg.File{Format: "PARQUET", Partition: map[string]any{}, Rows: liveRows(s)}
	addBounds(&f, def, s)

	read := func(p []byte, off int64) error {
		return d.withSource(ctx, s, func(key string) error { return d.readRange(ctx, key, p, off) })
	}
	source, err := segment.Open(ctx, rangeReader(read), s.Bytes, s.ID.String())
	if err != nil {
		return f, err
	}

	positive, err := source.HasPositiveFieldIDs()
	if err != nil {
		return f, err
	}

	plain := positive && f.Rows == s.Rows && isReadable(source.Columns(), def)
	name, write := copyName(s.ID), func() error { return d.copySegment(ctx, s) }
	if !plain {
		name = rewriteName(s, def.Columns)
		write = func() error {
			return d.retry(ctx, func() error { return d.rewriteSegment(ctx, name, def, s, source) })
		}
	}

	stored, err := d.open(ctx, name)
	if err == nil && plain && stored.Size() != s.Bytes {
		err = d.errChecksum(name)
	} else if err == nil && !plain {
		err = d.verifyRewrite(ctx, name)
	}
	if isDamage(err) {
		if err = write(); err == nil {
			stored, err = d.open(ctx, name)
		}
	}
	if err == nil && !plain {
		source, err = segment.Open(ctx, stored, stored.Size(), d.prefix+name)
	}
	if err != nil {
		return f, err
	}

	f.Path, f.Bytes, f.NullCounts = d.uri(name), stored.Size(), countNulls(source)
	completeCounts(&f, fieldsOf(def))
	return f, nil
}

// withSource calls fn with the mirror's key for a segment, and again if the segment has moved.
func (d directory) withSource(ctx context.Context, s *schema.Segment, fn func(key string) error) error {
	for attempt := range requestAttempts {
		for _, key := range d.cfg.Mirror.Keys(s) {
			if err := fn(key); !errs.Is(err, errs.NotFound) {
				return err
			}
		}
		sleep(ctx, d.cfg.MinBackoff<<attempt/100, nil)
	}
	return errs.New(errs.NotFound, "segment-not-mirrored", "segment %s is not in the mirror", s.ID)
}

func (d directory) copySegment(ctx context.Context, s *schema.Segment) error {
	duplicate := d.cfg.Objects.Copy
	if store, ok := d.cfg.Objects.(object.Linker); ok {
		duplicate = store.Link
	}
	return d.withSource(ctx, s, func(key string) error {
		return d.retry(ctx, func() error { return duplicate(ctx, key, d.prefix+copyName(s.ID)) })
	})
}

// rewriteSegment streams the live rows of a segment, cast to the table's types, into a new file.
func (d directory) rewriteSegment(
	ctx context.Context, name string, def *schema.Table, s *schema.Segment, source *segment.File,
) error {
	target := &schema.Table{ID: def.ID, Name: def.Name, Codec: def.Codec}
	for _, c := range def.Columns {
		target.Columns = append(target.Columns, schema.Column{ID: c.ID, Name: c.Name, Type: signedType(c.Type)})
	}

	r, w := io.Pipe()
	uploaded := make(chan error)
	go func() {
		err := d.cfg.Objects.Upload(ctx, d.prefix+name, r)
		r.CloseWithError(err)
		uploaded <- err
	}()

	out := segment.NewWriter(w, segment.Options{Table: target, ID: s.ID, PositiveFieldIDs: true})
	err := scanSegment(ctx, target, *s, source, out.Write)
	if err == nil && out.Rows() != liveRows(s) {
		err = errs.New(errs.Corrupt, "not-conserved", "segment %s: the live rows number %d, the catalog says %d",
			s.ID, out.Rows(), liveRows(s))
	}
	if err == nil {
		_, err = out.Close()
	}

	w.CloseWithError(err)
	if err := cmp.Or(err, <-uploaded); err != nil {
		return err
	}
	return d.verifyRewrite(ctx, name)
}

// scanSegment reads the columns of def, which has no partitions, followed by _delivery.
func scanSegment(
	ctx context.Context, def *schema.Table, s schema.Segment, file *segment.File, fn func(*batch.Batch) error,
) error {
	s.Partition, s.Bounds = nil, nil
	req := &scan.Request{Table: def, Segments: []schema.Segment{s}, Output: len(def.Columns) + 1}
	for _, c := range def.Columns {
		req.Columns = append(req.Columns, c.ID)
	}
	req.Columns = append(req.Columns, schema.VirtualDeliveryID)

	rows, err := scan.New(openFile{file}, req, scan.Options{})
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // read-only

	for reader := rows.Reader(); ; {
		b, err := reader.Next(ctx)
		if b == nil || err != nil {
			return err
		}
		if err := fn(b); err != nil {
			return err
		}
	}
}

// openFile implements scan.SegmentOpener for one file.
type openFile struct{ file *segment.File }

func (f openFile) OpenSegment(context.Context, *schema.Segment) (*segment.File, func(), error) {
	return f.file, func() {}, nil
}
