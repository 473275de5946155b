package physical

import (
	"bytes"
	"iter"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// candidate is a segment that survived pruning. allMatch is set if every row passes the filter.
type candidate struct {
	*schema.Segment
	allMatch bool
}

// scanPredicate puts the policy's row filter before the query's own.
func scanPredicate(n *logical.Scan) expr.Expr {
	switch {
	case n.RowFilter == nil:
		return n.Filter
	case n.Filter == nil:
		return n.RowFilter
	}
	ops := append(slices.Clone(expr.Conjuncts(n.RowFilter)), expr.Conjuncts(n.Filter)...)
	return &expr.Logic{Op: expr.And, Operands: ops}
}

// pruneSegments returns the candidates in ID order and the table's total segment count.
func (b *builder) pruneSegments(n *logical.Scan) (found []candidate, total int64) {
	for s := range b.candidates(n) {
		found = append(found, s)
	}
	slices.SortFunc(found, func(x, y candidate) int { return bytes.Compare(x.ID[:], y.ID[:]) })
	return found, b.snap.Totals(n.Table.ID).Segments
}

// candidates yields the segments that may match, in catalog order. It only reads the builder, so it can be called after
// planning.
func (b *builder) candidates(n *logical.Scan) iter.Seq[candidate] { return b.candidatesIn(n, anyGroup) }

func anyGroup(*catalog.GroupStats) bool { return true }

// candidatesIn is candidates for the partitions and groups that wanted accepts, and for the files of an index.
func (b *builder) candidatesIn(n *logical.Scan, wanted func(*catalog.GroupStats) bool) iter.Seq[candidate] {
	return func(yield func(candidate) bool) {
		cond := scanPredicate(n)
		mayMatch, prune := b.coarseFilter(n, cond), b.pruner(n, cond)
		offer := func(seg *schema.Segment) (more bool) {
			if seg.LiveRows() == 0 {
				return true
			}
			verdict := prune(seg)
			return verdict == expr.None || yield(candidate{seg, verdict == expr.All})
		}
		for _, f := range b.indexFiles() {
			if !offer(f.Segment) {
				return
			}
		}
		b.segmentsWhere(n, func(g *catalog.GroupStats) bool { return wanted(g) && mayMatch(g) })(offer)
	}
}

// pruner returns a function that tests a segment, or a summary of several, against cond. It allocates nothing for each,
// and is not safe for concurrent use.
func (b *builder) pruner(n *logical.Scan, cond expr.Expr) func(*schema.Segment) expr.Verdict {
	var current *schema.Segment
	bound := func(col int) (schema.Bound, bool) { return segmentBound(n, current, col) }
	return func(seg *schema.Segment) expr.Verdict {
		switch {
		case cond == nil:
			return expr.All
		case b.opts.NoPrune:
			return expr.Some
		}
		current = seg
		return expr.Prune(cond, b.zone, bound, seg.Rows)
	}
}

// coarseFilter prunes packed groups of segments before they are decoded.
func (b *builder) coarseFilter(n *logical.Scan, cond expr.Expr) func(*catalog.GroupStats) bool {
	delivery, prune := onlyDelivery(n, cond), b.pruner(n, cond)
	var summary schema.Segment
	return func(c *catalog.GroupStats) bool {
		if !delivery.IsZero() && !b.opts.NoPrune && c.Segments > 0 && !c.Mixed && c.Owner() != delivery {
			return false
		}
		summary.Partition, summary.Bounds, summary.Rows = c.Partition, c.Bounds, max(c.Rows, 1)
		return prune(&summary) != expr.None
	}
}

// testsColumn reports whether cond reads one of some columns. It ignores the test of opt-outs, which reads each row's
// source, but which pruning never decides.
func testsColumn(n *logical.Scan, cond expr.Expr, wanted func(id uint32) bool) bool {
	isWanted := func(column int) bool { return wanted(n.Columns[column]) }
	return cond != nil && slices.ContainsFunc(expr.Columns(withListed(cond, false)), isWanted)
}

// residualScan builds a scan without the conjuncts that all candidate rows pass, and without the columns that only
// those conjuncts read.
func (b *builder) residualScan(n *logical.Scan, found []candidate) *fragment.Scan {
	out := &fragment.Scan{Table: n.Table, Columns: slices.Clone(n.Columns[:n.Output]), Output: n.Output}
	cond := scanPredicate(n)
	if cond == nil {
		return out
	}

	var residual []expr.Expr
	for _, c := range expr.Conjuncts(cond) {
		if b.opts.NoPrune || !b.allRowsPass(n, c, found) {
			residual = append(residual, c)
		}
	}

	switch len(residual) {
	case 0:
		return out
	case 1:
		out.Filter = residual[0]
	default:
		out.Filter = &expr.Logic{Op: expr.And, Operands: residual}
	}

	out.Filter = expr.Remap(out.Filter, func(i int) int {
		at := slices.Index(out.Columns, n.Columns[i])
		if at < 0 {
			at = len(out.Columns)
			out.Columns = append(out.Columns, n.Columns[i])
		}
		return at
	})
	return out
}

func (b *builder) allRowsPass(n *logical.Scan, cond expr.Expr, found []candidate) bool {
	prune := b.pruner(n, cond)
	for _, s := range found {
		if !s.allMatch && prune(s.Segment) != expr.All {
			return false
		}
	}
	return true
}

// recordPolicy records a table's row filter in the plan.
func (b *builder) recordPolicy(n *logical.Scan) {
	if n.RowFilter != nil {
		b.plan.rowFiltered[n.Table.ID] = true
	}
}

// Deliveries yields the live deliveries in the segments that a scan may read, some more than once.
func Deliveries(n *logical.Scan, snap Snapshot, zone *time.Location) iter.Seq[schema.ID] {
	return func(yield func(schema.ID) bool) {
		for s := range (&builder{snap: snap, zone: zone}).candidates(n) {
			for _, p := range s.Parts {
				if p.Live && !yield(p.Delivery) {
					return
				}
			}
		}
	}
}

// onlyDelivery returns the delivery to which a conjunct confines a scan, or zero. Each piece of an UPDATE has one.
func onlyDelivery(n *logical.Scan, cond expr.Expr) (id schema.ID) {
	switch x := cond.(type) {
	case *expr.Logic:
		for i := 0; x.Op == expr.And && i < len(x.Operands) && id.IsZero(); i++ {
			id = onlyDelivery(n, x.Operands[i])
		}
	case *expr.Call:
		if x.Name != "=" {
			break
		}
		column, isColumn := x.Operands[0].(*expr.Column)
		text, isLiteral := x.Operands[1].(*expr.Literal)
		if isColumn && isLiteral && n.Columns[column.Index] == schema.VirtualDeliveryID {
			id, _ = schema.ParseID(text.Value.S)
		}
	}
	return id
}
