package storage

import (
	"context"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"golang.org/x/sync/errgroup"
)

// DiscoveredFile describes an external Parquet file, with everything needed to attach it to a table.
type DiscoveredFile struct {
	Location    string
	Bytes, Rows int64
	Footer      schema.Digest
	Columns     []schema.Column // without ids
	FieldIDs    []int32         // Parquet field ID of each column, or 0
	Unsupported []segment.UnsupportedColumn
	ColumnBytes []int64
	Bounds      []schema.Bound // for columns with usable statistics; Bound.Column is the ordinal
	Path        []PathValue    // key=value directories below the location
}

// PathValue is one key=value directory of a Hive-style path.
type PathValue struct {
	Key, Value string
	Null       bool
}

// MaxAttachedFiles is the maximum number of files attached to one table.
const MaxAttachedFiles = 100_000

// footerReaders is the number of footers read concurrently. The work is I/O-bound.
const footerReaders = 16

// Discover lists the Parquet files at a location in name order and reads their footers. A directory is searched
// recursively. As in other engines, the search skips files without the .parquet extension and names that start with a
// dot or an underscore. It calls check with the relative path of every file, skipped or not, and stops on an error.
func (s *Store) Discover(ctx context.Context, location string, check func(string) error) ([]DiscoveredFile, error) {
	u, err := parseLocation(location)
	if err != nil {
		return nil, err
	}

	list := s.attached.listLocal
	if u.Scheme == "s3" {
		list = s.attached.listBucket
	}

	files, err := list(ctx, u, check)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, errs.New(errs.NotFound, "no-files", "there are no Parquet files at %s", u.Redacted()).
			WithHint("in a directory, only files ending in .parquet are attached")
	}
	return files, s.ReadFooters(ctx, files)
}

// ReadFooters completes the descriptions of files, given their locations.
func (s *Store) ReadFooters(ctx context.Context, files []DiscoveredFile) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(footerReaders)
	for i := range files {
		f := &files[i]
		g.Go(func() error {
			return s.ReadExternal(ctx, f.Location, func(r *io.SectionReader) error { return f.readFooter(ctx, r) })
		})
	}
	return g.Wait()
}

func (f *DiscoveredFile) readFooter(ctx context.Context, r *io.SectionReader) error {
	file, err := segment.OpenForeign(ctx, r, r.Size(), f.Location)
	if err != nil {
		return asUserError(err)
	}

	f.Bytes, f.Rows, f.Footer, f.FieldIDs = r.Size(), file.Rows(), file.FooterDigest(), file.FieldIDs()
	f.Columns, f.Unsupported, f.ColumnBytes = file.Columns(), file.UnsupportedColumns(), file.ColumnBytes()
	for k := range f.Columns {
		if b, ok := file.Bound(k); ok {
			f.Bounds = append(f.Bounds, b)
		}
	}
	return nil
}

// asUserError reclassifies corruption: the user named a bad file, and none of our data is damaged.
func asUserError(err error) error {
	if e := errs.As(err); e != nil && e.Kind == errs.Corrupt {
		return errs.New(errs.Meaning, e.Code, "%w", err)
	}
	return err
}

func isDataFile(rel string) bool {
	for _, part := range strings.Split(rel, "/") {
		if part == "." || part == ".." {
			continue // not hidden; reading the object reports its key
		}
		if strings.HasPrefix(part, ".") || strings.HasPrefix(part, "_") {
			return false
		}
	}
	return strings.HasSuffix(strings.ToLower(rel), ".parquet")
}

func errTooManyFiles(u *url.URL) error {
	return errs.New(errs.Limit, "too-many-files", "there are more than %d Parquet files at %s",
		MaxAttachedFiles, u.Redacted()).
		WithHint("split the files across several tables")
}

// listLocal lists a local file or directory.
func (r *attachResolver) listLocal(
	ctx context.Context, u *url.URL, check func(string) error,
) (files []DiscoveredFile, err error) {
	name, err := object.LocalPath(u)
	if err != nil {
		return nil, err
	}
	if _, err := r.policy.allowsFile(name); err != nil {
		return nil, err
	}

	info, err := os.Stat(name)
	if err != nil {
		return nil, listError(name, err)
	}
	if !info.IsDir() {
		return []DiscoveredFile{{Location: fileURL(name)}}, nil
	}

	err = filepath.WalkDir(name, func(full string, e fs.DirEntry, err error) error {
		if err == nil {
			err = ctx.Err()
		}
		if err != nil || e.IsDir() {
			return err
		}

		rel, err := filepath.Rel(name, full)
		if rel = filepath.ToSlash(rel); err == nil {
			err = check(rel)
		}
		if err != nil || !isDataFile(rel) {
			return err
		}
		if files = append(files,
			DiscoveredFile{Location: fileURL(full), Path: pathValues(rel)}); len(files) > MaxAttachedFiles {
			return errTooManyFiles(u)
		}
		return nil
	})
	if err != nil {
		return nil, listError(name, err)
	}
	return files, nil
}

func listError(name string, err error) error {
	switch {
	case errs.As(err) != nil:
		return err
	case os.IsNotExist(err):
		return errs.New(errs.NotFound, "no-files", "there is no file or directory %s", name)
	case os.IsPermission(err):
		return errs.New(errs.Denied, "unreadable-folder", "%s is not readable by this server: %w", name, err)
	}
	return err
}

func fileURL(name string) string {
	return (&url.URL{Scheme: "file", Path: filepath.ToSlash(name)}).String()
}

// listBucket lists a single object, or all objects under a prefix.
func (r *attachResolver) listBucket(
	ctx context.Context, u *url.URL, check func(string) error,
) (files []DiscoveredFile, err error) {
	store, key, err := r.bucket(ctx, u)
	if err != nil {
		return nil, err
	}

	at := func(key string) string {
		one := *u
		one.Path, one.RawPath = "/"+key, ""
		return one.String()
	}
	if key != "" && !strings.HasSuffix(key, "/") {
		_, err := store.Head(ctx, key)
		if err == nil {
			return []DiscoveredFile{{Location: at(key)}}, nil
		}
		if !errs.Is(err, errs.NotFound) {
			return nil, err
		}
		key += "/" // a prefix without its trailing slash
	}

	err = object.Each(ctx, store, key, func(i object.Info) error {
		rel := strings.TrimPrefix(i.Key, key)
		if err := check(rel); err != nil || !isDataFile(rel) {
			return err
		}
		if files = append(files,
			DiscoveredFile{Location: at(i.Key), Path: pathValues(rel)}); len(files) > MaxAttachedFiles {
			return errTooManyFiles(u)
		}
		return nil
	})
	return files, err
}

// pathValues parses the key=value directories of a path.
func pathValues(rel string) (out []PathValue) {
	for _, part := range strings.Split(path.Dir(rel), "/") {
		key, value, ok := strings.Cut(part, "=")
		if !ok || key == "" {
			continue
		}
		v := PathValue{Key: unescaped(key), Value: unescaped(value)}
		if v.Value == schema.HiveNull {
			v.Value, v.Null = "", true
		}
		out = append(out, v)
	}
	return out
}

func unescaped(s string) string {
	if plain, err := url.PathUnescape(s); err == nil {
		return plain
	}
	return s
}
