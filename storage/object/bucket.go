package object

import (
	"context"
	"io"
	"time"
)

// Bucket is a Store with the further abilities of S3. The functions Versions, CopySum and ThrottledAt take any Store.
type Bucket interface {
	Store
	// Traits probes the bucket. It needs an existing object that never changes, and may rewrite it with contents.
	Traits(ctx context.Context, key, contents string) Traits
	// Versions lists the newest versions of an object, even of a deleted one.
	Versions(ctx context.Context, key string) ([]Version, error)
	// CopySum is Copy that also returns the SHA-256 which the store has computed of the copy, or nil if it tells none.
	CopySum(ctx context.Context, from, to string) ([]byte, error)
	// ThrottledAt returns when the store last showed that it is slow but alive: it asked to slow down, or it served a
	// read behind which others were queued. It returns zero if that has never happened.
	ThrottledAt() time.Time
}

// Traits are properties of a bucket that its operator should know. Those that cannot be determined are false.
type Traits struct {
	Versioned     bool // deleted objects stay readable as old versions
	Unconditional bool // If-None-Match does not protect an object from being overwritten
}

// Version is one of the contents that a key has had in a versioned bucket.
type Version struct {
	Bytes int64
	Open  func(context.Context) (io.ReadCloser, error)
}

// Versions is Bucket.Versions. Other stores have no versions.
func Versions(ctx context.Context, s Store, key string) ([]Version, error) {
	if bucket, ok := bucketToRead(s); ok {
		return bucket.Versions(ctx, key)
	}
	return nil, nil
}

// CopySum is Bucket.CopySum. Other stores copy the object and tell no sum.
func CopySum(ctx context.Context, s Store, from, to string) ([]byte, error) {
	if bucket, ok := s.(Bucket); ok {
		return bucket.CopySum(ctx, from, to)
	}
	return nil, s.Copy(ctx, from, to)
}

// ThrottledAt is Bucket.ThrottledAt. Other stores are never throttled.
func ThrottledAt(s Store) time.Time {
	if bucket, ok := bucketToRead(s); ok {
		return bucket.ThrottledAt()
	}
	return time.Time{}
}

// bucketToRead also finds the bucket behind OpenReadOnly, so the caller must not write to it.
func bucketToRead(s Store) (Bucket, bool) {
	if r, ok := s.(readOnly); ok {
		s = r.Store
	}
	bucket, ok := s.(Bucket)
	return bucket, ok
}

// MaxBatchKeys is the most objects that S3 deletes in one request.
const MaxBatchKeys = 1000

// BatchDeleter is a Store that may be able to delete many objects in one request.
type BatchDeleter interface {
	// DeleteBatch removes up to MaxBatchKeys objects, and returns the error of each key that the store refused. If the
	// request fails as a whole, any of the objects may be gone. errors.ErrUnsupported means that the caller must delete
	// them one by one.
	DeleteBatch(ctx context.Context, keys []string) (refused map[string]error, err error)
}
