package access

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// InHistory returns the rights that count for a table's replaced and reverted deliveries: those of the roles that hold
// History. Unlike TableAt, it also serves a sender who cannot read the table.
func (r *Rights) InHistory(t *schema.Table) *Rights {
	past := *r
	past.chains = slices.DeleteFunc(slices.Clone(r.chains), func(c chain) bool { return !c.readsHistory(t) })
	past.grants = slices.DeleteFunc(slices.Clone(r.grants), func(g HeldGrant) bool {
		return !slices.ContainsFunc(past.chains, func(c chain) bool { return c.isNamedIn(g.Grantee) })
	})
	return &past
}
