package object

import (
	"context"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Open opens the store at a URL:
//
//	file:///DIR
//	s3://BUCKET/PREFIX?endpoint=http://127.0.0.1:9000&region=us-east-1
//
// An s3 URL also accepts addressing=path|virtual, checksums=supported|required, sse=AES256|aws:kms|aws:kms:dsse,
// sse-key=KEY and sse-bucket-key=on|off. It never contains credentials; see S3Config for their sources.
func Open(ctx context.Context, location string) (Store, error) {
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
		return OpenS3(ctx, c)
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

// ParseS3 reads an s3 URL.
func ParseS3(u *url.URL) (S3Config, error) {
	c := S3Config{Bucket: u.Host, Prefix: strings.Trim(u.Path, "/")}
	if u.User != nil {
		return c, badURL(u.String(), "contains credentials; put them in the environment")
	}
	if c.Bucket == "" {
		return c, badURL(u.String(), "names no bucket")
	}
	if c.Prefix != "" {
		if err := CheckKey(c.Prefix); err != nil {
			return c, err
		}
	}

	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return c, badURL(u.String(), "has a query that cannot be read")
	}

	for name, values := range q {
		if err := c.set(u, name, values[0]); err != nil {
			return c, err
		}
	}
	if c.EncryptionKey != "" && !strings.HasPrefix(c.Encryption, "aws:kms") {
		return c, badURL(u.String(), "has an sse-key without sse=aws:kms")
	}
	return c, nil
}

// set applies one query parameter and rejects unknown ones.
func (c *S3Config) set(u *url.URL, name, value string) error {
	switch name {
	case "endpoint":
		e, err := url.Parse(value)
		if err != nil || e.Host == "" || e.Scheme != "http" && e.Scheme != "https" || e.User != nil {
			return badURL(u.String(), "has an endpoint that is not http(s)://HOST[:PORT]")
		}
		c.Endpoint = value
	case "region":
		c.Region = value
	case "addressing":
		if value != "path" && value != "virtual" {
			return badURL(u.String(), "has an addressing other than path or virtual")
		}
		c.VirtualHost, c.PathStyle = value == "virtual", value == "path"
	case "checksums":
		if value != "supported" && value != "required" {
			return badURL(u.String(), "has checksums other than supported or required")
		}
		c.ChecksumsRequired, c.ChecksumsSupported = value == "required", value == "supported"
	case "sse":
		if value != "AES256" && value != "aws:kms" && value != "aws:kms:dsse" {
			return badURL(u.String(), "has an sse other than AES256, aws:kms or aws:kms:dsse")
		}
		c.Encryption = value
	case "sse-key":
		c.EncryptionKey = value
	case "sse-bucket-key":
		if value != "on" && value != "off" {
			return badURL(u.String(), "has an sse-bucket-key other than on or off")
		}
		c.NoBucketKey = value == "off"
	default:
		return badURL(u.String(), "has an unknown parameter "+name)
	}
	return nil
}
