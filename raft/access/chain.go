package access

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// holder is a user or role, by its name in lower case.
type holder struct {
	name string
	*Holdings
}

// chain is a user, one of its roles, one role of that role, and so on. Grants, permissive policies and exceptions
// combine only within a chain, so two roles side by side never show what neither shows alone.
type chain []holder

// maxChains bounds the work for roles that are nested in many ways. Leaving out a chain can only show less.
const maxChains = 4096

// appendChains appends the chains that continue from a prefix through the named roles.
func (r *Rights) appendChains(all []chain, prefix chain, names []string) []chain {
	before := len(all)
	for _, name := range names {
		if role, ok := r.policy.Role(name); ok && len(all) < maxChains {
			next := append(slices.Clip(prefix), holder{fold(name), &role.Holdings})
			all = r.appendChains(all, next, role.RolesAt(r.at))
		}
	}
	if len(all) == before {
		all = append(all, prefix)
	}
	return all
}

func (c chain) isNamedIn(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return slices.ContainsFunc(c, func(h holder) bool { return h.name == fold(name) })
	})
}

// grantsIn lists the grants of a right on a table that the members of a chain hold.
func (r *Rights) grantsIn(c chain, right Right, t *schema.Table) (list []HeldGrant) {
	for _, g := range r.grants {
		if g.Right == right && c.isNamedIn(g.Grantee) && r.reaches(g, t) {
			list = append(list, g)
		}
	}
	return list
}

// readsHistory reports whether a chain may read earlier versions of a table. The member nearest to the user that says
// anything decides, and of what it says, the most specific.
func (c chain) readsHistory(t *schema.Table) bool {
	for _, h := range c {
		for _, on := range []Grant{{Table: Ref{t.ID, t.Name}, Database: t.Database}, {Database: t.Database}, {}} {
			on.Right = History
			switch {
			case slices.ContainsFunc(h.Revoked, on.hasTargetOf):
				return false
			case slices.ContainsFunc(h.Grants, on.hasShapeOf):
				return true
			}
		}
	}
	return true
}
