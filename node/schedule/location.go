package schedule

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// location is where one run writes its file: a key in a bucket, or in one of the operator's directories.
type location struct {
	url    string
	format encode.Format
	bucket object.S3Config
	dir    string
	key    string
}

// locate fills in a file's placeholders and checks the result against the operator's roots.
func (s *Scheduler) locate(spec *Spec, run *Run) (l location, err error) {
	if l.url, err = spec.fileName(run); err != nil {
		return l, err
	}
	u, err := url.Parse(l.url)
	if err != nil || u.Scheme != "file" && u.Scheme != "s3" || u.Fragment != "" {
		return l, errBadSpec("file must be file:///DIR/NAME or s3://BUCKET/KEY")
	}

	formats := encode.Formats()
	at := slices.IndexFunc(formats, func(f encode.Format) bool { return f.Extension() == path.Ext(u.Path) })
	if at < 0 {
		return l, errBadSpec("file must end in the extension of a result format, such as .csv, .parquet or .xlsx")
	}
	l.format = formats[at]

	var allowed bool
	if u.Scheme == "s3" {
		l.bucket, l.key, allowed, err = object.ResolveS3(u, s.cfg.ExportRoots)
	} else {
		allowed, err = l.resolveLocal(u, s.cfg.ExportRoots)
	}
	if err == nil && !allowed {
		err = errs.New(errs.Denied, "location-denied", "schedules may not write %q", u.Redacted()).
			WithHint("the operator can allow directories and s3://BUCKET/PREFIX?endpoint=URL with --export-roots")
	}
	return l, cmp.Or(err, object.CheckKey(l.key))
}

func (s *Spec) fileName(run *Run) (string, error) {
	zone, err := s.zone()
	if err != nil {
		return "", err
	}

	due := run.DueAt.In(zone)
	name := strings.NewReplacer(
		"{date}", due.Format(time.DateOnly), "{time}", due.Format("150405Z0700"), "{run_id}", run.ID,
		"{source}", nameComponent(run.Source), "{period}", nameComponent(run.Period),
	).Replace(s.File)
	if strings.ContainsAny(name, "{}") {
		return "", errBadSpec("file has an unknown placeholder").
			WithHint("use {date}, {time}, {run_id}, {source} or {period}")
	}
	return name, nil
}

// nameComponent keeps what a sender chose, such as a source, from naming another directory or another sender's file.
func nameComponent(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_' {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "~%X", string(r))
		}
	}
	return cmp.Or(b.String(), "~")
}

func (l *location) resolveLocal(u *url.URL, roots []string) (allowed bool, _ error) {
	file, err := object.LocalPath(u)
	if err != nil {
		return false, err
	}

	for _, root := range roots {
		dir, err := filepath.Abs(strings.TrimPrefix(root, "file://"))
		if err != nil || strings.HasPrefix(root, "s3://") {
			continue
		}
		if key, err := filepath.Rel(dir, file); err == nil && key[0] != '.' && staysInside(dir, key) {
			l.dir, l.key = dir, filepath.ToSlash(key)
			return true, nil
		}
	}
	return false, nil
}

// staysInside reports whether no symbolic link leads a path out of its directory.
func staysInside(dir, name string) bool {
	root, err := os.OpenRoot(dir)
	if err == nil {
		defer root.Close() //nolint:errcheck // only read
		_, err = root.Stat(name)
	}
	return err == nil || errors.Is(err, fs.ErrNotExist)
}

func (l *location) open(ctx context.Context) (object.Store, error) {
	if l.dir != "" {
		return object.OpenLocal(l.dir)
	}
	return s3.Open(ctx, l.bucket)
}
