// Package tempfile holds data that a load writes once and then reads, in memory while it is small and else on disk.
// Creating, filling and deleting a real file for each of its spools would cost a small load a twentieth of its time.
package tempfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/assaydb/assay/storage/diskspace"
)

// MemoryBytes is the most that a File keeps in memory.
const MemoryBytes = 1 << 20

// maxInMemory bounds the Files of the process that are in memory at once. Any number of loads may wait in the queue,
// and an archive may have hundreds of members.
const maxInMemory = 16

// largeBytes is the size from which Close does not wait for the kernel to free a file, at 0.1 s per GB.
const largeBytes = 32 << 20

var (
	buffers  = sync.Pool{New: func() any { return new([MemoryBytes]byte) }}
	inMemory = semaphore.NewWeighted(maxInMemory)
)

// File is a temporary file. It is safe for concurrent use, and must be closed.
type File struct {
	dir string

	mu     sync.RWMutex
	memory *[MemoryBytes]byte // nil before the first write, and once disk is set
	disk   *os.File
	size   int64
	closed bool
}

// New returns an empty File. If it outgrows the memory, it moves to a name in dir that begins with "spool-".
func New(dir string) *File { return &File{dir: dir} }

// Write appends to the file.
func (f *File) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.writeAt(p, f.size)
}

// WriteAt implements io.WriterAt. A gap before the offset reads as zeros.
func (f *File) WriteAt(p []byte, offset int64) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.writeAt(p, offset)
}

func (f *File) writeAt(p []byte, offset int64) (n int, err error) {
	switch {
	case f.closed:
		return 0, fs.ErrClosed
	case len(p) == 0:
		return 0, nil
	case f.disk == nil && offset+int64(len(p)) <= MemoryBytes && f.acquireMemory():
		clear(f.memory[min(f.size, offset):offset]) // it has held another load's data
		n = copy(f.memory[offset:], p)
	default:
		if err := f.moveToDisk(); err != nil {
			return 0, err
		}
		n, err = f.disk.WriteAt(p, offset)
	}
	f.size = max(f.size, offset+int64(n))
	return n, err
}

func (f *File) acquireMemory() bool {
	if f.memory == nil && inMemory.TryAcquire(1) {
		f.memory = buffers.Get().(*[MemoryBytes]byte)
	}
	return f.memory != nil
}

// moveToDisk changes nothing if it fails.
func (f *File) moveToDisk() error {
	if f.disk != nil {
		return nil
	}
	disk, err := os.CreateTemp(f.dir, "spool-*")
	if err != nil {
		return fmt.Errorf("create spool: %w", err)
	}
	if f.memory != nil {
		if _, err := disk.Write(f.memory[:f.size]); err != nil {
			return errors.Join(err, disk.Close(), os.Remove(disk.Name()))
		}
	}
	f.disk = disk
	f.releaseMemory()
	return nil
}

func (f *File) releaseMemory() {
	if f.memory != nil {
		buffers.Put(f.memory)
		inMemory.Release(1)
		f.memory = nil
	}
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(p []byte, offset int64) (n int, _ error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	switch {
	case f.closed: // its memory may already hold another load's data
		return 0, fs.ErrClosed
	case f.disk != nil:
		return f.disk.ReadAt(p, offset)
	case offset < 0:
		return 0, fs.ErrInvalid
	case offset < f.size:
		n = copy(p, f.memory[offset:f.size])
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// Reader returns a reader of all that has been written so far.
func (f *File) Reader() *io.SectionReader {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return io.NewSectionReader(f, 0, f.size)
}

// Deallocate frees the disk space of the file's first bytes, which must not be read again. It reports whether they now
// take none.
func (f *File) Deallocate(bytes int64) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return !f.closed && (f.disk == nil || diskspace.Deallocate(f.disk, bytes))
}

// Close discards the data. It may be called repeatedly, and on nil.
func (f *File) Close() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.releaseMemory()

	disk := f.disk
	if disk == nil {
		return
	}
	f.disk = nil
	os.Remove(disk.Name())
	if f.size >= largeBytes {
		go disk.Close()
		return
	}
	disk.Close()
}
