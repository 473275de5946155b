package mirror

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// restoreData fetches the catalog's files, including superseded ones, and withdraws the deliveries whose rows never
// reached the mirror.
func (r *restorer) restoreData(ctx context.Context) (err error) {
	if r.inventory, err = listInventory(ctx, r.cfg.Objects, r.machine.Snapshot()); err != nil {
		return err
	}

	for f := range loss.Files(r.machine.Snapshot()) {
		if err := r.lookAgain(ctx, f); err != nil {
			return err
		}
		if !r.exists(f) {
			r.lost = append(r.lost, f.Replica)
		} else if !r.cfg.Lazy && !r.isCold(f) {
			r.out.FilesTotal++
			r.out.BytesTotal += f.Bytes
		}
	}
	if !r.cfg.Lazy {
		if err := r.fetchAll(ctx); err != nil {
			return err
		}
	}

	// Even a lazy restore fetches held deliveries, since only a live one is fetched on first use.
	for _, f := range loss.HeldFiles(r.machine.Snapshot()) {
		if err := r.fetch(ctx, f); err != nil && !errs.Is(err, errs.Corrupt) {
			return err
		}
	}
	fetched := func(f loss.File) bool { return r.cfg.Store.HasReplica(f.Replica) }

	var unlogged []loss.Delivery
	if r.cfg.Snapshot == "" { // going back to a backup gives up later loads on purpose
		if unlogged, err = r.readNotices(ctx); err != nil {
			return err
		}
	}

	withdrawn := loss.Withdraw(r.machine, r.lost, time.Now())
	held, err := loss.RejectHeld(r.machine, fetched, time.Now())
	r.out.Lost = loss.Merge(withdrawn, held, unlogged)
	return err
}

func (r *restorer) isCold(f loss.File) bool {
	return f.Entry != nil && r.machine.Snapshot().IsCold(f.Delivery, f.Segment)
}

// lookAgain asks for a segment that the listing lacks. A running cluster may have moved it between two prefixes.
func (r *restorer) lookAgain(ctx context.Context, f loss.File) error {
	if f.Entry != nil && loss.IsRecorded(r.machine.Snapshot(), f.Segment) { // its size proves nothing
		for _, key := range r.inventory.keysOf(f) {
			r.inventory.remove(key)
		}
		return r.fetchSpare(ctx, f)
	}
	if f.Entry == nil || r.exists(f) {
		return nil
	}
	reader := &Reader{Objects: r.cfg.Objects, View: r.machine.Snapshot}
	for _, key := range reader.candidateKeys(f.Entry) {
		if info, err := reader.head(ctx, key); err == nil {
			r.inventory.add(info)
		} else if !errs.Is(err, errs.NotFound) {
			return err
		}
	}
	if r.exists(f) {
		return nil
	}
	return r.fetchSpare(ctx, f)
}

// fetchSpare installs a segment from its Iceberg copy or an older version, if there is one. It does so even for a cold
// segment, since a restore cannot heal the mirror.
func (r *restorer) fetchSpare(ctx context.Context, f loss.File) error {
	spare, err := spareSearch{r.machine.Snapshot(), f.Entry, r.cfg.Logger}.in(ctx, r.cfg.Objects)
	if spare == nil {
		return err
	}
	body, err := spare.open(ctx)
	if err != nil {
		return err
	}
	defer body.Close()
	return r.cfg.Store.Receive(ctx, f.Replica, body)
}

// exists reports whether the mirror or the data directory has a file, intact or not.
func (r *restorer) exists(f loss.File) bool {
	return len(r.inventory.keysOf(f)) > 0 || r.cfg.Store.HasReplica(f.Replica)
}

// keysOf returns the objects that contain a file. It uses the listing, which also has the keys of earlier releases.
func (inv *inventory) keysOf(f loss.File) []string {
	switch {
	case f.Entry != nil:
		return inv.completeCopies(f.Entry)
	case inv.hasFile(f.Delivery, f.File, f.Bytes):
		return []string{fileKey(f.Delivery, f.File)}
	}
	return nil
}

func (r *restorer) fetchAll(ctx context.Context) error {
	var mu sync.Mutex
	return forEachParallel(ctx, orDefault(r.cfg.Parallel, DefaultParallel), loss.Files(r.machine.Snapshot()),
		func(ctx context.Context, f loss.File) error {
			if !r.exists(f) || r.isCold(f) {
				return nil
			}
			err := r.fetch(ctx, f)

			mu.Lock()
			defer mu.Unlock()
			return r.recordFetch(f, err)
		})
}

// recordFetch counts a restored file. Unlike a missing file, a damaged one is no ordinary result of a crash and may
// have an intact version elsewhere, so giving it up takes the operator's consent.
func (r *restorer) recordFetch(f loss.File, err error) error {
	switch {
	case errs.Is(err, errs.Corrupt) && (r.cfg.AllowGap || schema.IsRollupFile(f.File)):
		r.lost = append(r.lost, f.Replica)
		return nil
	case errs.Is(err, errs.Corrupt):
		return errs.New(errs.Corrupt, "segment-lost", "%s is damaged: %w", &f.Replica, err).
			WithHint("replace the object with an intact copy, or restore everything else with --allow-gap")
	case err != nil:
		return err
	}

	r.out.Files++
	r.out.Bytes += f.Bytes
	if r.cfg.Progress != nil {
		r.cfg.Progress(r.out.Progress)
	}
	return nil
}

// fetch installs a file from the first of its objects that is intact.
func (r *restorer) fetch(ctx context.Context, f loss.File) (err error) {
	for _, key := range r.inventory.keysOf(f) {
		if err = r.receive(ctx, f.Replica, key); err == nil {
			return nil
		}
	}
	if errs.Is(err, errs.Corrupt) && f.Entry != nil && r.fetchSpare(ctx, f) == nil {
		if r.cfg.Store.HasReplica(f.Replica) {
			return r.cfg.Store.Ensure(ctx, f.Entry)
		}
	}
	if errs.Is(err, errs.NotFound) && f.Entry != nil { // moved since the listing, by a cluster that still runs
		r.cfg.Store.SetFetcher(&Reader{Objects: r.cfg.Objects, View: r.machine.Snapshot})
		return r.cfg.Store.Ensure(ctx, f.Entry)
	}
	return err
}

func (r *restorer) receive(ctx context.Context, c storage.Replica, key string) error {
	ctx, cancel := context.WithCancel(ctx)
	body, w := io.Pipe()
	var download sync.WaitGroup
	download.Go(func() { w.CloseWithError((&Reader{Objects: r.cfg.Objects}).download(ctx, key, c.Bytes, w)) })
	defer download.Wait()
	defer body.Close() //nolint:errcheck // only read
	defer cancel()

	if err := r.cfg.Store.Receive(ctx, c, body); err != nil {
		return fmt.Errorf("object %s: %w", key, err)
	}
	return nil
}

// Contents lists a mirror and returns a test for whether it has a file of a catalog.
func Contents(ctx context.Context, s object.Store, view *catalog.Snapshot) (has func(loss.File) bool, err error) {
	inv, err := listInventory(ctx, s, view)
	return func(f loss.File) bool { return len(inv.keysOf(f)) > 0 }, err
}
