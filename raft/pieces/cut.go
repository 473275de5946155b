package pieces

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// MaxBytes bounds what a piece reads, and so what a failure wastes.
	MaxBytes = 512 << 20

	maxSegments   = 256
	piecesPerNode = 8
)

// SizeFor returns the bytes of a piece that give each node several. It is the same in every attempt.
func (r *Runner) SizeFor(ctx context.Context, name string, total int64) int64 {
	return Remember(ctx, "size of "+name, min(total/int64(piecesPerNode*len(r.Workers())), MaxBytes))
}

// Batch is segments that one node holds.
type Batch struct {
	Segments []schema.Segment
	Bytes    int64
	Near     schema.ID // zero if they are cold
}

// IDs returns the IDs of the segments.
func (b Batch) IDs() (ids []schema.ID) {
	for i := range b.Segments {
		ids = append(ids, b.Segments[i].ID)
	}
	return ids
}

// Cut groups segments with the same holders into batches of about a size. It goes by age, so that later segments
// change only the last batches.
func (r *Runner) Cut(snap *catalog.Snapshot, segments []schema.Segment, size int64) (batches []Batch) {
	byAge := func(a, b schema.Segment) int { return bytes.Compare(a.ID[:], b.ID[:]) }
	open := map[string]int{}
	for _, seg := range slices.SortedFunc(slices.Values(segments), byAge) {
		place, near := "", seg.ID
		if snap.IsCold(seg.Delivery, seg.ID) {
			place, near = "\x00", schema.ID{}
		} else if r.cfg.Peers != nil {
			place = strings.Join(slices.Sorted(slices.Values(r.cfg.Peers.Holders(seg.ID))), " ")
		}

		i, ok := open[place]
		if !ok || batches[i].Bytes >= size || len(batches[i].Segments) == maxSegments {
			i = len(batches)
			batches, open[place] = append(batches, Batch{Near: near}), i
		}
		batches[i].Segments = append(batches[i].Segments, seg)
		batches[i].Bytes += seg.Bytes
	}
	return batches
}

// BytesOf sums the sizes of segments.
func BytesOf(segments []schema.Segment) (n int64) {
	for i := range segments {
		n += segments[i].Bytes
	}
	return n
}
