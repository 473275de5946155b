package object

import (
	"context"
	"os"
	"path/filepath"
)

// Linker is implemented by stores that can give an object another key without copying its bytes.
type Linker interface {
	// Link is like Copy, but the objects may share their storage and modification time.
	Link(ctx context.Context, from, to string) error
	// Rename moves an object atomically.
	Rename(ctx context.Context, from, to string) error
}

var _ Linker = (*Local)(nil)

// Link implements Linker. It copies if the target exists or the file system has no hard links.
func (f *Local) Link(ctx context.Context, from, to string) error {
	if _, err := f.relink(ctx, from, to, os.Link); err != nil {
		return f.Copy(ctx, from, to)
	}
	return nil
}

// Rename implements Linker. Like Delete, it removes directories that become empty.
func (f *Local) Rename(ctx context.Context, from, to string) error {
	source, err := f.relink(ctx, from, to, os.Rename)
	if err != nil {
		return err
	}
	for dir := filepath.Dir(source); dir != f.dir && os.Remove(dir) == nil; {
		dir = filepath.Dir(dir)
	}
	return nil
}

// relink durably applies op to the files of two keys, and returns the path of the first.
func (f *Local) relink(ctx context.Context, from, to string, op func(from, to string) error) (string, error) {
	source, err := f.path(ctx, from)
	if err != nil {
		return "", err
	}
	target, err := f.path(ctx, to)
	if err != nil {
		return "", err
	}
	if err := f.install(source, target, op); err != nil {
		return "", fileError("write", target, err)
	}
	return source, syncDir(filepath.Dir(target))
}
