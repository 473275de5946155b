package guard

import (
	"reflect"
	"slices"
)

// ReadsPast reports whether the principal has chosen an earlier version, for which its rights may differ.
func (r *Resolver) ReadsPast() bool { return r.past }

// Adopt takes over the decisions of an identical statement, whose result is reused under the same policy.
func (r *Resolver) Adopt(list Decisions) { *r.decisions = append(*r.decisions, list...) }

// Merge returns list with those of more that say something new. It modifies neither.
func (list Decisions) Merge(more Decisions) Decisions {
	list = slices.Clip(list)
	for _, d := range more {
		implies := func(known decision) bool {
			return known.table.ID == d.table.ID && known.table.Version == d.table.Version && known.past == d.past &&
				reflect.DeepEqual(known.principal, d.principal) && known.view.Covers(d.view)
		}
		if !slices.ContainsFunc(list, implies) {
			list = append(list, d)
		}
	}
	return list
}
