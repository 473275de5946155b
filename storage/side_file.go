package storage

import (
	"context"
	"io"
	"path/filepath"

	"github.com/assaydb/assay/storage/schema"
)

// OpenFile opens a side file of a delivery after checking its digest. A missing or damaged one is fetched back first.
func (s *Store) OpenFile(ctx context.Context, table uint32, delivery schema.ID, ref FileRef) (io.ReadCloser, error) {
	if err := checkFileName(ref.Name); err != nil {
		return nil, err
	}

	name := filepath.Join(s.dir.deliveryDir(table, delivery), ref.Name)
	f, err := s.dir.openVerified(name, ref.Bytes, ref.SHA256)
	if err == nil {
		return f, nil
	}
	if !healable(err) {
		return nil, diskError("open", name, err)
	}
	if err := s.healFile(ctx, table, delivery, ref, err); err != nil {
		return nil, err
	}
	return s.dir.openVerified(name, ref.Bytes, ref.SHA256)
}

// openVerified opens a file whose size and digest must match.
func (d *dataDir) openVerified(name string, bytes int64, sum schema.Digest) (io.ReadCloser, error) {
	if err := d.verify(name, bytes, sum); err != nil {
		return nil, err
	}
	return d.fs.Open(name)
}
