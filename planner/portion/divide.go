package portion

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/schema"
)

// Division is a plan each of whose rows comes from one row of one scan.
type Division struct {
	plan     *fragment.Plan
	scan     *fragment.Scan
	position map[schema.ID]int
}

// maxRepeatedBytes bounds the other inputs of joins, which every piece reads again.
const maxRepeatedBytes = 64 << 20

// Divide returns nil unless a plan can run segment by segment.
func Divide(plan *fragment.Plan) *Division {
	d := &Division{plan: plan, position: map[schema.ID]int{}}
	var repeated int64
	for n := plan.Stages[0].Root; d.scan == nil; {
		switch at := n.(type) {
		case *fragment.Scan:
			d.scan = at.Listed()
		case *fragment.Project, *fragment.Filter:
			n = at.Inputs()[0]
		case *fragment.Receive:
			if len(plan.Shared) > 0 {
				return nil
			}
			n = plan.Stages[at.Stage].Root
		case *fragment.HashJoin:
			if !d.isRepeatable(at.Build, &repeated) || repeated > maxRepeatedBytes {
				return nil
			}
			n = at.Probe
		default:
			return nil
		}
	}
	for i, seg := range d.scan.Segments {
		d.position[seg.ID] = i
	}
	return d
}

// isRepeatable reports whether a subplan has the same rows in every piece, and adds what it reads to bytes.
func (d *Division) isRepeatable(n fragment.Node, bytes *int64) bool {
	switch n := n.(type) {
	case *fragment.Scan:
		*bytes += n.Bytes
	case *fragment.Receive:
		return len(d.plan.Shared) == 0 && d.isRepeatable(d.plan.Stages[n.Stage].Root, bytes)
	case *fragment.Limit, *fragment.Sort, *fragment.Window: // ties
		return false
	}
	return !slices.ContainsFunc(n.Inputs(), func(in fragment.Node) bool { return !d.isRepeatable(in, bytes) })
}

// Segments returns those of the scan.
func (d *Division) Segments() []schema.Segment { return d.scan.Segments }

// Only returns the plan for some of the segments.
func (d *Division) Only(ids []schema.ID) *fragment.Plan {
	scan := *d.scan
	scan.Segments, scan.Ordinal = nil, nil
	for i, id := range ids {
		ordinal := int32(i) // a load would shift the true one, and with it the encoding
		if slices.Contains(scan.Columns, schema.RowPositionID) && d.scan.Ordinal != nil {
			ordinal = d.scan.Ordinal[d.position[id]]
		}
		scan.Segments = append(scan.Segments, d.scan.Segments[d.position[id]])
		scan.Ordinal = append(scan.Ordinal, ordinal)
	}

	plan := *d.plan
	plan.Stages = slices.Clone(plan.Stages)
	plan.Replan = nil // another plan would read the whole table
	var replace func(fragment.Node) fragment.Node
	replace = func(n fragment.Node) fragment.Node {
		switch n := n.(type) {
		case *fragment.Project:
			return &fragment.Project{Input: replace(n.Input), Exprs: n.Exprs, Names: n.Names}
		case *fragment.Filter:
			return &fragment.Filter{Input: replace(n.Input), Cond: n.Cond}
		case *fragment.HashJoin:
			join := *n
			join.Probe = replace(n.Probe)
			return &join
		case *fragment.Receive:
			plan.Stages[n.Stage].Root = replace(plan.Stages[n.Stage].Root)
			return n
		}
		return &scan
	}
	plan.Stages[0].Root = replace(plan.Stages[0].Root)
	return &plan
}
