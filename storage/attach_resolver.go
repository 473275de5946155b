package storage

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/prefetch"
)

// AttachPolicy restricts which external files may be attached to tables. The zero value allows none, because an
// unrestricted user could read every Parquet file that this process can.
type AttachPolicy struct {
	Anywhere bool     // allow any file and bucket
	Roots    []string // otherwise allow only these directories and s3:// prefixes
}

// externalFile is a local file or an object that Assay reads but does not own.
type externalFile interface {
	stat(ctx context.Context) (fileVersion, error)
	open(ctx context.Context) (readerAtCloser, error)
}

type readerAtCloser interface {
	io.ReaderAt
	io.Closer
}

// fileVersion is the metadata that reveals whether a file has changed.
type fileVersion struct {
	bytes    int64
	modified time.Time
	info     fs.FileInfo // nil for an object
}

func (s fileVersion) equal(o fileVersion) bool {
	return s.bytes == o.bytes && s.modified.Equal(o.modified) &&
		(s.info == nil || o.info != nil && os.SameFile(s.info, o.info))
}

func parseLocation(location string) (*url.URL, error) {
	u, err := url.Parse(location)
	if err != nil || u.Scheme != "file" && u.Scheme != "s3" {
		return nil, errs.New(errs.Invalid, "bad-location", "the location %q is neither a file nor an s3 URL", location).
			WithHint("write file:///DIR/, file:///DIR/NAME.parquet or s3://BUCKET/PREFIX/")
	}
	return u, nil
}

// attachResolver turns the locations of attached files into readable files, subject to an AttachPolicy.
type attachResolver struct {
	policy AttachPolicy
	openS3 object.S3Opener // nil allows no bucket
	pool   *prefetch.Pool

	mu      sync.Mutex
	buckets map[object.S3Config]object.Store // cached clients
	links   sync.Map                         // the *prefetch.Link of each
}

// resolve returns the file at a location. It checks the policy every time, since the policy may have become stricter
// after the file was attached.
func (r *attachResolver) resolve(ctx context.Context, location string) (externalFile, error) {
	u, err := parseLocation(location)
	if err != nil {
		return nil, err
	}
	if u.Scheme == "file" {
		name, err := object.LocalPath(u)
		if err != nil {
			return nil, err
		}
		root, err := r.policy.allowsFile(name)
		return localFile{root: root, name: name}, err
	}
	store, key, err := r.bucket(ctx, u)
	if err != nil {
		return nil, err
	}
	link, _ := r.links.LoadOrStore(store, prefetch.NewLink(prefetch.MaxRequests))
	return objectFile{store: store, key: key, pool: r.pool, link: link.(*prefetch.Link)}, nil
}

func errAttachDenied(location string) error {
	return errs.New(errs.Denied, "attach-not-allowed",
		"%s may not be attached: it is outside the server's allowed attach roots", location).
		WithHint("start the server with --attach-root DIR or --attach-root s3://BUCKET/PREFIX")
}

// allowsFile returns the root that contains a local file, or "" if all files are allowed. Symbolic links are resolved
// first so that they cannot escape a root.
func (p AttachPolicy) allowsFile(name string) (string, error) {
	if p.Anywhere {
		return "", nil
	}

	for _, root := range p.Roots {
		if strings.HasPrefix(root, "s3://") {
			continue
		}
		resolved, err := filepath.EvalSymlinks(filepath.FromSlash(strings.TrimPrefix(root, "file://")))
		if err != nil {
			continue
		}
		if target, err := evalExisting(name); err == nil && isWithin(target, resolved) {
			return resolved, nil
		}
	}
	return "", errAttachDenied(name)
}

// evalExisting resolves symbolic links in the existing part of a path, to distinguish missing files from forbidden
// ones.
func evalExisting(name string) (string, error) {
	resolved, err := filepath.EvalSymlinks(name)
	if !errors.Is(err, fs.ErrNotExist) {
		return resolved, err
	}
	dir, base := filepath.Split(filepath.Clean(name))
	if base == "" {
		return name, nil
	}
	dir, err = evalExisting(filepath.Clean(dir))
	return filepath.Join(dir, base), err
}

func isWithin(name, root string) bool {
	rel, err := filepath.Rel(root, name)
	return err == nil && (rel == "." || filepath.IsLocal(rel))
}

type localFile struct{ root, name string }

func (l localFile) stat(context.Context) (fileVersion, error) {
	info, err := os.Stat(l.name)
	if err == nil && !info.Mode().IsRegular() {
		err = errs.New(errs.Invalid, "not-a-file", "%s is not a regular file", l.name)
	}
	if err != nil {
		return fileVersion{}, err
	}
	return fileVersion{bytes: info.Size(), modified: info.ModTime(), info: info}, nil
}

// open opens the file through os.Root, so that the operating system itself rejects links that escape the root.
func (l localFile) open(context.Context) (readerAtCloser, error) {
	if l.root == "" {
		return os.Open(l.name)
	}

	resolved, err := filepath.EvalSymlinks(l.name)
	if err != nil {
		return nil, err
	}

	rel, err := filepath.Rel(l.root, resolved)
	if err != nil {
		return nil, err
	}

	root, err := os.OpenRoot(l.root)
	if err != nil {
		return nil, err
	}
	defer root.Close() //nolint:errcheck // read-only
	return root.Open(rel)
}

// bucket opens the bucket of an s3 location and returns the key or prefix within it. Endpoint and region default to
// those of the root that allows the location.
func (r *attachResolver) bucket(ctx context.Context, u *url.URL) (object.Store, string, error) {
	conf, key, allowed, err := object.ResolveS3(u, r.policy.Roots)
	if err != nil {
		return nil, "", err
	}
	if !allowed && !r.policy.Anywhere || r.openS3 == nil {
		return nil, "", errAttachDenied(u.Redacted())
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if b := r.buckets[conf]; b != nil {
		return b, key, nil
	}

	b, err := r.openS3(ctx, conf)
	if err == nil {
		r.buckets[conf] = b
	}
	return b, key, err
}

type objectFile struct {
	store object.Store
	key   string
	pool  *prefetch.Pool
	link  *prefetch.Link
}

func (o objectFile) stat(ctx context.Context) (fileVersion, error) {
	info, err := o.store.Head(ctx, o.key)
	if err != nil {
		return fileVersion{}, err
	}
	return fileVersion{bytes: info.Bytes, modified: info.Modified}, nil
}

func (o objectFile) open(context.Context) (readerAtCloser, error) {
	fetch := func(ctx context.Context, p []byte, off int64) (int, error) {
		return o.link.Read(ctx, p, func(ctx context.Context, p []byte) (int, error) { return o.readAt(ctx, p, off) })
	}
	return &prefetch.Object{Pool: o.pool, Fetch: fetch}, nil
}

// objectReadTimeout limits one range request, so that a hung server cannot hang a scan.
const objectReadTimeout = 2 * time.Minute

// readAt reads a range. It retries an interrupted body once; the object store retries failed requests itself.
func (o objectFile) readAt(ctx context.Context, p []byte, off int64) (n int, err error) {
	ctx, cancel := context.WithTimeout(ctx, objectReadTimeout)
	defer cancel()
	for range 2 {
		var body io.ReadCloser
		if body, err = o.store.GetRange(ctx, o.key, off, int64(len(p))); err != nil {
			return 0, err
		}
		n, err = io.ReadFull(body, p)
		body.Close()
		if err == nil || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) && ctx.Err() != nil {
			break
		}
	}

	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	return n, err
}
