package write

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Replicate copies the sealed files as the draft's Spec demands. It must succeed before the files are committed.
func (d *Draft) Replicate(ctx context.Context, sealed *storage.Sealed) error {
	w := d.writer
	if d.spec.Cold {
		return w.moveToMirror(ctx, sealed)
	}
	if err := d.makeSecondCopy(ctx, sealed); err != nil {
		return err
	}
	if d.spec.Final && w.Mirror != nil {
		return w.Mirror.Stage(ctx, sealed)
	}
	return nil
}

// makeSecondCopy falls back on the mirror if no other node takes the files.
func (d *Draft) makeSecondCopy(ctx context.Context, sealed *storage.Sealed) error {
	w, id := d.writer, d.spec.ID
	if d.spec.Durability.Ack == AckLocal {
		return nil
	}

	if d.spec.Durability.onPeer() {
		err := w.Copies.Stage(ctx, d.early.remaining(sealed))
		if err == nil {
			return nil
		}
		if w.Mirror == nil || ctx.Err() != nil {
			return fmt.Errorf("copy delivery %s to a second node: %w", id, err)
		}
		w.Logger.Warn("cannot replicate a delivery to a peer; using the mirror", "delivery", id, "error", err)
	}

	switch err := w.Mirror.Stage(ctx, sealed); {
	case err == nil:
		return nil
	case d.spec.Durability.isImplied && ctx.Err() == nil: // whatever the store's reason, it is not the sender's fault
		return errs.New(errs.Unavailable, "no-second-copy", "the mirror does not take delivery %s: %v", id, err).
			WithHint("nothing was loaded; send it again later, or add ack=local to a load if one copy is enough")
	default:
		return fmt.Errorf("copy delivery %s to the object store: %w", id, err)
	}
}

// earlyReplicas tracks the segments that were replicated while the rest of their draft was still being written.
type earlyReplicas struct {
	sent   sync.Map // of segment IDs
	failed atomic.Bool
}

// segmentHook is the type of storage.DraftOptions.OnDurable.
type segmentHook = func(context.Context, storage.Replica, *storage.RawFile) error

// replicateEarly returns a hook that replicates each segment as it is finished, or nil if none is needed. A failure
// only ends the early copies: Replicate sends the missing segments.
func (d *Draft) replicateEarly() segmentHook {
	if !d.spec.Durability.onPeer() || d.spec.Cold || d.spec.Speculative {
		return nil
	}
	return func(ctx context.Context, c storage.Replica, body *storage.RawFile) error {
		if d.early.failed.Load() {
			return nil
		}
		if err := d.writer.Copies.Send(ctx, c, body); err != nil {
			d.early.failed.Store(true)
		} else {
			d.early.sent.Store(c.Segment, true)
		}
		return ctx.Err()
	}
}

// remaining returns sealed without the segments already replicated.
func (s *earlyReplicas) remaining(sealed *storage.Sealed) *storage.Sealed {
	rest := *sealed
	rest.Segments = nil
	for i := range sealed.Segments {
		if _, sent := s.sent.Load(sealed.Segments[i].ID); !sent {
			rest.Segments = append(rest.Segments, sealed.Segments[i])
		}
	}
	return &rest
}

// StaysCold reports whether the rewrite of some segments should go to the mirror alone, because all of them are stored
// only there. The nodes' disks could not hold the rewrite of a large cold table.
func (w *Writer) StaysCold(snap *catalog.Snapshot, segments ...schema.Segment) bool {
	canWriteCold := w.Mirror != nil && w.KeepsCold
	isLocal := func(s schema.Segment) bool { return !snap.IsCold(s.Delivery, s.ID) }
	return canWriteCold && len(segments) > 0 && !slices.ContainsFunc(segments, isLocal)
}

// moveToMirror copies files to the mirror, which verifies them, and then drops the local segments.
func (w *Writer) moveToMirror(ctx context.Context, sealed *storage.Sealed) error {
	err := w.Mirror.Stage(ctx, sealed)
	for i := 0; i < len(sealed.Segments) && err == nil; i++ {
		err = w.Store.DropReplica(ctx, storage.SegmentReplica(&sealed.Segments[i]))
	}
	return err
}
