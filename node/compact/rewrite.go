package compact

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// rewrite is one job: it copies the rows of some segment groups into new segments.
type rewrite struct {
	c         *Compactor
	table     *schema.Table
	partition []schema.Value
	inputs    []schema.ID
	periods   []string // of their live rows
	segments  []schema.Segment
	pause     func(context.Context) error // called before every batch

	copier     extsort.Copier
	input      *sink.Totals // which the output must match
	inputBytes int64        // bytes of the inputs
}

// newRewrite resolves groups to their segments in snap.
func newRewrite(
	c *Compactor, snap *catalog.Snapshot, t *schema.Table, partition []schema.Value, groups []catalog.SegmentGroup,
) *rewrite {
	w := &rewrite{c: c, table: t, partition: partition, input: sink.NewTotals(t)}
	key := schema.PartitionKey(partition)
	for _, s := range groups {
		w.inputs = append(w.inputs, s.Entry)
		w.periods = append(w.periods, s.Periods...)
		for seg := range snap.SegmentsOf(s.Entry) {
			if seg.Removed == 0 && schema.PartitionKey(seg.Partition) == key {
				w.segments = append(w.segments, *seg)
				w.inputBytes += seg.Bytes
			}
		}
	}
	slices.Sort(w.periods)
	w.periods = slices.Compact(w.periods)
	return w
}

// hasExternalInput reports whether any input is outside the store and therefore not ours to replace.
func (w *rewrite) hasExternalInput() bool {
	return slices.ContainsFunc(w.segments, func(s schema.Segment) bool { return s.Location != "" })
}

// write fills the draft with the sorted live rows, then with the rows of each delivery a revert could restore.
func (w *rewrite) write(ctx context.Context, snap *catalog.Snapshot, draft *storage.Draft) error {
	streams := []storage.Stream{w.stream(func(p schema.Part) bool { return p.Live })}
	if len(w.periods) > 1 && keepsPeriodsApart(snap, w.table.ID) {
		streams = nil
		for _, period := range w.periods {
			streams = append(streams, w.stream(func(p schema.Part) bool { return p.Live && p.Period == period }))
		}
	}
	for _, id := range w.restorableDeliveries(snap) {
		streams = append(streams, w.stream(func(p schema.Part) bool { return p.Delivery == id }))
	}
	return draft.WriteStreams(ctx, w.partition, slices.Values(streams))
}

// restorableDeliveries lists the deliveries that are no longer live but still within retention.
func (w *rewrite) restorableDeliveries(snap *catalog.Snapshot) (ids []schema.ID) {
	for _, seg := range w.segments {
		for _, p := range seg.Parts {
			if d, ok := snap.Delivery(p.Delivery); !p.Live && ok && !d.Purged && !slices.Contains(ids, p.Delivery) {
				ids = append(ids, p.Delivery)
			}
		}
	}
	return ids
}

// stream returns the rows of the wanted parts in sort key order. It opens its inputs lazily.
func (w *rewrite) stream(want func(schema.Part) bool) storage.Stream {
	var src source
	return func(ctx context.Context) (*batch.Batch, error) {
		if src == nil {
			var err error
			if src, err = w.open(ctx, want); err != nil {
				return nil, err
			}
		}
		b, err := src.Next(ctx)
		if b == nil || err != nil {
			src.Close()
		}
		return b, err
	}
}

// source yields batches, then nil.
type source interface {
	Next(ctx context.Context) (*batch.Batch, error)
	Close()
}

// wanted returns the segments that have wanted rows, with only those parts live.
func (w *rewrite) wanted(want func(schema.Part) bool) (segments []schema.Segment) {
	for _, seg := range w.segments {
		if slices.ContainsFunc(seg.Parts, want) {
			seg.Parts = slices.Clone(seg.Parts)
			for i := range seg.Parts {
				seg.Parts[i].Live = want(seg.Parts[i])
			}
			segments = append(segments, seg)
		}
	}
	return segments
}

// isSorted reports whether the rows of some segments are known to be in the order of the sort key.
func (w *rewrite) isSorted(ctx context.Context, segments []schema.Segment) bool {
	if len(w.table.SortBy) == 0 || len(segments) != 1 {
		return len(w.table.SortBy) == 0
	}
	file, release, err := w.c.cfg.Store.OpenSegment(ctx, &segments[0])
	if err != nil {
		return false // the scan reports it
	}
	defer release()
	hasNewType := func(id uint32) bool {
		at := file.Column(id)
		return at < 0 || file.Columns()[at].Type != w.table.Columns[w.table.ColumnByID(id)].Type
	}
	order, err := file.SortedBy()
	return err == nil && slices.Equal(order, w.table.SortBy) && !slices.ContainsFunc(order, hasNewType)
}

// open reads one segment after another, and through a sorter unless their rows are in order.
func (w *rewrite) open(ctx context.Context, want func(schema.Part) bool) (source, error) {
	in := &segmentSource{w: w, segments: w.wanted(want)}
	if w.isSorted(ctx, in.segments) {
		return in, nil
	}

	cfg := extsort.Config{MemoryBytes: w.c.cfg.MemoryBytes, Dir: w.c.cfg.TempDir}
	for _, c := range w.table.Columns {
		cfg.Types = append(cfg.Types, c.Type)
	}

	cfg.Types = append(cfg.Types, schema.TypeVarchar, schema.TypeInt64) // the delivery and the line
	for _, id := range w.table.SortBy {
		cfg.Keys = append(cfg.Keys, w.table.ColumnByID(id))
	}

	out := &sortedSource{sorter: extsort.New(cfg)}
	for {
		b, err := in.Next(ctx)
		if err == nil && b != nil {
			err = out.sorter.Add(b)
		}
		if err == nil && b == nil {
			out.Iterator, err = out.sorter.Sort()
		}
		if err != nil || b == nil {
			in.Close()
			if err != nil {
				out.Close()
			}
			return out, err
		}
	}
}

// sortedSource iterates over a filled sorter.
type sortedSource struct {
	*extsort.Iterator
	sorter *extsort.Sorter
}

func (s *sortedSource) Close() { s.sorter.Close() }

// segmentSource scans the input segments in turn and adds them to the totals of the input.
type segmentSource struct {
	w         *rewrite
	segments  []schema.Segment
	at        int
	scan      scan.Scan
	rd        scan.Reader
	isCounted bool // the open segment is in the input's totals
}

// Next implements source.
func (r *segmentSource) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		if r.scan == nil {
			if more, err := r.openNext(ctx); !more {
				return nil, err
			}
		}
		if err := r.w.pause(ctx); err != nil {
			return nil, err
		}

		b, err := r.rd.Next(ctx)
		if err != nil {
			return nil, err
		}
		if b != nil {
			own := r.w.copier.Batch(b)
			if !r.isCounted {
				r.w.input.AddBatch(own)
			}
			return own, nil
		}
		r.Close()
	}
}

// openNext opens the next segment.
func (r *segmentSource) openNext(ctx context.Context) (more bool, err error) {
	if r.at == len(r.segments) {
		return false, nil
	}
	seg := r.segments[r.at]
	r.at++
	req := &scan.Request{
		Table: r.w.table, Segments: []schema.Segment{seg}, Ordinal: []int32{int32(r.at)}, Uncached: true,
	}
	for _, c := range r.w.table.Columns {
		req.Columns = append(req.Columns, c.ID)
	}

	req.Columns = append(req.Columns, schema.VirtualDeliveryID)
	if r.w.table.KeepsLines() {
		req.Columns = append(req.Columns, schema.RowLineID)
	}
	req.Output = len(req.Columns)
	if r.scan, err = r.w.c.cfg.Store.Scan(ctx, req); err != nil {
		return false, fmt.Errorf("read segment %s: %w", seg.ID, err)
	}
	r.rd, r.isCounted = r.scan.Reader(), r.w.addStatistics(ctx, &seg)
	return true, nil
}

// Close implements source.
func (r *segmentSource) Close() {
	if r.scan != nil {
		_ = r.scan.Close() // releases files that were only read
		r.scan, r.rd = nil, nil
	}
}

// addStatistics adds a segment to the input without hashing its rows, if its writer's hashes cover just those that are
// read. The comparison with the output then checks the reading too.
func (w *rewrite) addStatistics(ctx context.Context, seg *schema.Segment) bool {
	if seg.HasRetiredRows() {
		return false
	}
	file, _ := w.c.cfg.Store.Stats(ctx, seg) // without it, the rows are hashed
	info, hasSameTypes := file.Find(seg.ID, w.table)
	if hasSameTypes && info.SHA256 == seg.SHA256 && info.Rows == seg.LiveRows() {
		w.input.AddStatistics(info)
		return true
	}
	return false
}
