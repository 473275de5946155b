package object

import (
	"context"
	"io"

	"github.com/assaydb/assay/storage/errs"
)

// This file has what the implementations of Store share, so that they behave alike.

// ErrNotFound is the error for a missing object.
func ErrNotFound(s Store, key string) error {
	return errs.New(errs.NotFound, "object-not-found", "no object %q in %s", key, s)
}

// ErrExists is the error of PutIfAbsent for an existing object.
func ErrExists(s Store, key string) error {
	return errs.New(errs.Conflict, "object-exists", "object %q already exists in %s", key, s)
}

// ClampRange truncates a range to the object's size. A range that starts past the end is an error.
func ClampRange(key string, off, n, size int64) (int64, int64, error) {
	if off < 0 || n < 0 || off > size {
		return 0, 0, errs.New(errs.Invalid, "bad-range", "object %q has size %d; offset %d is out of range",
			key, size, off)
	}
	return off, min(n, size-off), nil
}

// CheckCall begins a call: it fails if the context has ended or the key is not valid.
func CheckCall(ctx context.Context, key string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return CheckKey(key)
}

// Rewind returns to the start of a body that can seek.
func Rewind(body io.Reader) error {
	if s, ok := body.(io.Seeker); ok {
		_, err := s.Seek(0, io.SeekStart)
		return err
	}
	return nil
}

// PageKeys is how many objects one page of a listing holds.
const PageKeys = 1000
