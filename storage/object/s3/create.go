package s3

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/aws/aws-sdk-go-v2/aws"
)

// Servers honor If-None-Match on writes, reject it, or silently ignore it (Garage). Exclusive creation therefore relies
// only on consistent listings. A writer stores an intent next to the key, then lists the intents:
//
//	A: put owner.intent-A   list: A      put owner   delete its intent
//	B:                      put owner.intent-B   list: A, B   delete its intent, wait   owner exists: Conflict
//
// Of two concurrent writers, at least one sees the other's intent and backs off.
const (
	intentInfix    = ".intent-"
	intentLifetime = 2 * time.Minute // an older intent was left by a crash
	createAttempts = 20
)

var errContended = errors.New("another writer is creating it")

// PutIfAbsent implements object.Store. It takes seven requests. Concurrent writers of identical contents may all
// succeed.
func (s *Store) PutIfAbsent(ctx context.Context, key string, body io.ReadSeeker) error {
	if err := object.CheckCall(ctx, key); err != nil {
		return err
	}

	digest, err := digestOf(body)
	if err != nil {
		return err
	}

	for attempt := range createAttempts {
		if err := s.tryCreate(ctx, key, digest, body); !errors.Is(err, errContended) {
			return err
		}
		select {
		case <-time.After(rand.N(50 * time.Millisecond << min(attempt, 7))):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.wrapError("create", key, errContended)
}

func (s *Store) tryCreate(ctx context.Context, key, digest string, body io.ReadSeeker) error {
	ctx, cancel := context.WithTimeout(ctx, intentLifetime/2)
	defer cancel()
	if err := s.checkAbsent(ctx, key); err != nil {
		return err
	}

	intent := fmt.Sprintf("%s%s%s-%08x", key, intentInfix, digest, rand.Uint32())
	defer s.Delete(ctx, intent) //nolint:errcheck // a leftover intent expires
	if err := s.put(ctx, intent, strings.NewReader(digest), nil); err != nil {
		return err
	}
	if err := s.checkUncontended(ctx, key, digest, intent); err != nil {
		return err
	}
	if err := s.checkAbsent(ctx, key); err != nil {
		return err
	}

	err := s.putConditionally(ctx, key, body)
	if errors.Is(err, errors.ErrUnsupported) {
		err = s.put(ctx, key, body, nil)
	}
	if err != nil {
		return err
	}
	return s.checkContents(ctx, key, digest)
}

func (s *Store) checkAbsent(ctx context.Context, key string) error {
	_, err := s.Head(ctx, key)
	switch {
	case err == nil:
		return object.ErrExists(s, key)
	case errs.Is(err, errs.NotFound):
		return nil
	}
	return err
}

// checkUncontended looks for recent intents with other contents, so a restarted writer never waits for itself. Ages are
// measured by the server's clock.
func (s *Store) checkUncontended(ctx context.Context, key, digest, intent string) error {
	var own, rival time.Time
	err := object.Each(ctx, s, key+intentInfix, func(i object.Info) error {
		if i.Key == intent {
			own = i.Modified
		} else if !strings.HasPrefix(i.Key, key+intentInfix+digest) && i.Modified.After(rival) {
			rival = i.Modified
		}
		return nil
	})
	if err == nil && !rival.IsZero() && own.Sub(rival) < intentLifetime {
		return errContended
	}
	return err
}

// putConditionally writes with If-None-Match. It returns errors.ErrUnsupported if the server rejects the header.
func (s *Store) putConditionally(ctx context.Context, key string, body io.ReadSeeker) error {
	if isGoogle(s.client.Options().BaseEndpoint) {
		return errors.ErrUnsupported
	}

	err := s.put(ctx, key, body, aws.String("*"))
	if codeOf(err) == "NotImplemented" || statusOf(err) == http.StatusNotImplemented {
		return errors.ErrUnsupported
	}
	return err
}

// checkContents detects a concurrent writer that stored no intent.
func (s *Store) checkContents(ctx context.Context, key, digest string) error {
	r, err := s.Get(ctx, key)
	if err != nil {
		return err
	}
	defer r.Close()

	stored, err := digestOf(r)
	if err == nil && stored != digest {
		return object.ErrExists(s, key)
	}
	return err
}

func digestOf(r io.Reader) (string, error) {
	if err := object.Rewind(r); err != nil {
		return "", err
	}

	sum := sha256.New()
	_, err := io.Copy(sum, r)
	return fmt.Sprintf("%.12x", sum.Sum(nil)), err
}
