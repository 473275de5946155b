package storage

import (
	"container/list"
	"context"
	"io"
	"sync"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// fileCache holds segment files open between scans. Files are reference-counted and never closed while in use; idle
// files beyond the limit are closed in LRU order.
type fileCache struct {
	mu      sync.Mutex
	limit   int
	files   map[schema.ID]*openFile
	idle    *list.List    // *openFile, least recently used first
	users   int           // sum of all refs, including dropped files
	drained chan struct{} // closed once the cache is closed and has no users
	closed  bool
}

// openFile is one open segment. loaded is closed once file or err is set.
type openFile struct {
	id       schema.ID
	refs     int
	idleElem *list.Element // position in idle; nil while in use
	dropped  bool          // no longer in files: close at the last release
	loaded   chan struct{}
	handle   io.Closer
	file     *segment.File
	err      error
}

func newFileCache(limit int) *fileCache {
	return &fileCache{limit: limit, files: map[schema.ID]*openFile{}, idle: list.New(), drained: make(chan struct{})}
}

// acquire returns the open file of a segment, calling load if necessary. Concurrent callers share one call of load.
func (o *fileCache) acquire(
	ctx context.Context, id schema.ID, load func() (io.Closer, *segment.File, error),
) (*openFile, error) {
	f, mustOpen, err := o.ref(id)
	if err != nil {
		return nil, err
	}
	if mustOpen {
		f.handle, f.file, f.err = load()
		close(f.loaded)
	}

	select {
	case <-f.loaded:
	case <-ctx.Done():
		o.release(f)
		return nil, ctx.Err()
	}

	if f.err != nil {
		o.drop(f)
		o.release(f)
		return nil, f.err
	}
	return f, nil
}

// ref takes a reference and reports whether the caller must open the file.
func (o *fileCache) ref(id schema.ID) (f *openFile, mustOpen bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return nil, false, errClosed()
	}

	f = o.files[id]
	if f == nil {
		f, mustOpen = &openFile{id: id, loaded: make(chan struct{})}, true
		o.files[id] = f
	}
	if f.idleElem != nil {
		o.idle.Remove(f.idleElem)
		f.idleElem = nil
	}

	f.refs++
	o.users++
	return f, mustOpen, nil
}

func (o *fileCache) release(f *openFile) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f.refs--
	o.users--
	switch {
	case f.refs > 0:
	case f.dropped:
		f.close()
	default:
		f.idleElem = o.idle.PushBack(f)
		o.evict()
	}

	if o.closed && o.users == 0 {
		close(o.drained)
	}
}

// evict closes idle files beyond the limit. mu is held.
func (o *fileCache) evict() {
	for o.idle.Len() > 0 && (o.closed || len(o.files) > o.limit) {
		f := o.idle.Remove(o.idle.Front()).(*openFile)
		delete(o.files, f.id)
		f.close()
	}
}

// drop removes a file from the cache so that the next acquire reopens it. Current users keep their handle.
func (o *fileCache) drop(f *openFile) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if f.dropped || o.files[f.id] != f {
		return
	}
	delete(o.files, f.id)
	f.dropped = true
	if f.idleElem != nil {
		o.idle.Remove(f.idleElem)
		f.idleElem = nil
		f.close()
	}
}

func (o *fileCache) invalidate(id schema.ID) {
	o.mu.Lock()
	f := o.files[id]
	o.mu.Unlock()
	if f != nil {
		o.drop(f)
	}
}

func (f *openFile) close() {
	if f.handle != nil {
		f.handle.Close()
		f.handle = nil
	}
}

// close rejects new users, waits for the current ones and closes all files.
func (o *fileCache) close(ctx context.Context) error {
	o.mu.Lock()
	first := !o.closed
	o.closed = true
	o.evict()
	if first && o.users == 0 {
		close(o.drained)
	}
	o.mu.Unlock()
	select {
	case <-o.drained:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
