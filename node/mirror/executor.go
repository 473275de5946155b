package mirror

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// executor applies the plan of one pass.
type executor struct {
	objects   object.Store
	inventory *inventory
	uploader  *uploader
	peers     *peerClient // nil on a standalone node
	parallel  int         // transfers per member
	log       *slog.Logger
}

// newExecutor must be called from Run's goroutine, the only one that replaces the inventory.
func (m *Mirror) newExecutor() *executor {
	return &executor{
		objects:   m.cfg.Objects,
		inventory: m.inventory,
		uploader:  m.uploader,
		peers:     m.peers,
		parallel:  m.cfg.Parallel,
		log:       m.log,
	}
}

// execute applies the plan. A failed eviction blocks additions to its slot. Merged segments span many slots, so failing
// to evict one blocks the whole table, and any failed eviction blocks the table's merged segments.
func (e *executor) execute(ctx context.Context, p *plan) error {
	// Side files go first, so that a restore finds the receipt of every delivery whose rows it finds.
	fileErr := forEachParallel(ctx, e.concurrency(), slices.Values(p.files),
		func(ctx context.Context, f fileStep) error {
			return e.skipLostFile(ctx, p, f, e.putFile(ctx, p.view, f))
		})

	var mu sync.Mutex
	evictErr := forEachParallel(ctx, e.concurrency(), slices.Values(p.evictions),
		func(ctx context.Context, s step) error {
			err := e.evict(ctx, p, s)
			if err != nil {
				mu.Lock()
				defer mu.Unlock()
				p.blockedSlots[s.slot] = true
				p.blockedTables[s.slot.table] = p.blockedTables[s.slot.table] || s.merged
				p.blockedSlots[slot{table: s.slot.table, any: true}] = true
			}
			return err
		})
	addErr := forEachParallel(ctx, e.concurrency(), slices.Values(p.additions),
		func(ctx context.Context, s step) error {
			if p.blockedSlots[s.slot] || p.blockedTables[s.slot.table] ||
				s.merged && p.blockedSlots[slot{table: s.slot.table, any: true}] {
				return fmt.Errorf("segment %s waits until its predecessor has left", s.segment.ID)
			}
			return e.skipDamagedSegment(ctx, p, &s.segment, e.add(ctx, p, s))
		})
	if err := errors.Join(evictErr, addErr, fileErr); err != nil {
		return err // delete only after every copy has succeeded
	}
	return forEachParallel(ctx, e.parallel, slices.Values(p.deletes), e.deleteObject)
}

// concurrency returns the limit on transfers across all members.
func (e *executor) concurrency() int {
	if e.peers == nil {
		return e.parallel
	}
	return e.parallel * max(1, len(e.peers.members()))
}

// evict removes a segment from live/ after ensuring that another copy exists. If no intact copy is known, the object in
// live/ is left over from a failed write and is deleted anyway.
func (e *executor) evict(ctx context.Context, p *plan, s step) error {
	if err := e.skipDamagedSegment(ctx, p, &s.segment, e.ensure(ctx, s.segment, s.key)); err != nil {
		return err
	}
	for _, key := range s.live {
		if err := e.deleteObject(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

func (e *executor) add(ctx context.Context, p *plan, s step) error {
	if len(s.live) > 0 {
		return e.move(ctx, p, s)
	}
	if err := e.ensure(ctx, s.segment, s.key); err != nil || !s.spare {
		return err
	}
	return e.ensure(ctx, s.segment, keptKey(&s.segment))
}

// ensure stores a segment at key, preferring a copy within the store to an upload.
func (e *executor) ensure(ctx context.Context, s schema.Segment, key string) error {
	copies := e.inventory.completeCopies(&s)
	if slices.Contains(copies, key) {
		return nil
	}
	for _, from := range copies {
		err := e.uploader.copy(ctx, s, from, key)
		if err == nil {
			return nil
		}
		if !errs.Is(err, errs.NotFound) && !errs.Is(err, errs.Corrupt) {
			return err
		}
		e.inventory.remove(from) // deleted or damaged externally
	}
	return e.uploadFromReplica(ctx, s, key)
}

// uploadFromReplica stores a segment that the mirror lacks at key. Remote data does not pass through this node: a
// member with a replica uploads it to staging/, unless the load already did, and the store copies it from there.
func (e *executor) uploadFromReplica(ctx context.Context, s schema.Segment, key string) error {
	if e.peers == nil {
		return e.uploader.upload(ctx, s, key)
	}

	local := e.uploader.hasLocalReplica(&s)
	var peerErr error
	if !local {
		if peerErr = e.peers.requestUpload(ctx, segmentRequest(&s)); peerErr == nil {
			return e.unstage(ctx, s, key)
		}
	}

	intact, err := e.uploader.isIntact(ctx, stagingKey(&s), s.Bytes, s.SHA256)
	if err != nil {
		return err
	}
	if intact {
		return e.unstage(ctx, s, key)
	}
	if !local {
		return peerErr
	}

	if err := e.uploader.uploadThrottled(ctx, s, key); err == nil || !errs.Is(err, errs.Corrupt) {
		return err
	}
	if err := e.peers.requestUpload(ctx, segmentRequest(&s)); err != nil {
		// the local replica is damaged; try the others
		return err
	}
	return e.unstage(ctx, s, key)
}

// unstage moves a verified segment from staging/ to key.
func (e *executor) unstage(ctx context.Context, s schema.Segment, key string) error {
	e.uploader.record(object.Info{Key: stagingKey(&s), Bytes: s.Bytes, Modified: time.Now()})
	if err := e.uploader.copy(ctx, s, stagingKey(&s), key); err != nil {
		return err
	}
	return e.deleteObject(ctx, stagingKey(&s))
}

// putFile uploads a side file, or the list of checksums that the mirror adds.
func (e *executor) putFile(ctx context.Context, view *catalog.Snapshot, f fileStep) error {
	if f.file.Name != sumsFile {
		return e.uploadFileFromReplica(ctx, f.delivery, f.file)
	}
	text := sumsOf(view, f.delivery)
	return e.uploader.putVerified(ctx, fileKey(f.delivery.ID, sumsFile), strings.NewReader(text), int64(len(text)),
		sha256.Sum256([]byte(text)))
}

// uploadFileFromReplica uploads a side file from this node or from a member that has it.
func (e *executor) uploadFileFromReplica(ctx context.Context, d *catalog.Delivery, f catalog.File) error {
	err := e.uploader.uploadFile(ctx, d, f)
	if e.peers == nil || !errors.Is(err, fs.ErrNotExist) && !errs.Is(err, errs.Corrupt) {
		return err
	}
	if err = e.peers.requestUpload(ctx, fileRequest(d, f)); err != nil {
		intact, checkErr := e.uploader.isIntact(ctx, fileKey(d.ID, f.Name), f.Bytes, f.SHA256)
		if checkErr != nil {
			return checkErr
		}
		if !intact {
			return err
		}
	}
	e.uploader.record(object.Info{Key: fileKey(d.ID, f.Name), Bytes: f.Bytes, Modified: time.Now()})
	return nil
}

func (e *executor) deleteObject(ctx context.Context, key string) error {
	e.inventory.invalidate(key) // the delete may succeed and its response be lost
	if err := e.objects.Delete(ctx, key); err != nil {
		return err
	}
	e.inventory.remove(key)
	return nil
}

// maxErrors limits the errors that forEachParallel returns.
const maxErrors = 3

// forEachParallel calls fn for each item with bounded concurrency, continuing after failures.
func forEachParallel[T any](
	ctx context.Context, parallel int, items iter.Seq[T], fn func(context.Context, T) error,
) error {
	var g errgroup.Group // only limits concurrency; errors go to failures
	g.SetLimit(parallel)
	var mu sync.Mutex
	var failures []error
	for item := range items {
		if ctx.Err() != nil {
			break
		}
		g.Go(func() error {
			if err := fn(ctx, item); err != nil {
				mu.Lock()
				defer mu.Unlock()
				if failures = append(failures, err); len(failures) > maxErrors {
					failures = failures[:maxErrors]
				}
			}
			return nil
		})
	}
	_ = g.Wait()
	return errors.Join(append(failures, ctx.Err())...)
}
