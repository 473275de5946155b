package storage

import (
	"context"
	"io"

	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// ExternalBucket checks that a location may be attached. It returns its bucket, or nil for a local path.
func (s *Store) ExternalBucket(ctx context.Context, location string) (object.Store, error) {
	f, err := s.attached.resolve(ctx, location)
	o, _ := f.(objectFile)
	return o.store, err
}

// ReadExternal calls read with the contents of a file, which must be at a location that may be attached.
func (s *Store) ReadExternal(ctx context.Context, location string, read func(*io.SectionReader) error) error {
	f, err := s.attached.resolve(ctx, location)
	if err != nil {
		return err
	}

	seg := &schema.Segment{Location: location}
	now, err := f.stat(ctx)
	if err != nil {
		return attachedFileError(err, seg)
	}

	h, err := f.open(ctx)
	if err != nil {
		return attachedFileError(err, seg)
	}
	defer h.Close()
	return read(io.NewSectionReader(h, 0, now.bytes))
}
