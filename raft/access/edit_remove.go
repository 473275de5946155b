package access

import (
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// Revoke and Grant do what a person means: they reach narrower grants too, and on a built-in role each may leave an
// entry that undoes the other. Whoever keeps the entries in step with a list needs to remove exactly one.

// RemoveGrant deletes the grant that differs from p at most in which columns or sources it lists, if there is one.
func (e *Edit) RemoveGrant(p Privilege, from string) error {
	h, err := e.holdings(from)
	if err != nil {
		return err
	}
	e.revokeDormant(h, p)
	if v, ok := e.snap.View(p.Table); ok { // it may have lost its owner's rights since, and may get them again
		h.Grants = slices.DeleteFunc(h.Grants, func(g Grant) bool { return g.Right == p.Right && g.Table.ID == v.ID })
		return nil
	}

	columns := make([]Ref, len(p.Columns)) // some may have been dropped
	p.Columns = nil
	g, err := e.resolve(p)
	if err != nil {
		return err
	}

	g.Columns = columns
	g.Stated = IsNominal(from, g)
	if role, ok := e.policy.Role(from); ok && isFixedIn(from)(g) {
		return errBuiltin(role)
	}
	h.Grants = slices.DeleteFunc(h.Grants, g.hasShapeOf)
	return nil
}

// RemoveRevocation deletes an entry of Holdings.Revoked, if there is one, even if its table no longer exists.
func (e *Edit) RemoveRevocation(p Privilege, from string) error {
	h, err := e.holdings(from)
	if err != nil {
		return err
	}
	g, err := e.resolve(p)
	if errs.Is(err, errs.NotFound) {
		g.Table = Ref{Name: p.Table}
	} else if err != nil {
		return err
	}
	h.restore(g)
	return nil
}
