package physical

import (
	"iter"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// CoveringIndex is a second copy of a table's small deliveries in a few files, each in the order of tests across all
// hospitals. It describes one snapshot, and is immutable. A scan that uses it reads the live parts of its files, and
// from the segments only the deliveries that it lacks.
type CoveringIndex struct {
	Test  uint32 // the first column of the files' order
	Files []IndexFile
	// Holds reports whether a delivery, live or not, is in one of the files.
	Holds func(delivery schema.ID) bool
	// Others has the rows of each live delivery that is in none.
	Others map[schema.ID]int64
}

// IndexFile is a file of a CoveringIndex.
type IndexFile struct {
	*schema.Segment
	ColumnBytes map[uint32]int64 // by the ID of a table's column
}

const (
	// maxOwnSources is the number of sources up to which their own segments have less to read than the index.
	maxOwnSources = 8
	// maxListedOthers is the number of deliveries up to which their segments are found without a walk of the table.
	maxListedOthers = 4096
	// maxUndistributedRows bounds the table of which a cluster reads all tests from one node's index.
	maxUndistributedRows = 1 << 25
)

// withIndex returns a builder whose walks of a scan's segments use the table's covering index, if that reads less.
func (b *builder) withIndex(n *logical.Scan) *builder {
	snap, isCatalog := b.snap.(*catalog.Snapshot)
	if b.opts.Index == nil || b.opts.NoPrune || !isCatalog || slices.ContainsFunc(n.Columns, namesPlace) {
		return b
	}
	index := b.opts.Index(snap, n.Table.ID)
	if index == nil || !b.gainsFrom(index, n) {
		return b
	}
	indexed := *b
	indexed.index = index
	return &indexed
}

func (b *builder) noteIndex(n *logical.Scan) {
	if b.index != nil && !slices.Contains(b.plan.Indexed, n.Table.Name) {
		b.plan.Indexed = append(b.plan.Indexed, n.Table.Name)
	}
}

// namesPlace reports whether a column says where a row is stored, which an index does not know.
func namesPlace(column uint32) bool {
	return column == schema.VirtualSegmentID || column == schema.RowPositionID || column == schema.RowLineID
}

// gainsFrom leaves a scan to the segments if it asks for what they keep together: a hospital, a delivery, a partition,
// or all rows of a patient.
func (b *builder) gainsFrom(index *CoveringIndex, n *logical.Scan) bool {
	cond, t := scanPredicate(n), n.Table
	if !onlyDelivery(n, cond).IsZero() {
		return false
	}
	if sources, few := fewSources(n, b.snap, b.zone); few && len(sources) <= maxOwnSources {
		return false
	}
	if namesValues(cond, slices.Index(n.Columns, index.Test)) {
		return true
	}

	prunesSegments := func(id uint32) bool {
		return followsDelivery(id) || t.Identifies(id) || slices.Contains(t.Key.ColumnIDs(), id) ||
			slices.ContainsFunc(t.PartitionBy, func(p schema.Transform) bool { return p.Column == id })
	}
	return !testsColumn(n, cond, prunesSegments) && !slices.ContainsFunc(n.Columns[:n.Output], t.Identifies) &&
		(b.opts.Nodes <= 1 || b.snap.Totals(t.ID).Rows <= maxUndistributedRows)
}

// namesValues reports whether a condition holds only for some listed values of a column.
func namesValues(cond expr.Expr, column int) bool {
	isColumn := func(e expr.Expr) bool {
		c, ok := e.(*expr.Column)
		return ok && c.Index == column
	}
	names := func(e expr.Expr) bool { return namesValues(e, column) }
	switch e := cond.(type) {
	case *expr.In:
		return !e.Negate && isColumn(e.Operand)
	case *expr.Call:
		return e.Name == "=" && slices.ContainsFunc(e.Operands, isColumn) && len(expr.Columns(e)) == 1
	case *expr.Logic:
		return e.Op == expr.And && slices.ContainsFunc(e.Operands, names) ||
			e.Op == expr.Or && !slices.ContainsFunc(e.Operands, func(operand expr.Expr) bool { return !names(operand) })
	}
	return false
}

// seeksInIndex reports whether a scan reads some tests, and most of their rows from an index.
func seeksInIndex(s *fragment.Scan) bool {
	var indexed, other int64
	for i := range s.Segments {
		if seg := &s.Segments[i]; seg.IsIndex {
			indexed += seg.Rows
		} else {
			other += seg.Rows
		}
	}
	order := s.Table.SortBy
	return indexed > other && len(order) > 0 && namesValues(s.Filter, slices.Index(s.Columns, order[0]))
}

// indexFiles returns the files that the builder's scan reads, before pruning.
func (b *builder) indexFiles() []IndexFile {
	if b.index == nil {
		return nil
	}
	return b.index.Files
}

// OtherSegments is catalog.Snapshot.SegmentsWhere for the rows that the index lacks. In the segments that it yields,
// the parts that the index holds are not live.
func (x *CoveringIndex) OtherSegments(
	snap *catalog.Snapshot, table uint32, keep func(*catalog.GroupStats) bool,
) iter.Seq[*schema.Segment] {
	keepOthers := func(g *catalog.GroupStats) bool {
		return (g.Segments == 0 || g.Mixed || !x.Holds(g.Owner())) && keep(g)
	}
	segments := snap.SegmentsWhere(table, keepOthers)
	if x.listsOthers() {
		segments = snap.SegmentsOfDeliveries(table, maps.Keys(x.Others), keepOthers)
	}
	return func(yield func(*schema.Segment) bool) {
		for seg := range segments {
			if rest := WithOnly(seg, func(id schema.ID) bool { return !x.Holds(id) }); rest != nil && !yield(rest) {
				return
			}
		}
	}
}

func (x *CoveringIndex) listsOthers() bool { return len(x.Others) <= maxListedOthers }

// WithOnly returns a segment in which only the wanted ones of its live deliveries are live, or nil if it has none.
func WithOnly(seg *schema.Segment, wanted func(delivery schema.ID) bool) *schema.Segment {
	narrowed, hasRows := seg, false
	for i := range seg.Parts {
		if p := &seg.Parts[i]; !p.Live || wanted(p.Delivery) {
			hasRows = hasRows || p.Live
			continue
		}
		if narrowed == seg {
			narrowed = new(*seg)
			narrowed.Parts = slices.Clone(seg.Parts)
		}
		narrowed.Parts[i].Live = false
	}
	if !hasRows {
		return nil
	}
	return narrowed
}

// bytesOf returns an upper bound on what a scan reads of some columns.
func (f IndexFile) bytesOf(columns []uint32) (total int64) {
	labels := f.Bytes // _delivery, _source and _period
	for _, bytes := range f.ColumnBytes {
		labels -= bytes
	}
	for _, id := range columns {
		total += f.ColumnBytes[id]
	}
	if f.HasRetiredRows() || slices.ContainsFunc(columns, followsDelivery) {
		total += labels
	}
	return total
}

// indexBytes sums bytesOf over the files that a scan reads.
func (b *builder) indexBytes(columns []uint32, reads func(*schema.Segment) bool) (total int64) {
	for _, f := range b.indexFiles() {
		if reads(f.Segment) {
			total += f.bytesOf(columns)
		}
	}
	return total
}
