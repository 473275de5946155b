package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"log/slog"
	"path/filepath"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// MultiFetcher is a Fetcher with multiple sources, which are tried in turn until one returns the expected bytes. Each
// attempt fetches the whole file, so corruption can be attributed to one source.
type MultiFetcher interface {
	Fetcher
	Sources(c Replica) iter.Seq[Fetcher]
	// ReportCorrupt is called when a source returns the wrong bytes.
	ReportCorrupt(ctx context.Context, from Fetcher, c Replica)
}

// replacement is a file to be fetched in place of a missing or damaged one.
type replacement struct {
	Replica
	name     string // final path
	fetch    func(context.Context, Fetcher, io.Writer) error
	cause    error
	validate func(name string) error // used when size and digest are unknown; otherwise nil
}

func (d *dataDir) verifyReplacement(r *replacement, name string) error {
	if r.validate != nil {
		return r.validate(name)
	}
	return d.verify(name, r.Bytes, r.SHA256)
}

func (s *Store) healSegment(ctx context.Context, seg *schema.Segment, cause error) error {
	return s.heal(ctx, replacement{
		Replica: SegmentReplica(seg), name: s.SegmentPath(seg), cause: cause,
		fetch: func(ctx context.Context, f Fetcher, w io.Writer) error { return f.Fetch(ctx, seg, w) },
	})
}

func (s *Store) healFile(ctx context.Context, table uint32, delivery schema.ID, ref FileRef, cause error) error {
	return s.heal(ctx, replacement{
		Replica: FileReplica(table, delivery, ref),
		name:    filepath.Join(s.dir.deliveryDir(table, delivery), ref.Name),
		cause:   cause,
		fetch: func(ctx context.Context, f Fetcher, w io.Writer) error {
			return f.FetchFile(ctx, table, delivery, ref.Name, w)
		},
	})
}

// heal fetches an intact copy and only then quarantines the damaged file, which may be the only one left.
func (s *Store) heal(ctx context.Context, r replacement) error {
	s.mu.Lock()
	fetcher := s.fetcher
	s.mu.Unlock()
	if fetcher == nil {
		return errs.New(errs.Corrupt, "segment-lost",
			"%s is missing or damaged and there is no mirror to fetch it from: %w", r.name, r.cause).
			WithHint("restore the file from a backup or load the delivery again")
	}

	unlock, err := s.dir.lockFile(ctx, r.name)
	if err != nil {
		return err
	}
	defer unlock()

	if s.dir.verifyReplacement(&r, r.name) == nil {
		return nil // healed by another caller while we waited
	}

	s.logHealing(fetcher, &r)
	tmp := s.dir.tempPath(r.name)
	defer func() { _ = s.fs.RemoveAll(tmp) }() // Open removes any leftovers

	if !r.Segment.IsZero() { // nothing else can stand in for a side file
		if err := s.cfg.Reserve.Check(r.Bytes); err != nil {
			return err
		}
	}
	if err := s.dir.fetchAny(ctx, fetcher, tmp, &r); errs.Is(err, errs.DiskFull) {
		return err
	} else if err != nil {
		return errs.New(errs.Corrupt, "segment-lost", "%s is missing or damaged (%v) and could not be fetched: %w",
			r.name, r.cause, err)
	}
	if err := s.replace(tmp, r.name); err != nil {
		return err
	}
	s.inventory.recordHealed(r.Replica)
	return nil
}

// logHealing logs a warning, except for a missing file in a cluster, where a node is not expected to have every file.
func (s *Store) logHealing(from Fetcher, r *replacement) {
	level := slog.LevelWarn
	if _, ok := from.(MultiFetcher); ok && errors.Is(r.cause, fs.ErrNotExist) {
		level = slog.LevelDebug
	}
	s.log.Log(context.Background(), level, "fetching a missing or damaged file from another copy",
		"file", r.name, "cause", r.cause)
}

// fetchAny fetches the file to tmp from the first source that has an intact copy.
func (d *dataDir) fetchAny(ctx context.Context, fetcher Fetcher, tmp string, r *replacement) error {
	multi, ok := fetcher.(MultiFetcher)
	if !ok {
		return d.fetchTo(ctx, fetcher, tmp, r)
	}

	failed := errs.New(errs.NotFound, "nowhere", "no node and no mirror has it")
	for from := range multi.Sources(r.Replica) {
		err := d.fetchTo(ctx, from, tmp, r)
		if err == nil || ctx.Err() != nil || errs.Is(err, errs.DiskFull) {
			return err
		}
		if errs.Is(err, errs.Corrupt) {
			multi.ReportCorrupt(ctx, from, r.Replica)
		}
		if !errs.Is(err, errs.NotFound) {
			failed = errs.New(errs.KindOf(err), "no-source", "%w", err)
		}
	}
	return failed
}

// fetchTo fetches the file to tmp and verifies it.
func (d *dataDir) fetchTo(ctx context.Context, from Fetcher, tmp string, r *replacement) error {
	if err := d.fs.RemoveAll(tmp); err != nil {
		return diskError("remove", tmp, err)
	}

	out, err := d.create(tmp)
	if err != nil {
		return err
	}
	if err := r.fetch(ctx, from, out); err != nil {
		out.abandon()
		return fmt.Errorf("fetch: %w", err)
	}
	if err := out.finish(); err != nil {
		return err
	}

	if r.validate != nil {
		return r.validate(tmp)
	}
	return checkDigest("the fetched copy of "+filepath.Base(r.name), out.n, r.Bytes, out.digest(), r.SHA256)
}

// replace installs tmp as name and quarantines any existing file.
func (s *Store) replace(tmp, name string) error {
	if err := s.dir.quarantine(name); err != nil {
		return err
	}
	if err := s.dir.install(tmp, name); err != nil {
		return err
	}
	if key, ok := pathKey(name); ok {
		s.inventory.add(key)
	}
	return nil
}

// healable reports whether fetching another copy could fix err.
func healable(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errs.Is(err, errs.Corrupt)
}

// Report tells the store that a reader hit corruption in a segment. A nil result means that the local file has been
// replaced or is intact by now, so the caller can reopen it. Callers must limit their retries.
func (s *Store) Report(ctx context.Context, seg *schema.Segment, cause error) error {
	if !healable(cause) || seg.Location != "" {
		return cause // only its owner can repair an attached file
	}
	if seg.IsIndex {
		return s.loseIndexFile(ctx, seg, cause)
	}
	if seg.IsRollup {
		if errs.As(cause) != nil && errs.As(cause).Code == CodeRollupLost {
			return cause // it has just been looked for
		}
		return s.healRollup(ctx, seg, cause)
	}
	err := s.dir.verify(s.SegmentPath(seg), seg.Bytes, seg.SHA256)
	if s.isOnlyCold(seg, err) {
		s.reportUnreadable(ctx, seg)
		err = nil
	} else if err != nil && healable(err) {
		err = s.healSegment(ctx, seg, cause)
		if errs.Is(err, errs.Corrupt) && s.reportUnreadable(ctx, seg) {
			err = s.healSegment(ctx, seg, cause)
		}
	}
	s.ranges.Drop(seg.Delivery) // they may have been fetched from a damaged object
	s.invalidate(seg.ID)        // the cached handle refers to the old file
	return err
}

// reportUnreadable reports whether anybody has listened.
func (s *Store) reportUnreadable(ctx context.Context, seg *schema.Segment) bool {
	if s.cfg.Unreadable != nil {
		s.cfg.Unreadable(ctx, seg)
	}
	return s.cfg.Unreadable != nil
}

// Ensure fetches a segment unless an intact local copy exists. A restore calls it for every segment.
func (s *Store) Ensure(ctx context.Context, seg *schema.Segment) error {
	if seg.Location != "" {
		return nil // attached files have no local copy
	}
	err := s.dir.verify(s.SegmentPath(seg), seg.Bytes, seg.SHA256)
	if err != nil && healable(err) {
		err = s.healSegment(ctx, seg, err)
	}
	return diskError("ensure segment", seg.ID.String(), err)
}

// EnsureFile is like Ensure, for a side file.
func (s *Store) EnsureFile(ctx context.Context, table uint32, delivery schema.ID, ref FileRef) error {
	f, err := s.OpenFile(ctx, table, delivery, ref)
	if err == nil {
		err = f.Close()
	}
	return err
}
