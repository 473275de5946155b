package storage

import (
	"bufio"
	"crypto/sha256"
	"hash"
	"sync"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/vfs"
)

// fileWriter writes a new file sequentially, counting and hashing the bytes.
type fileWriter struct {
	name string
	file vfs.File
	buf  *bufio.Writer
	sum  hash.Hash // nil for segments, which are hashed when they are read back
	n    int64

	reserve *diskspace.Reserve // set for drafts
	checked int64              // the size up to which it has granted room

	syncOffset int64      // value of n when the last background sync started
	syncDone   chan error // result of the running background sync, or nil
	syncErr    error      // error of a finished background sync
}

// writeBuffer is sized to coalesce small writes. Column chunks are larger and bypass it.
const writeBuffer = 64 << 10

var writeBuffers = sync.Pool{New: func() any { return bufio.NewWriterSize(nil, writeBuffer) }}

func (d *dataDir) create(name string) (*fileWriter, error) {
	f, err := d.fs.Create(name)
	if err != nil {
		return nil, diskError("create", name, err)
	}
	buf := writeBuffers.Get().(*bufio.Writer)
	buf.Reset(f)
	return &fileWriter{name: name, file: f, buf: buf, sum: sha256.New()}, nil
}

// reserveFor returns the free space that the files of a table must leave alone.
func (s *Store) reserveFor(table uint32) *diskspace.Reserve {
	if s.cfg.IsUrgent != nil && s.cfg.IsUrgent(table) {
		return s.cfg.Reserve.Urgent()
	}
	return s.cfg.Reserve
}

// createFile returns a writer that stops at the reserve.
func (d *Draft) createFile(name string) (*fileWriter, error) {
	w, err := d.store.dir.create(name)
	if err == nil {
		w.reserve = d.store.reserveFor(d.table.ID)
	}
	return w, err
}

// Write implements io.Writer.
func (w *fileWriter) Write(p []byte) (int, error) {
	if w.n+int64(len(p)) > w.checked {
		if err := w.reserve.Check(int64(len(p))); err != nil {
			return 0, err
		}
		w.checked = w.n + int64(len(p)) + writeBuffer
	}

	n, err := w.buf.Write(p)
	if w.sum != nil {
		w.sum.Write(p[:n])
	}
	w.n += int64(n)
	w.syncAhead()
	return n, diskError("write", w.name, err)
}

func (w *fileWriter) digest() (d schema.Digest) {
	w.sum.Sum(d[:0])
	return d
}

// finish syncs and closes the file. Its name is durable only after the directory is synced too.
func (w *fileWriter) finish() error {
	syncErr := w.awaitSync()
	err := w.buf.Flush()
	writeBuffers.Put(w.buf)
	w.buf = nil
	if err != nil {
		w.file.Close()
		return diskError("write", w.name, err)
	}
	if syncErr != nil {
		w.file.Close()
		return diskError("sync", w.name, syncErr)
	}

	failpoint.Hit("draft/file-written")
	if err := w.file.Sync(); err != nil {
		w.file.Close()
		return diskError("sync", w.name, err)
	}
	failpoint.Hit("draft/file-synced")
	return diskError("close", w.name, w.file.Close())
}

// abandon closes the file without flushing it.
func (w *fileWriter) abandon() {
	_ = w.awaitSync() // the sync is still using the descriptor
	w.file.Close()
}
