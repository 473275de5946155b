package node

import (
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// suspicion asks for the check of a segment that could not be read.
type suspicion struct {
	segment  *schema.Segment
	examined chan struct{}
}

const (
	maxSuspicions  = 256             // that wait; the listing after a loss finds the others
	healingWait    = 3 * time.Second // for which a failed read waits, so that it may yet succeed
	examineTimeout = 10 * time.Minute
)

// suspect is the store's Unreadable.
func (n *Node) suspect(ctx context.Context, s *schema.Segment) {
	if s.IsIndex {
		n.indexer.ReportLost(s)
		return
	}
	if builder := n.rollups.Load(); s.IsRollup && builder != nil {
		builder.ReportLost(s)
	}
	if s.IsRollup || loss.IsRecorded(n.catalog.Snapshot(), s.ID) {
		return
	}
	asked := suspicion{new(*s), make(chan struct{})}
	select {
	case n.suspicions <- asked:
		loop.SleepOrWake(ctx, healingWait, asked.examined)
	default:
	}
}

// runExaminer checks the suspects that have collected, each once. It outlasts the queries that reported them.
func (n *Node) runExaminer(ctx context.Context) {
	for {
		var batch []suspicion
		select {
		case first := <-n.suspicions:
			batch = append(batch, first)
		case <-ctx.Done():
			return
		}
		for range len(n.suspicions) {
			batch = append(batch, <-n.suspicions)
		}

		distinct := map[schema.ID]*schema.Segment{}
		for _, s := range batch {
			distinct[s.segment.ID] = s.segment
		}
		examining, cancel := context.WithTimeout(ctx, examineTimeout)
		_, err := n.examine(examining, mirror.Inquiry{}, slices.Collect(maps.Values(distinct)))
		if cancel(); err != nil && ctx.Err() == nil {
			n.log.Warn("a segment that could not be read cannot be checked either", "error", err)
		}
		for _, s := range batch {
			close(s.examined)
		}
	}
}

// isLost is the loader's Examine.
func (n *Node) isLost(ctx context.Context, s *schema.Segment) (bool, error) {
	found, err := n.examine(ctx, mirror.Inquiry{}, []*schema.Segment{s})
	return slices.Contains(found.Lost, s.ID), err
}

// examine heals what can be healed, and returns once this node's catalog has the other losses.
func (n *Node) examine(ctx context.Context, q mirror.Inquiry, suspects []*schema.Segment) (mirror.Findings, error) {
	if n.mirror == nil {
		return n.examineAlone(ctx, suspects)
	}

	for _, s := range suspects {
		q.Suspects = append(q.Suspects, mirror.Suspect{Entry: s.Delivery, Segment: s.ID})
	}
	found, err := n.mirror.Check(ctx, q)
	if err != nil {
		return found, err
	}
	return found, n.catalog.Barrier(ctx)
}

// examineAlone reads the suspects itself, and records which of them are lost.
func (n *Node) examineAlone(ctx context.Context, suspects []*schema.Segment) (found mirror.Findings, _ error) {
	var lost []*schema.Segment
	intact := map[schema.ID]bool{}
	for _, s := range suspects {
		ok, err := n.hasIntactCopy(ctx, s)
		if err != nil {
			return found, err
		}
		if intact[s.ID] = ok; !ok && loss.HasLiveRows(s) {
			lost, found.Lost = append(lost, s), append(found.Lost, s.ID)
		}
	}

	isHealed := func(s *schema.Segment) bool { return intact[s.ID] }
	if cmd := loss.Update(n.catalog.Snapshot(), lost, isHealed); cmd != nil {
		return found, n.writeRecords(ctx, cmd)
	}
	return found, nil
}

// hasIntactCopy fails while a source is out of reach.
func (n *Node) hasIntactCopy(ctx context.Context, s *schema.Segment) (bool, error) {
	if n.mirrored == nil || !n.mirrored.IsCold(s) || n.store.HasReplica(storage.SegmentReplica(s)) {
		err := n.store.Ensure(ctx, s)
		if loss.Confirmed(err) {
			return false, nil
		}
		return err == nil, err
	}

	sum := sha256.New()
	err := n.mirrored.Fetch(ctx, s, sum)
	if errs.Is(err, errs.NotFound) && !n.mirrored.isAway(ctx) {
		return false, nil
	}
	return schema.Digest(sum.Sum(nil)) == s.SHA256, err
}

func (n *Node) writeRecords(ctx context.Context, cmd *catalog.WriteRecords) error {
	_, err := n.catalog.Propose(ctx, cmd)
	return err
}

// checkForBackup lists the mirror, and says what a backup would lack.
func (n *Node) checkForBackup(ctx context.Context) (lacks string, _ error) {
	found, err := n.examine(ctx, mirror.Inquiry{List: true}, nil)
	view := n.catalog.Snapshot()
	switch lost := loss.DescribeSegments(view, loss.Recorded(view)); {
	case err != nil:
		return "", err
	case len(lost) > 0:
		return "the lost rows of " + loss.NameSlots(lost), nil
	case len(found.Lost) > 0:
		return plural.Count(len(found.Lost), "lost segment"), nil
	case found.Behind > 0:
		return "the files of " + plural.Count(found.Behind, "delivery") + ", until the mirror has them", nil
	}
	return "", nil
}
