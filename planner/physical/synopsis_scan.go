package physical

import (
	"slices"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// ScanSynopsis is a Synopsis under the predicate of one scan. It is not safe for concurrent use.
type ScanSynopsis struct {
	*Synopsis
	scan  *logical.Scan
	cond  expr.Expr
	zone  *time.Location
	prune func(*schema.Segment) expr.Verdict
	// mayHoldIn tests cond against the bounds of stored columns, and against a source unless that is nil.
	mayHoldIn func(bounds *schema.Segment, source *string) bool

	tested   []uint32 // the columns that cond reads, apart from its test of opt-outs
	admitted []string // the periods that cond does not rule out, if it tests them
}

// testedColumns returns the IDs of the columns that can decide a scan's predicate. The test of opt-outs never does.
func testedColumns(n *logical.Scan) (ids []uint32) {
	if cond := scanPredicate(n); cond != nil {
		for _, ordinal := range expr.Columns(withListed(cond, false)) {
			ids = append(ids, n.Columns[ordinal])
		}
	}
	return ids
}

func (y *Synopsis) under(n *logical.Scan, zone *time.Location, tested []uint32) *ScanSynopsis {
	v := &ScanSynopsis{Synopsis: y, scan: n, cond: scanPredicate(n), zone: zone, tested: tested}
	v.prune = (&builder{zone: zone}).pruner(n, v.cond)
	v.mayHoldIn = v.newBoundsTest()
	if v.tests(schema.VirtualPeriodID) {
		v.admitted = slices.DeleteFunc(slices.Clone(y.periods), func(period string) bool {
			return excludesRange(v.cond, zone, n, schema.VirtualPeriodID, period, period)
		})
	}
	return v
}

func (v *ScanSynopsis) tests(column uint32) bool { return slices.Contains(v.tested, column) }

// Sources lists, in order, the sources of which the scan may return rows. It omits none. The list must not be modified.
func (v *ScanSynopsis) Sources() []string {
	var names []string // nil while none is ruled out, which is the usual case
	isWholeInBounds := v.mayMatchAllOf(&v.whole)
	for i := range v.blocks {
		first := i * sourcesPerBlock
		allInBounds := isWholeInBounds || v.mayMatchAllOf(&v.blocks[i])
		for k, s := range v.sources[first:min(first+sourcesPerBlock, len(v.sources))] {
			switch matches := v.mayMatch(s, allInBounds); {
			case matches && names != nil:
				names = append(names, s.name)
			case !matches && names == nil:
				names = append([]string{}, v.names[:first+k]...)
			}
		}
	}
	if names == nil {
		return slices.Clip(v.names)
	}
	return names
}

func (v *ScanSynopsis) mayMatchAllOf(block *sourceBlock) bool {
	return !v.tests(schema.VirtualSourceID) && !slices.ContainsFunc(block.disjoint, v.tests) &&
		v.mayHoldIn(&block.common, nil)
}

// mayMatch judges a source by its segments if the table has few sources, and otherwise by its bounds and periods.
func (v *ScanSynopsis) mayMatch(s *sourceSynopsis, isInBounds bool) bool {
	if len(v.all) <= maxSampledSources && s.segments != nil {
		return !v.eachPart(s, func(*schema.Part) bool { return false })
	}

	hasPeriod := func(period string) bool {
		_, found := slices.BinarySearch(s.periods, period)
		return found
	}
	if v.admitted != nil && !slices.ContainsFunc(v.admitted, hasPeriod) {
		return false
	}
	return isInBounds || v.mayHoldIn(&s.hull, &s.name)
}

// newBoundsTest returns mayHoldIn, which allocates nothing for each source.
func (v *ScanSynopsis) newBoundsTest() func(*schema.Segment, *string) bool {
	var bounds *schema.Segment
	var source *string
	bound := func(ordinal int) (schema.Bound, bool) {
		switch id := v.scan.Columns[ordinal]; {
		case id < schema.VirtualSourceID:
			return segmentBound(v.scan, bounds, ordinal)
		case id == schema.VirtualSourceID && source != nil:
			text := schema.TextValue(*source)
			return schema.Bound{Column: id, Min: text, Max: text, Exact: true}, true
		}
		return schema.Bound{}, false
	}
	return func(seg *schema.Segment, name *string) bool {
		bounds, source = seg, name
		return v.cond == nil || expr.Prune(v.cond, v.zone, bound, bounds.Rows) != expr.None
	}
}

// eachPart yields the parts of a sampled source that may match, the newest first. It reports false if it was stopped.
func (v *ScanSynopsis) eachPart(s *sourceSynopsis, yield func(*schema.Part) bool) (more bool) {
	for i := range slices.Backward(s.segments) {
		seg := &s.segments[i]
		if v.prune(seg) == expr.None {
			continue
		}
		for k := range slices.Backward(seg.Parts) {
			p := &seg.Parts[k]
			if (v.admitted == nil || slices.Contains(v.admitted, p.Period)) && !yield(p) {
				return false
			}
		}
	}
	return true
}

// Deliveries yields live deliveries that the scan may read, some more than once. It reports false if yield wants more,
// and only a walk over the catalog could find them.
func (v *ScanSynopsis) Deliveries(yield func(schema.ID) bool) (done bool) {
	for _, s := range v.sources[:min(len(v.sources), maxSampledSources)] {
		if !v.eachPart(s, func(p *schema.Part) bool { return yield(p.Delivery) }) {
			return true
		}
	}
	return !slices.ContainsFunc(v.sources, func(s *sourceSynopsis) bool {
		return s.segments == nil && v.mayMatch(s, false)
	})
}

// FollowsLoads reports whether the table has many sources, and the scan may read the latest period of most. Nearly
// every load then changes its rows, so a version that is finer than LastChange would not pay.
func (v *ScanSynopsis) FollowsLoads() bool {
	if len(v.sources) <= maxSampledSources {
		return false
	}
	current := 0
	for _, s := range v.sources[:maxSampledSources] {
		latest := s.periods[len(s.periods)-1]
		if !v.eachPart(s, func(p *schema.Part) bool { return p.Period != latest }) {
			current++
		}
	}
	return 2*current > maxSampledSources && 2*len(v.Sources()) > len(v.sources)
}
