package queue

import (
	"io"
	"sync"

	"github.com/assaydb/assay/ingest/tempfile"
)

// spool is a temporary file that is written and then read once. It frees its disk space while it is read, because the
// load needs that space for its own files.
type spool struct {
	queue *Queue
	user  string
	file  *tempfile.File

	written, read int64

	mu    sync.Mutex // a load that has failed may still be reading ahead while the spool is removed
	freed int64
}

func (q *Queue) newSpool(user string) *spool {
	return &spool{queue: q, user: user, file: tempfile.New(q.cfg.Dir)}
}

// Write implements io.Writer.
func (s *spool) Write(p []byte) (int, error) {
	n, err := s.file.Write(p)
	s.written += int64(n)
	s.queue.charge(s.user, int64(n))
	return n, err
}

// Read implements io.Reader.
func (s *spool) Read(p []byte) (int, error) {
	n, err := s.file.ReadAt(p, s.read)
	s.read += int64(n)

	s.mu.Lock()
	defer s.mu.Unlock()
	isDue := s.read-s.freed >= stepBytes || err == io.EOF && s.read > s.freed
	if isDue && s.file.Deallocate(s.read) {
		s.queue.charge(s.user, s.freed-s.read)
		s.freed = s.read
	}
	return n, err
}

func (s *spool) remove() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue.charge(s.user, s.freed-s.written)
	s.freed = s.written
	s.file.Close()
}
