// Package tempfile holds data that a load writes once and then reads, in memory as far as a [Budget] allows and else on
// disk. Creating, filling and deleting a real file for each of its spools would cost a small load a twentieth of its
// time.
package tempfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/assaydb/assay/storage/diskspace"
)

// MemoryBytes is the most that a File from New keeps in memory, and the size of a page.
const MemoryBytes = 1 << 20

// maxInMemory bounds the Files from New that are in memory at once. Any number of loads may wait in the queue, and an
// archive may have hundreds of members.
const maxInMemory = 16

// largeBytes is the size from which Close does not wait for the kernel to free a file, at 0.1 s per GB.
const largeBytes = 32 << 20

type page = [MemoryBytes]byte

var (
	sparePages = sync.Pool{New: func() any { return new(page) }}
	smallFiles = &Budget{free: semaphore.NewWeighted(maxInMemory * MemoryBytes), each: MemoryBytes}
)

// File is a temporary file. It is safe for concurrent use, and must be closed.
type File struct {
	dir    string
	budget *Budget

	mu       sync.RWMutex
	pages    []*page // none once disk is set
	reserved Reservation
	disk     *os.File
	size     int64
	closed   bool
}

// New returns an empty File. If it outgrows the memory, it moves to a name in dir that begins with "spool-".
func New(dir string) *File { return smallFiles.NewFile(dir) }

// NewFile is New for a file that stays in memory as far as the budget allows. A nil Budget allows what New does.
func (b *Budget) NewFile(dir string) *File { return &File{dir: dir, budget: cmp.Or(b, smallFiles)} }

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
	case f.disk == nil && f.growTo(offset+int64(len(p))):
		for gap := range f.inMemory(f.size, offset) {
			clear(gap) // it has held another load's data
		}
		for part := range f.inMemory(offset, offset+int64(len(p))) {
			n += copy(part, p[n:])
		}
	default:
		if err := f.moveToDisk(); err != nil {
			return 0, err
		}
		n, err = f.disk.WriteAt(p, offset)
	}
	f.size = max(f.size, offset+int64(n))
	return n, err
}

// growTo reports whether the pages now reach to an offset.
func (f *File) growTo(end int64) bool {
	pages := (end + MemoryBytes - 1) / MemoryBytes
	if !f.reserved.GrowTo(f.budget, pages*MemoryBytes) {
		return false
	}
	for int64(len(f.pages)) < pages {
		f.pages = append(f.pages, sparePages.Get().(*page))
	}
	return true
}

// inMemory yields the parts of the pages from one offset up to another.
func (f *File) inMemory(from, to int64) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for from < to {
			part := f.pages[from/MemoryBytes][from%MemoryBytes:]
			if part = part[:min(int64(len(part)), to-from)]; !yield(part) {
				return
			}
			from += int64(len(part))
		}
	}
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
	for part := range f.inMemory(0, f.size) {
		if _, err := disk.Write(part); err != nil {
			return errors.Join(err, disk.Close(), os.Remove(disk.Name()))
		}
	}
	f.disk = disk
	f.releaseMemory()
	return nil
}

func (f *File) releaseMemory() {
	for _, p := range f.pages {
		sparePages.Put(p)
	}
	f.pages = nil
	f.reserved.Release()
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
	}
	for part := range f.inMemory(offset, min(f.size, offset+int64(len(p)))) {
		n += copy(p[n:], part)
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
