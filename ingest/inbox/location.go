package inbox

import (
	"context"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// location is an open directory or prefix.
type location struct {
	store  object.Store // rooted at the location
	bucket object.Store // the whole bucket; nil for a directory
}

// resolveBucket checks an s3 location against the s3 roots, if there are any.
func resolveBucket(u *url.URL, roots []string) (object.S3Config, error) {
	given, err := object.ParseS3(u)
	if err != nil {
		return given, err
	}

	bucket, _, allowed, err := object.ResolveS3(u, roots)
	if err == nil && !allowed && slices.ContainsFunc(roots, IsBucketRoot) {
		err = errDenied(u.Redacted())
	}
	bucket.Prefix = given.Prefix
	return bucket, err
}

// IsBucketRoot reports whether a root is an s3 URL rather than a directory.
func IsBucketRoot(root string) bool { return strings.HasPrefix(root, "s3://") }

func errDenied(location string) error {
	return errs.New(errs.Denied, "location-denied", "inboxes may not read %q", location).
		WithHint("the operator can allow directories and s3://BUCKET/PREFIX?endpoint=URL with --inbox-roots")
}

// openBucket opens the whole bucket of an s3 location, and returns nil for a directory.
func (s *parsedSpec) openBucket(ctx context.Context) (object.Store, error) {
	if s.s3.Bucket == "" {
		return nil, nil
	}

	whole := s.s3
	whole.Prefix = ""
	return s3.Open(ctx, whole)
}

func (s *parsedSpec) open(ctx context.Context) (l location, err error) {
	if l.bucket, err = s.openBucket(ctx); err != nil {
		return l, err
	}

	if l.bucket == nil {
		l.store, err = object.OpenLocal(s.dir)
	} else {
		l.store, err = s3.Open(ctx, s.s3)
	}
	return l, err
}

// allows reports whether the roots cover another directory of the inbox's bucket or file system.
func (s *parsedSpec) allows(dir string) bool {
	u, err := url.Parse(s.Location)
	if err != nil {
		return false
	}

	if u.Path = dir; u.Scheme == "s3" {
		_, err = resolveBucket(u, s.roots)
	} else {
		err = checkUnderRoot(u, s.roots)
	}
	return !errs.Is(err, errs.Denied)
}

// tableCheckTimeout keeps an unreachable store from delaying the creation of an inbox.
const tableCheckTimeout = 5 * time.Second

// checkNotTable refuses a location in a Delta Lake, Iceberg or similar table. It ignores an unreachable store, since
// checkPlainFile has the last word.
func (s *parsedSpec) checkNotTable(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, tableCheckTimeout)
	defer cancel()

	bucket, err := s.openBucket(ctx)
	if err != nil {
		return err
	}

	tables := lake.Detector{Bucket: bucket, Allows: s.allows}
	if e := errs.As(tables.CheckDir(ctx, s.dir)); e != nil && e.Code == lake.CodeTable {
		return e
	}
	return nil
}

// checkPlainFile refuses the files of such a table. Loading them would add a row again whenever its file is rewritten.
func (w *Watch) checkPlainFile(ctx context.Context, key string) error {
	if err := lake.CheckPath(key); err != nil {
		return err
	}
	if ext := path.Ext(key); ext != "" && !strings.EqualFold(ext, ".parquet") {
		return nil
	}
	return w.tables.CheckDir(ctx, path.Join(w.spec.dir, path.Dir(key)))
}

// matchKey returns the form of a key that patterns match. Upload scripts produce keys such as "/H1//2025-01.csv" and,
// on Windows, "H1\2025-01.csv".
func matchKey(key string) string {
	return strings.Join(strings.FieldsFunc(key, func(r rune) bool { return r == '/' || r == '\\' }), "/")
}
