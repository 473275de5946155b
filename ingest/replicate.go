package ingest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Copies replicates a load's files before the catalog refers to them; *repair.Repair implements it. It must be safe for
// concurrent use.
type Copies interface {
	// Replication returns the number of other members that store segments, and the configured replica count.
	Replication() (peers, factor int)
	// Send returns once a file is durable on another node, preferably one chosen by the placement rule.
	Send(ctx context.Context, c storage.Replica, body io.ReaderAt) error
	// Stage sends all files of a sealed delivery.
	Stage(ctx context.Context, sealed *storage.Sealed) error
	// EnsureReplicated returns once already committed files are on two nodes.
	EnsureReplicated(ctx context.Context, files []storage.Replica) error
}

// decideAck resolves the load's ack level and checks that it can be met.
func (ld *load) decideAck() error {
	cfg := &ld.loader.cfg
	others, wanted := 0, 1
	if cfg.Copies != nil {
		others, wanted = cfg.Copies.Replication()
	}

	ld.ack, ld.clustered = cmp.Or(ld.req.Ack, cfg.Ack), others > 0
	if ld.ack == AckDefault {
		ld.ack = AckLocal
		if others > 0 && wanted > 1 {
			ld.ack = AckQuorum
		}
	}
	if ld.ack == AckLocal && cfg.Transient && ld.clustered {
		ld.ack = AckQuorum
	}
	if cfg.Mirror != nil || ld.ack == AckLocal || ld.ack == AckQuorum && ld.clustered {
		return nil
	}
	return errs.New(errs.Meaning, "no-mirror", "the ack asked for needs an object store, and none is configured").
		WithHint("start the node with --mirror, or use ack=local")
}

// earlyReplicas tracks the segments replicated while the rest of the draft is still being written.
type earlyReplicas struct {
	mu       sync.Mutex
	segments map[schema.ID]bool
	failed   bool
}

// replicateEarly returns a callback that replicates segments as they are finished, or nil if none is needed. A failure
// does not end the load: missing segments are sent again after sealing.
func (ld *load) replicateEarly() func(context.Context, storage.Replica, *storage.RawFile) error {
	s := &earlyReplicas{segments: map[schema.ID]bool{}}
	ld.early = s
	if ld.ack != AckQuorum || !ld.clustered || ld.cold {
		return nil
	}

	return func(ctx context.Context, c storage.Replica, body *storage.RawFile) error {
		s.mu.Lock()
		skip := s.failed
		s.mu.Unlock()
		if skip {
			return nil
		}
		err := ld.loader.cfg.Copies.Send(ctx, c, body)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.segments[c.Segment], s.failed = err == nil, s.failed || err != nil
		return ctx.Err()
	}
}

// replicate copies a sealed delivery as its ack level requires.
func (ld *load) replicate(ctx context.Context, sealed *storage.Sealed) error {
	if ld.cold {
		return ld.loader.moveToMirror(ctx, sealed)
	}
	if ld.ack == AckLocal {
		return nil
	}
	if ld.ack == AckQuorum && ld.clustered {
		err := ld.loader.cfg.Copies.Stage(ctx, ld.early.remaining(sealed))
		if err == nil {
			return nil
		}
		if ld.loader.cfg.Mirror == nil || ctx.Err() != nil {
			return fmt.Errorf("copy delivery %s to a second node: %w", ld.id, err)
		}
		ld.loader.cfg.Logger.Warn("cannot replicate a delivery to a peer; using the mirror",
			"delivery", ld.id, "error", err)
	}

	if err := ld.loader.cfg.Mirror.Stage(ctx, sealed); err != nil {
		return fmt.Errorf("copy delivery %s to the object store: %w", ld.id, err)
	}
	return nil
}

// remaining returns sealed without the segments already replicated.
func (s *earlyReplicas) remaining(sealed *storage.Sealed) *storage.Sealed {
	s.mu.Lock()
	defer s.mu.Unlock()
	rest := *sealed
	rest.Segments = nil
	for i := range sealed.Segments {
		if !s.segments[sealed.Segments[i].ID] {
			rest.Segments = append(rest.Segments, sealed.Segments[i])
		}
	}
	return &rest
}

// awaitDurableCommit waits until the commit meets the ack level. In a cluster a quorum already has the command;
// otherwise the mirror must receive it.
func (ld *load) awaitDurableCommit(ctx context.Context, d *catalog.Delivery) error {
	if ld.ack == AckLocal || ld.ack == AckQuorum && ld.clustered {
		if mirror := ld.loader.cfg.Mirror; mirror != nil {
			mirror.Announce(ctx, d)
		}
		return nil
	}
	if err := ld.loader.cfg.Mirror.WaitCommand(ctx, d.Added); err != nil {
		return errs.New(errs.Unavailable, "mirror-late",
			"delivery %s is live on this node, but the object store has not confirmed it: %w", d.ID, err).
			WithHint("send the same bytes again to wait for it")
	}
	return nil
}

// ensureDurable raises an existing delivery to this request's ack level.
func (ld *load) ensureDurable(ctx context.Context, d *catalog.Delivery) error {
	if ld.ack != AckQuorum || !ld.clustered {
		return ld.awaitDurableCommit(ctx, d)
	}

	var files []storage.Replica
	snap := ld.snapshot()
	for seg := range snap.SegmentsOf(d.ID) {
		if seg.Removed == 0 && !snap.IsCold(d.ID, seg.ID) { // compaction has replicated the rows of the others
			files = append(files, storage.SegmentReplica(seg))
		}
	}

	for _, f := range d.Files {
		files = append(files, storage.FileReplica(d.Table, d.ID, storage.FileRef(f)))
	}

	if err := ld.loader.cfg.Copies.EnsureReplicated(ctx, files); err != nil {
		return errs.New(errs.Unavailable, "copies-late",
			"delivery %s is live, but not all of it is on a second node yet: %w", d.ID, err).
			WithHint("send the same bytes again to wait for it")
	}
	return ld.awaitDurableCommit(ctx, d)
}
