package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// dropRepeatedRows groups the build side of a semi or anti join if it has few distinct rows. "Which hospitals have no
// results?" then reads one value per row group, and no node sends or holds more than the list of hospitals.
//
// On one node, a much smaller probe side is better off building and filtering the scan by its keys.
func (b *builder) dropRepeatedRows(build *joinedPlan, probeRows float64) {
	fields := build.node.Fields()
	keys := ordinalRange(0, len(fields))
	groups := b.distinctGroups(build.node, keys)
	equalButDifferent := func(f batch.Field) bool { return f.Type.Kind == schema.Double || f.Type.Kind == schema.JSON }
	if b.opts.NoEager || len(keys) == 0 || groups == 0 || groups*rowsPerTotal > build.rows ||
		groups > 2*probeRows && b.opts.Nodes < 2 || slices.ContainsFunc(fields, equalButDifferent) {
		return
	}

	wayDistinctBuild.Hit()
	agg := &fragment.Aggregate{Mode: fragment.Complete, Input: build.node, Keys: keys}
	b.allowPreAggregation(agg)
	build.subplan, build.rows = b.groupRows(agg, build.distributed, int64(groups)), groups
}
