package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

const (
	// logReaders is high because log objects are small, so their time is the store's latency. A snapshot of 1 GB is
	// followed by up to 130,000 of them, which take under four minutes.
	logReaders = 64
	// replayAttempts allows for a running cluster, which may prune or add objects between two requests.
	replayAttempts = 3
)

// Latest returns the newest catalog of a mirror. With allowGap it stops at a gap in the log instead of failing.
func Latest(ctx context.Context, s object.Store, allowGap bool, log *slog.Logger) (*catalog.Snapshot, error) {
	m, err := (&replayer{objects: s, allowGap: allowGap, log: log}).latest(ctx)
	if err != nil {
		return nil, err
	}
	return m.Snapshot(), nil
}

// replayer rebuilds a catalog from a snapshot and the log after it.
type replayer struct {
	objects  object.Store
	allowGap bool
	log      *slog.Logger
	commands int // applied after the snapshot

	// A failed write can leave a damaged batch, whose commands the next attempt has stored under another name. It is a
	// gap only if no other object reaches its end.
	unreadable error
	needed     uint64 // the last index of such a batch
}

func (r *replayer) latest(ctx context.Context) (m *catalog.Machine, err error) {
	w, err := readWriter(ctx, r.objects)
	if err != nil {
		return nil, err
	}
	if w.TakingOver && w.SetAside != "" { // its successor never served
		return loadSnapshot(ctx, r.objects, w.SetAside)
	}

	var before shippedCatalog
	for range replayAttempts {
		sh, listErr := listShipped(ctx, r.objects)
		switch {
		case listErr != nil:
			return nil, listErr
		case len(sh.snapshots) == 0:
			return nil, errs.New(errs.NotFound, "no-backup", "there is no catalog snapshot in %s", r.objects).
				WithHint("check the bucket and the prefix: a mirror has catalog/ at its top level")
		case slices.Equal(sh.keysAfter(0), before.keysAfter(0)):
			return nil, err // nothing has changed, so the failure is real
		}

		before = sh
		if m, err = r.fromNewestReadable(ctx, &sh); !errs.Is(err, errs.NotFound) && !errs.Is(err, errs.Corrupt) {
			break
		}
	}
	return m, err
}

// fromNewestReadable falls back on older snapshots. Unless their log reaches the newest, that loses commands.
func (r *replayer) fromNewestReadable(ctx context.Context, sh *shippedCatalog) (*catalog.Machine, error) {
	var failed error
	newest := sh.snapshots[len(sh.snapshots)-1]
	for _, index := range slices.Backward(sh.snapshots) {
		m, err := r.from(ctx, index, sh.log)
		switch {
		case err == nil && m.Snapshot().Index() < newest && !r.allowGap:
			return nil, fmt.Errorf("the older snapshots and the log lead only to index %d: %w",
				m.Snapshot().Index(), failed)
		case !errs.Is(err, errs.Corrupt):
			return m, err
		}

		r.log.Warn("a catalog snapshot cannot be used, trying the one before", "index", index, "error", err)
		if failed == nil {
			failed = err
		}
	}
	return nil, failed
}

func (r *replayer) from(ctx context.Context, index uint64, log []logObject) (*catalog.Machine, error) {
	m, err := loadSnapshot(ctx, r.objects, snapshotKey(index))
	if err != nil {
		return nil, err
	}
	if got := m.Snapshot().Index(); got != index {
		return nil, errs.New(errs.Corrupt, "bad-snapshot", "object %s holds index %d", snapshotKey(index), got)
	}

	r.commands = 0
	log = slices.DeleteFunc(slices.Clone(log), func(o logObject) bool { return o.last <= index })
	r.unreadable, r.needed = nil, 0
	for chunk := range slices.Chunk(log, logReaders) {
		if err = r.replay(ctx, m, chunk); err != nil {
			break
		}
	}
	if err == nil && m.Snapshot().Index() < r.needed {
		err = r.unreadable
	}
	if errs.Is(err, errs.Corrupt) && r.allowGap {
		at := m.Snapshot().Index()
		r.log.Warn("the log has a gap; abandoning later entries",
			"restored", at, "given_up", log[len(log)-1].last-at, "error", err)
		return m, nil
	}
	return m, err
}

// replay reads some objects at once and applies them in order.
func (r *replayer) replay(ctx context.Context, m *catalog.Machine, log []logObject) error {
	entries, failures := make([][]logEntry, len(log)), make([]error, len(log))
	var readers sync.WaitGroup
	for i, o := range log {
		readers.Go(func() { entries[i], failures[i] = readLogObject(ctx, r.objects, o) })
	}
	readers.Wait()

	for i, o := range log {
		switch next := m.Snapshot().Index() + 1; {
		case o.last < next:
			continue
		case o.first > next && next <= r.needed:
			return r.unreadable
		case o.first > next:
			return errs.New(errs.Corrupt, "log-gap", "the mirrored log has no entry %d, but %d", next, o.first).
				WithHint("restore the entries before the gap with --allow-gap")
		case errs.Is(failures[i], errs.Corrupt):
			r.unreadable, r.needed = failures[i], max(r.needed, o.last)
			continue
		case failures[i] != nil:
			return failures[i]
		default:
			entries[i] = entries[i][next-o.first:]
		}

		for _, e := range entries[i] {
			if err := r.apply(m, e); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *replayer) apply(m *catalog.Machine, e logEntry) error {
	if _, err := m.Apply(e.command); catalog.NeedsUpgrade(err) {
		return err // not a gap, which allowGap would give up
	} else if err != nil {
		return errs.New(errs.Corrupt, "bad-log-entry", "entry %d is refused: %w", e.index, err)
	}
	if got := m.Snapshot().Index(); got != e.index {
		return errs.New(errs.Corrupt, "bad-log-entry", "entry %d led to index %d", e.index, got)
	}
	r.commands++
	return nil
}

func readLogObject(ctx context.Context, s object.Store, o logObject) ([]logEntry, error) {
	data, err := readObject(ctx, s, o.key())
	if err != nil {
		return nil, err
	}
	return o.decode(data)
}

// loadSnapshot streams a snapshot. Buffering it would double the memory needed for a large catalog.
func loadSnapshot(ctx context.Context, s object.Store, key string) (*catalog.Machine, error) {
	reader := &Reader{Objects: s}
	info, err := reader.head(ctx, key)
	if err != nil {
		return nil, err
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	in, out := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		err := reader.download(ctx, key, info.Bytes, out)
		out.CloseWithError(err)
		ended <- err
	}()

	m := catalog.New()
	err = m.Load(in)
	stop()         // cancel first, so that closing the pipe does not trigger a retry
	_ = in.Close() // ends the download; never fails
	if cut := <-ended; err == nil || cut != nil && errors.Is(err, cut) {
		return m, err
	}
	return nil, errs.New(errs.Corrupt, "bad-snapshot", "object %s: %w", key, err)
}

// readObject reads a small object in one request, since it may be replaced meanwhile.
func readObject(ctx context.Context, s object.Store, key string) ([]byte, error) {
	var buf bytes.Buffer
	err := retry(ctx, func() error {
		body, err := s.Get(ctx, key)
		if err != nil {
			return err
		}
		defer body.Close()
		buf.Reset()
		_, err = buf.ReadFrom(body)
		return err
	})
	return buf.Bytes(), err
}
