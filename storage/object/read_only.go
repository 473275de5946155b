package object

import (
	"context"
	"io"
	"net/url"
	"path/filepath"

	"github.com/assaydb/assay/storage/errs"
)

// OpenReadOnly is Open for a store that must not change. It creates no directory, and refuses every write.
func OpenReadOnly(ctx context.Context, location string, openS3 S3Opener) (Store, error) {
	if u, err := url.Parse(location); err == nil && u.Scheme == "file" {
		dir, err := LocalPath(u)
		if err != nil {
			return nil, err
		}
		return readOnly{&Local{dir: filepath.Clean(dir)}}, nil
	}

	s, err := Open(ctx, location, openS3)
	if err != nil {
		return nil, err
	}
	return readOnly{s}, nil
}

type readOnly struct{ Store }

func (r readOnly) refuse(key string) error {
	return errs.New(errs.Denied, "object-denied", "write object %q: %s is open for reading only", key, r.Store)
}

func (r readOnly) Put(_ context.Context, key string, _ io.ReadSeeker) error { return r.refuse(key) }

func (r readOnly) PutIfAbsent(_ context.Context, key string, _ io.ReadSeeker) error {
	return r.refuse(key)
}

func (r readOnly) Upload(_ context.Context, key string, _ io.Reader) error { return r.refuse(key) }

func (r readOnly) Copy(_ context.Context, _, to string) error { return r.refuse(to) }

func (r readOnly) Delete(_ context.Context, key string) error { return r.refuse(key) }
