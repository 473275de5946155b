package access

import "slices"

// Two things are held without a GRANT: what the built-in roles come with, and History. Revoking one adds an entry to
// Holdings.Revoked, and granting it again removes the entry.

// hasTargetOf reports whether two grants are of one right on the same object. Tables are compared by name, so that a
// revocation also holds for a recreated table, and by ID, so that it holds under a table's earlier name.
func (g Grant) hasTargetOf(other Grant) bool {
	sameName := fold(g.Table.Name) == fold(other.Table.Name) && (g.Table.Name != "" || g.Database == other.Database)
	return g.Right == other.Right && (sameName || g.Table.ID != 0 && g.Table.ID == other.Table.ID)
}

// withdraw records a revocation.
func (h *Holdings) withdraw(g Grant) {
	h.restore(g)
	h.Revoked = append(h.Revoked, Grant{Right: g.Right, Table: g.Table, Database: g.Database})
}

// restore removes a revocation and reports whether there was one.
func (h *Holdings) restore(g Grant) bool {
	before := len(h.Revoked)
	h.Revoked = slices.DeleteFunc(h.Revoked, g.hasTargetOf)
	return len(h.Revoked) < before
}

// originalGrant finds the grant that a built-in role comes with for the right of g.
func originalGrant(role string, g Grant) (Grant, bool) {
	for _, original := range builtinGrants(role) {
		if original.Right == g.Right {
			return original, true
		}
	}
	return Grant{}, false
}

// grantToBuiltin handles what is special about a built-in role, and reports whether that was all there is to do.
func (e *Edit) grantToBuiltin(role *Role, h *Holdings, g Grant) (done bool, err error) {
	_, ok := originalGrant(role.Name, g)
	t := e.definition(g.Table.Name)
	switch {
	case !ok || g.Database != "" || t != nil && t.Private:
		return false, nil
	case hasNominalGrants(role.Name):
		if g.parts() == 0 {
			h.restore(g)
		}
		return false, nil
	case g.parts() > 0 && !slices.ContainsFunc(h.Revoked, g.hasTargetOf):
		return true, errBuiltin(role) // meant as a restriction, but it would not be one
	case g.parts() > 0 || g.OwnSources:
		return false, nil
	}
	return h.restore(g), nil
}

// narrowBuiltin revokes an original grant of a built-in role for one table. undone says that the same REVOKE has
// removed an added grant; for hospitals that is all it does, so that ending a share leaves them their own rows.
func (e *Edit) narrowBuiltin(role *Role, h *Holdings, g Grant, undone bool) error {
	original, ok := originalGrant(role.Name, g)
	narrowable := ok && role.Name != Administrator && g.Table.ID != 0 && g.parts() == 0 &&
		(original.OwnSources || !g.OwnSources)
	switch {
	case undone && (!narrowable || original.OwnSources):
	case narrowable:
		h.withdraw(g)
	case ok:
		return errBuiltin(role)
	default:
		return errNotGranted(g.String(), role.Name)
	}
	return nil
}
