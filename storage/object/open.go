package object

import (
	"context"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// S3Opener opens a bucket. The product passes s3.Open. It is a parameter so that this package, which nearly all others
// import, does not depend on the AWS SDK.
type S3Opener func(context.Context, S3Config) (Store, error)

// Open opens the store at a URL:
//
//	file:///DIR
//	s3://BUCKET/PREFIX?endpoint=http://127.0.0.1:9000&region=us-east-1
//
// An s3 URL also accepts addressing=path|virtual, checksums=supported|required, sse=AES256|aws:kms|aws:kms:dsse,
// sse-key=KEY and sse-bucket-key=on|off. It never contains credentials; see S3Config for their sources.
func Open(ctx context.Context, location string, openS3 S3Opener) (Store, error) {
	u, err := url.Parse(location)
	if err != nil {
		return nil, badURL(location, "is not a valid URL")
	}

	switch u.Scheme {
	case "file":
		dir, err := LocalPath(u)
		if err != nil {
			return nil, err
		}
		return OpenLocal(dir)
	case "s3":
		c, err := ParseS3(u)
		if err != nil {
			return nil, err
		}
		return openS3(ctx, c)
	case "gs", "gcs":
		return nil, errs.New(errs.Invalid, "bad-object-url", "Google Cloud Storage needs an s3 URL").
			WithHint("write s3://BUCKET/PREFIX?endpoint=https://storage.googleapis.com and use an HMAC key")
	}
	return nil, badURL(location, "has an unknown scheme")
}

func badURL(location, why string) error {
	if u, err := url.Parse(location); err == nil {
		location = u.Redacted()
	}
	return errs.New(errs.Invalid, "bad-object-url", "object store %q %s", location, why).
		WithHint("write file:///DIR or s3://BUCKET/PREFIX?endpoint=http://HOST:PORT&region=REGION")
}

// LocalPath returns the local path of a file URL.
func LocalPath(u *url.URL) (string, error) {
	if u.Host != "" && u.Host != "localhost" || !strings.HasPrefix(u.Path, "/") || u.RawQuery != "" || u.User != nil {
		return "", badURL(u.String(), "must have an absolute path and nothing else")
	}
	return filepath.FromSlash(u.Path), nil
}
