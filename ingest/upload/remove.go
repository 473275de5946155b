package upload

import (
	"context"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

const sweepEvery = time.Minute

// Remove deletes an upload, unless it is being loaded.
func (s *Store) Remove(ctx context.Context, id schema.ID) error {
	u, err := s.lock(ctx, id, nil)
	if err != nil {
		return err
	}
	defer s.unlock(u)
	if s.loading(u) {
		return errs.New(errs.Conflict, "upload-loading", "upload %s is being loaded by job %s", id, s.commitOf(u).Job).
			WithHint("cancel the job first")
	}
	return s.drop(u)
}

// loading reports whether the upload's job is running.
func (s *Store) loading(u *upload) bool {
	c := s.commitOf(u)
	if c == nil {
		return false
	}
	j, err := s.cfg.Jobs.Get(c.Job)
	return err == nil && !j.State.Ended()
}

func (s *Store) drop(u *upload) error {
	if err := u.removeFiles(); err != nil {
		return diskError("remove the upload", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	u.removed = true
	delete(s.uploads, u.ID)
	return nil
}

// Run removes expired uploads until ctx is canceled.
func (s *Store) Run(ctx context.Context) {
	for ; ctx.Err() == nil; loop.Sleep(ctx, sweepEvery) {
		s.Sweep(time.Now())
	}
}

// Sweep removes the uploads that have expired by now.
func (s *Store) Sweep(now time.Time) {
	s.mu.Lock()
	var old []*upload
	for _, u := range s.uploads {
		if now.After(u.expires()) {
			old = append(old, u)
		}
	}
	s.mu.Unlock()

	var failed error
	for _, u := range old {
		select {
		case u.busy <- struct{}{}: // skip uploads being written; they have not expired
		default:
			continue
		}

		s.mu.Lock()
		expired := !u.removed && now.After(u.expires())
		s.mu.Unlock()
		if expired && !s.loading(u) {
			if err := s.drop(u); err != nil {
				failed = err
				s.cfg.Logger.Warn("an expired upload could not be removed", "upload", u.ID.String(), "error", err)
			} else {
				s.cfg.Logger.Info("removed an expired upload", "upload", u.ID.String(), "bytes", u.Length)
			}
		}
		s.unlock(u)
	}
	s.cfg.Failures.ReportItem(context.Background(), loop.Cleanup, "uploads", failed)
}
