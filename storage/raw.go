package storage

import (
	"io"
	"path/filepath"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/vfs"
)

// RawFile gives unverified access to a local file, for copying it to a receiver that verifies it.
type RawFile struct {
	*io.SectionReader
	file vfs.File
}

// Close closes the file.
func (r *RawFile) Close() error { return r.file.Close() }

// OpenRaw opens a segment's local file without verifying it.
func (s *Store) OpenRaw(seg *schema.Segment) (*RawFile, error) {
	if seg.Location != "" {
		return nil, errs.New(errs.Invalid, "attached-file", "%s is attached: it is read in place and never copied",
			seg.URL())
	}
	return s.dir.openRaw(s.SegmentPath(seg))
}

// OpenRawFile opens a side file without verifying it.
func (s *Store) OpenRawFile(table uint32, delivery schema.ID, name string) (*RawFile, error) {
	if err := checkFileName(name); err != nil {
		return nil, err
	}
	return s.dir.openRaw(filepath.Join(s.dir.deliveryDir(table, delivery), name))
}

func (d *dataDir) openRaw(name string) (*RawFile, error) {
	f, err := d.fs.Open(name)
	if err != nil {
		return nil, diskError("open", name, err)
	}
	info, err := f.Stat()
	if err != nil {
		f.Close()
		return nil, diskError("stat", name, err)
	}
	return &RawFile{io.NewSectionReader(f, 0, info.Size()), f}, nil
}
