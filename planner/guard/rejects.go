package guard

import (
	"github.com/assaydb/assay/raft/catalog"
)

// RejectFilter returns a test for the deliveries of a table whose rejected lines the principal may read.
func (r *Resolver) RejectFilter(table uint32) func(*catalog.Delivery) bool {
	t, ok := r.today.LastDefinition(table)
	if !ok {
		return func(*catalog.Delivery) bool { return false }
	}

	present, past := r.rights.RawLineFilter(t), r.rights.InHistory(t).RawLineFilter(t)
	return func(d *catalog.Delivery) bool {
		return past(d.Source) || !r.past && d.Removed == 0 && present(d.Source)
	}
}
