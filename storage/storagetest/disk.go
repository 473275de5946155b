package storagetest

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/assaydb/assay/storage/vfs"
)

// Disk is an in-memory file system with only the durability that POSIX guarantees, which is less than most real ones
// provide. After a power cut, each unsynced directory entry is old or new, and each unsynced file old, new or
// truncated.
type Disk struct {
	mu      sync.Mutex
	root    *node
	calls   int
	failAt  int // the call that fails, counted from 1; 0 for none
	failure error
	cut     bool // from failAt on everything fails
	open    map[*diskFile]bool
}

var _ vfs.FS = (*Disk)(nil)

// ErrPower is the error of every call after a power cut.
var ErrPower = errors.New("power failure")

type node struct {
	entries, durable map[string]*node // directories only
	data, synced     []byte           // files only
}

// NewDisk returns a disk that contains only the durable directory dir.
func NewDisk(dir string) *Disk {
	d := &Disk{root: newDir(), open: map[*diskFile]bool{}}
	at := d.root
	for _, name := range parts(dir) {
		next := newDir()
		at.entries[name], at.durable[name] = next, next
		at = next
	}
	return d
}

func newDir() *node { return &node{entries: map[string]*node{}, durable: map[string]*node{}} }

func parts(name string) []string {
	return strings.FieldsFunc(path.Clean(name), func(r rune) bool { return r == '/' })
}

// FailAt makes the nth call from now fail with err. If cut is set, all later calls fail too.
func (d *Disk) FailAt(n int, err error, cut bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls, d.failAt, d.failure, d.cut = 0, n, err, cut
}

// Opened lists the open files, for detecting leaks.
func (d *Disk) Opened() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	var out []string
	for f := range d.open {
		out = append(out, f.name)
	}
	return out
}

func (d *Disk) handle(n *node, name string) *diskFile {
	f := &diskFile{disk: d, node: n, name: name}
	d.open[f] = true
	return f
}

// Calls counts the calls since FailAt.
func (d *Disk) Calls() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calls
}

// PowerCut returns one possible state of the disk after a power cut.
func (d *Disk) PowerCut(seed uint64) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &Disk{root: d.root.survive(rand.New(rand.NewPCG(seed, 3))), open: map[*diskFile]bool{}}
}

func (n *node) survive(rnd *rand.Rand) *node {
	if n.entries == nil {
		data := n.synced
		if !bytes.Equal(n.data, n.synced) && rnd.IntN(2) == 0 {
			data = n.data[:rnd.IntN(len(n.data)+1)]
		}
		return &node{data: bytes.Clone(data), synced: bytes.Clone(data)}
	}

	out := newDir()
	names := maps.Clone(n.entries)
	maps.Copy(names, n.durable)
	for name := range names {
		survivor := n.durable[name]
		if n.entries[name] != survivor && rnd.IntN(2) == 0 {
			survivor = n.entries[name]
		}
		if survivor != nil {
			s := survivor.survive(rnd)
			out.entries[name], out.durable[name] = s, s
		}
	}
	return out
}

// call counts a call and returns the injected failure, if any. mu is held.
func (d *Disk) call() error {
	d.calls++
	if d.failAt > 0 && (d.calls == d.failAt || d.cut && d.calls > d.failAt) {
		return d.failure
	}
	return nil
}

func (d *Disk) find(name string) (*node, error) {
	at := d.root
	for _, p := range parts(name) {
		next := at.entries[p]
		if next == nil {
			return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		at = next
	}
	return at, nil
}

// do counts a call and runs fn on the parent directory of name.
func (d *Disk) do(name string, fn func(dir *node, base string) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.call(); err != nil {
		return err
	}
	dir, err := d.find(path.Dir(name))
	if err != nil {
		return err
	}
	return fn(dir, path.Base(name))
}

// Create implements vfs.FS.
func (d *Disk) Create(name string) (f vfs.File, err error) {
	err = d.do(name, func(dir *node, base string) error {
		if dir.entries[base] != nil {
			return &fs.PathError{Op: "create", Path: name, Err: fs.ErrExist}
		}
		dir.entries[base] = &node{data: []byte{}}
		f = d.handle(dir.entries[base], base)
		return nil
	})
	return f, err
}

// Open implements vfs.FS.
func (d *Disk) Open(name string) (f vfs.File, err error) {
	err = d.do(name, func(dir *node, base string) error {
		n := dir.entries[base]
		if n == nil {
			return &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		f = d.handle(n, base)
		return nil
	})
	return f, err
}

// Rename implements vfs.FS.
func (d *Disk) Rename(from, to string) error {
	return d.do(to, func(dir *node, base string) error {
		source, err := d.find(path.Dir(from))
		if err != nil || source.entries[path.Base(from)] == nil {
			return &fs.PathError{Op: "rename", Path: from, Err: fs.ErrNotExist}
		}
		dir.entries[base] = source.entries[path.Base(from)]
		delete(source.entries, path.Base(from))
		return nil
	})
}

// Remove implements vfs.FS.
func (d *Disk) Remove(name string) error {
	return d.do(name, func(dir *node, base string) error {
		if n := dir.entries[base]; n != nil && len(n.entries) > 0 {
			return &fs.PathError{Op: "remove", Path: name, Err: syscall.ENOTEMPTY}
		}
		delete(dir.entries, base)
		return nil
	})
}

// RemoveAll implements vfs.FS.
func (d *Disk) RemoveAll(name string) error {
	err := d.do(name, func(dir *node, base string) error { delete(dir.entries, base); return nil })
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// MkdirAll implements vfs.FS.
func (d *Disk) MkdirAll(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.call(); err != nil {
		return err
	}

	at := d.root
	for _, p := range parts(name) {
		if at.entries[p] == nil {
			at.entries[p] = newDir()
		}
		at = at.entries[p]
	}
	return nil
}

// SyncDir implements vfs.FS.
func (d *Disk) SyncDir(name string) error {
	return d.do(path.Join(name, "x"), func(dir *node, _ string) error {
		dir.durable = maps.Clone(dir.entries)
		return nil
	})
}

// ReadDir implements vfs.FS.
func (d *Disk) ReadDir(name string) (list []fs.DirEntry, err error) {
	err = d.do(path.Join(name, "x"), func(dir *node, _ string) error {
		for base, n := range dir.entries {
			list = append(list, fs.FileInfoToDirEntry(diskInfo{base, n}))
		}
		return nil
	})
	return list, err
}

// Stat implements vfs.FS.
func (d *Disk) Stat(name string) (info fs.FileInfo, err error) {
	err = d.do(name, func(dir *node, base string) error {
		n := dir.entries[base]
		if n == nil {
			return &fs.PathError{Op: "stat", Path: name, Err: fs.ErrNotExist}
		}
		info = diskInfo{base, n}
		return nil
	})
	return info, err
}

type diskInfo struct {
	name string
	n    *node
}

func (i diskInfo) Name() string       { return i.name }
func (i diskInfo) Size() int64        { return int64(len(i.n.data)) }
func (i diskInfo) ModTime() time.Time { return time.Time{} }
func (i diskInfo) IsDir() bool        { return i.n.entries != nil }
func (i diskInfo) Sys() any           { return nil }
func (i diskInfo) Mode() fs.FileMode {
	if i.IsDir() {
		return fs.ModeDir | 0o755
	}
	return 0o644
}

type diskFile struct {
	disk *Disk
	node *node
	name string
	at   int64
}

func (f *diskFile) locked(fn func() error) error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	if err := f.disk.call(); err != nil {
		return err
	}
	return fn()
}

func (f *diskFile) Read(p []byte) (int, error) {
	n, err := f.ReadAt(p, f.at)
	f.at += int64(n)
	if n > 0 {
		err = nil
	}
	return n, err
}

func (f *diskFile) ReadAt(p []byte, off int64) (n int, err error) {
	err = f.locked(func() error {
		if off < int64(len(f.node.data)) {
			n = copy(p, f.node.data[off:])
		}
		if n < len(p) {
			return io.EOF
		}
		return nil
	})
	return n, err
}

func (f *diskFile) Write(p []byte) (n int, err error) {
	err = f.locked(func() error { f.node.data = append(f.node.data, p...); n = len(p); return nil })
	return n, err
}

func (f *diskFile) Sync() error {
	return f.locked(func() error { f.node.synced = bytes.Clone(f.node.data); return nil })
}

func (f *diskFile) Stat() (fs.FileInfo, error) { return diskInfo{f.name, f.node}, nil }

// Close releases the file even if it fails, like close(2).
func (f *diskFile) Close() error {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	delete(f.disk.open, f)
	return f.disk.call()
}
