package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// tree is the content of an archive, by path. A path that ends with a slash is a directory.
type tree map[string]file

type file struct {
	data  []byte
	mode  int64 // default 0o644
	owner int   // user and group
}

func (f file) permissions() int64 { return cmp.Or(f.mode, 0o644) }

// read adds a file. Its mode follows from its content, because that on disk depends on the umask of the checkout.
func (t tree) read(name, from string) error {
	data, err := os.ReadFile(from)
	f := file{data: data}
	if bytes.HasPrefix(data, []byte("#!")) {
		f.mode = 0o755
	}
	t[name] = f
	return err
}

func (t tree) extract(dir string) error {
	for name, f := range t {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, f.data, fs.FileMode(f.permissions())); err != nil {
			return err
		}
	}
	return nil
}

// The archives below are written to memory, so only a bug can make them fail.
func must(err error) {
	if err != nil {
		panic("BUG: " + err.Error())
	}
}

func (t tree) tar(modified time.Time) []byte {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(t)) {
		f := t[name]
		h := &tar.Header{
			Typeflag: tar.TypeReg, Name: name, Size: int64(len(f.data)), Mode: f.permissions(),
			Uid: f.owner, Gid: f.owner, ModTime: modified,
		}
		if strings.HasSuffix(name, "/") {
			h.Typeflag = tar.TypeDir
		}
		must(w.WriteHeader(h))
		_, err := w.Write(f.data)
		must(err)
	}
	must(w.Close())
	return out.Bytes()
}

func (t tree) tarGzip(modified time.Time) []byte { return compress(t.tar(modified)) }

func compress(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := w.Write(data)
	must(err)
	must(w.Close())
	return out.Bytes()
}

func (t tree) zip(modified time.Time) []byte {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(t)) {
		h := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified}
		h.SetMode(fs.FileMode(t[name].permissions()))
		entry, err := w.CreateHeader(h)
		must(err)
		_, err = entry.Write(t[name].data)
		must(err)
	}
	must(w.Close())
	return out.Bytes()
}

func (r *release) writeArchive(name string, pack func(time.Time) []byte) error {
	return r.write(name, pack(r.time))
}
