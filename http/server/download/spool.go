package download

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
)

// spoolMemory is what a Spool holds without a file. Receipts and small results therefore need no room on the disk.
const spoolMemory = 1 << 20

// Spools shares a limit of disk space among the responses that must be complete before they are sent.
type Spools struct {
	Dir     string
	Limit   int64
	Reserve *diskspace.Reserve // optional

	bytes atomic.Int64
}

// Spool holds one body. It is not safe for concurrent use.
type Spool struct {
	all      *Spools
	file     *os.File
	written  int64  // to the file
	tail     []byte // follows the file
	reserved int64
}

// New returns an empty spool, which the caller must close.
func (s *Spools) New() *Spool { return &Spool{all: s} }

// Add appends to the body. If it fails, the spool has p all the same, but the caller must add no more.
func (s *Spool) Add(p []byte) error {
	if s.tail = append(s.tail, p...); len(s.tail) > spoolMemory {
		return s.spill()
	}
	return nil
}

func (s *Spool) spill() error {
	const hint = "HTTP/1.1 needs no spool: in nginx, set proxy_http_version 1.1; or raise --max-spool"
	n := int64(len(s.tail))
	s.reserved += n
	switch total := s.all.bytes.Add(n); {
	case s.reserved > s.all.Limit:
		return errs.New(errs.Limit, "result-too-large", "a response over HTTP/1.0 may have %s",
			bytesize.Format(s.all.Limit)).WithHint(hint)
	case total > s.all.Limit:
		return errs.New(errs.Busy, "spool-full", "other responses over HTTP/1.0 fill the spool").WithHint(hint)
	}
	if err := s.all.Reserve.Check(n); err != nil {
		return errs.New(errs.DiskFull, "disk-full", "there is no room to spool the response: %w", err).WithHint(hint)
	}

	if s.file == nil {
		f, err := createFile(s.all.Dir)
		if err != nil {
			return err
		}
		s.file = f
		// Without a name, no rows stay behind after a crash.
		if err := os.Remove(f.Name()); err != nil {
			return fmt.Errorf("unlink the spool: %w", err)
		}
	}
	if _, err := s.file.Write(s.tail); err != nil {
		return fmt.Errorf("write the spool: %w", err)
	}
	s.written, s.tail = s.written+n, s.tail[:0]
	return nil
}

// Contents returns all that was added, and its length.
func (s *Spool) Contents() (io.Reader, int64) {
	body := io.MultiReader(io.NewSectionReader(s.file, 0, s.written), bytes.NewReader(s.tail))
	return body, s.written + int64(len(s.tail))
}

// Close frees the space.
func (s *Spool) Close() {
	if s.file != nil {
		s.file.Close()
	}
	s.all.bytes.Add(-s.reserved)
}
