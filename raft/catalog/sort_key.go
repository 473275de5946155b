package catalog

import (
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

// PredatesSortKey reports whether the catalog shows that a segment was written before its table got the present sort
// key: it lacks bounds that it would have been given. False proves nothing, since times always have bounds.
func PredatesSortKey(t *schema.Table, seg *schema.Segment) bool {
	return len(t.SortBy) > 0 && packed.LacksBound(t, seg, t.SortBy[0])
}
