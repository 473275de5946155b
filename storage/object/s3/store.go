package s3

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
)

// Store is an object.Store under a prefix of an S3-compatible bucket.
type Store struct {
	client   *awss3.Client
	transfer *transfermanager.Client
	bucket   string
	prefix   string // with a slash at the end, or empty
	idle     idleLimit
	throttle *throttle
}

var (
	_ object.Bucket       = (*Store)(nil)
	_ object.BatchDeleter = (*Store)(nil)
)

// Sizes of multipart uploads: bodies up to the threshold go in one request.
const (
	partBytes          = 16 << 20
	multipartThreshold = 64 << 20
)

// String implements object.Store.
func (s *Store) String() string {
	return strings.TrimSuffix("s3://"+s.bucket+"/"+s.prefix, "/")
}

func (s *Store) key(ctx context.Context, key string) (*string, error) {
	if err := object.CheckCall(ctx, key); err != nil {
		return nil, err
	}
	return aws.String(s.prefix + key), nil
}

// existingKey is key for objects that another program may have named, such as "a//b".
func (s *Store) existingKey(ctx context.Context, key string) (*string, error) {
	if strings.Trim(key, "/") == "" || object.HasDotComponent(key) {
		return s.key(ctx, key)
	}
	return aws.String(s.prefix + key), ctx.Err()
}

// Put implements object.Store. Large bodies use multipart upload, so that only a failed part is retried.
func (s *Store) Put(ctx context.Context, key string, body io.ReadSeeker) error {
	size, err := sizeOf(body)
	if err != nil {
		return err
	}
	if size > multipartThreshold {
		return s.Upload(ctx, key, body)
	}
	return s.put(ctx, key, body, nil)
}

// sizeOf measures a body and rewinds it.
func sizeOf(body io.ReadSeeker) (int64, error) {
	size, err := body.Seek(0, io.SeekEnd)
	if err != nil {
		return 0, err
	}
	return size, object.Rewind(body)
}

func (s *Store) put(ctx context.Context, key string, body io.ReadSeeker, ifNoneMatch *string) error {
	k, err := s.key(ctx, key)
	if err != nil {
		return err
	}

	size, err := sizeOf(body)
	if err != nil {
		return err
	}

	_, err = s.client.PutObject(ctx, &awss3.PutObjectInput{
		Bucket: &s.bucket, Key: k, Body: body, ContentLength: &size, IfNoneMatch: ifNoneMatch,
	})
	return s.wrapError("write", key, err)
}

// Upload implements object.Store.
func (s *Store) Upload(ctx context.Context, key string, body io.Reader) error {
	k, err := s.key(ctx, key)
	if err != nil {
		return err
	}
	_, err = s.transfer.UploadObject(ctx, &transfermanager.UploadObjectInput{Bucket: &s.bucket, Key: k, Body: body})
	return s.wrapError("write", key, err)
}

// Get implements object.Store.
func (s *Store) Get(ctx context.Context, key string) (io.ReadCloser, error) {
	return s.get(ctx, key, nil)
}

// GetRange implements object.Store.
func (s *Store) GetRange(ctx context.Context, key string, off, n int64) (io.ReadCloser, error) {
	if off < 0 || n < 0 {
		return nil, errs.New(errs.Invalid, "bad-range", "object %q: a range cannot be negative", key)
	}
	if n == 0 {
		_, err := s.Head(ctx, key)
		return io.NopCloser(strings.NewReader("")), err
	}

	span := "bytes=" + strconv.FormatInt(off, 10) + "-" + strconv.FormatInt(off+n-1, 10)
	body, err := s.get(ctx, key, &span)
	if statusOf(err) != 416 {
		return body, err
	}

	info, err := s.Head(ctx, key) // S3 refuses a range at the very end, which is merely empty
	if err == nil {
		_, _, err = object.ClampRange(key, off, n, info.Bytes)
	}
	if err != nil {
		return nil, err
	}
	return io.NopCloser(strings.NewReader("")), nil
}

func (s *Store) get(ctx context.Context, key string, span *string) (io.ReadCloser, error) {
	k, err := s.existingKey(ctx, key)
	if err != nil {
		return nil, err
	}
	out, err := s.client.GetObject(ctx, &awss3.GetObjectInput{Bucket: &s.bucket, Key: k, Range: span})
	if err != nil {
		return nil, s.wrapError("read", key, err)
	}
	return &objectBody{s: s, key: key, r: s.idle.watch(out.Body)}, nil
}

// Head implements object.Store.
func (s *Store) Head(ctx context.Context, key string) (object.Info, error) {
	k, err := s.existingKey(ctx, key)
	if err != nil {
		return object.Info{}, err
	}
	in := &awss3.HeadObjectInput{Bucket: &s.bucket, Key: k}
	out, err := s.client.HeadObject(ctx, in)
	if status := statusOf(err); status == http.StatusBadRequest || status == http.StatusForbidden {
		out, err = s.headAfterRefusal(ctx, key, in)
	} else {
		err = s.wrapError("look up", key, err)
	}
	if err != nil {
		return object.Info{}, err
	}
	return object.Info{
		Key: key, Bytes: aws.ToInt64(out.ContentLength), Modified: aws.ToTime(out.LastModified),
		ETag: aws.ToString(out.ETag),
	}, nil
}

// Delete implements object.Store.
func (s *Store) Delete(ctx context.Context, key string) error {
	k, err := s.existingKey(ctx, key)
	if err != nil {
		return err
	}
	_, err = s.client.DeleteObject(ctx, &awss3.DeleteObjectInput{Bucket: &s.bucket, Key: k})
	if err = s.wrapError("delete", key, err); errs.Is(err, errs.NotFound) {
		return nil
	}
	return err
}

// escapeSource writes a copy's source for its header. Servers differ in whether they read "+" as a space there, so
// everything but slashes is escaped.
func escapeSource(path string) string {
	parts := strings.Split(path, "/")
	for i, p := range parts {
		parts[i] = strings.ReplaceAll(url.QueryEscape(p), "+", "%20")
	}
	return strings.Join(parts, "/")
}
