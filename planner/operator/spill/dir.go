package spill

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// dirPrefix starts the name of every spill directory. A node removes leftovers from a crash at startup.
const dirPrefix = "spill-"

// Hash joins and aggregations spill into at least Fanout files per level, selected by bits of the key hash.
const (
	FanoutBits = 5
	Fanout     = 1 << FanoutBits
)

// Dir is the directory for one query's spill files. It is created with the first file, and is safe for concurrent use.
type Dir struct {
	root    string
	query   schema.ID
	reserve *diskspace.Reserve
	mu      sync.Mutex
	path    string
	files   []*os.File
}

// NewDir returns the spill directory of a query below root. If root is empty, Create fails with errs.Limit.
func NewDir(root string, query schema.ID, reserve *diskspace.Reserve) *Dir {
	return &Dir{root: root, query: query, reserve: reserve}
}

// Create creates a spill file. The name is only a debugging aid and need not be unique.
func (d *Dir) Create(name string) (*File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.root == "" {
		return nil, errs.New(errs.Limit, "memory-limit-exceeded",
			"the query needs more memory than its grant, and this node has no spill directory")
	}
	if d.path == "" {
		if err := os.MkdirAll(d.root, 0o700); err != nil {
			return nil, DiskError("create spill directory", err)
		}
		p, err := os.MkdirTemp(d.root, dirPrefix+d.query.String()+"-")
		if err != nil {
			return nil, DiskError("create spill directory", err)
		}
		d.path = p
	}

	f, err := os.Create(filepath.Join(d.path, fmt.Sprintf("%06d-%s", len(d.files), name)))
	if err != nil {
		return nil, DiskError("create spill file", err)
	}

	d.files = append(d.files, f)
	return &File{diskFile: &diskFile{f: f, w: bufio.NewWriterSize(Guard(f, d.reserve), bufferBytes), users: 1}}, nil
}

// CreatePartitions creates 1<<bits Files. Neighbours share a file on disk, of which there are at most Fanout.
func (d *Dir) CreatePartitions(name string, bits int) (files []*File, _ error) {
	for len(files) < 1<<bits {
		shared, err := d.CreateShared(name, max(1<<bits/Fanout, 1))
		if err != nil {
			return nil, err
		}
		files = append(files, shared...)
	}
	return files, nil
}

// CreateShared creates n Files that share one file on disk.
func (d *Dir) CreateShared(name string, n int) (files []*File, _ error) {
	first, err := d.Create(name)
	if err != nil {
		return nil, err
	}
	first.users = n
	for range n {
		files = append(files, &File{diskFile: first.diskFile})
	}
	return files, nil
}

// Remove closes all files and deletes the directory.
func (d *Dir) Remove() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.files {
		f.Close()
	}
	if d.path == "" {
		return nil
	}
	return os.RemoveAll(d.path)
}
