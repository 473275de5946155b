package access

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Privilege is a [Grant] by name, as a request states it.
type Privilege struct {
	Right      Right
	Table      string // "" or "*" for all tables of assay, "study.*" for those of another database
	Columns    []string
	Sources    []string
	OwnSources bool
}

// holdings returns the holdings of a user or role for modification.
func (e *Edit) holdings(name string) (*Holdings, error) {
	if err := e.actor.Can(Administer); err != nil {
		return nil, err
	}
	return e.holdingsOf(name)
}

// holdingsOf is holdings without the check of the actor.
func (e *Edit) holdingsOf(name string) (*Holdings, error) {
	if old, ok := e.policy.User(name); ok {
		u := *old
		u.Holdings = old.clone()
		e.policy.users.set(name, &u)
		return &u.Holdings, nil
	}
	if old, ok := e.policy.Role(name); ok {
		role := *old
		role.Holdings = old.clone()
		e.policy.roles.set(name, &role)
		return &role.Holdings, nil
	}
	return nil, errUnknownGrantee(name)
}

// grantee is holdings for a change of roles.
func (e *Edit) grantee(name string) (*Holdings, error) {
	h, err := e.holdings(name)
	if role, ok := e.policy.Role(name); err == nil && ok && role.Builtin {
		return nil, errBuiltin(role)
	}
	return h, err
}

// GrantRole gives a role to a user or to another role.
func (e *Edit) GrantRole(name, to string) error { return e.GrantRoleUntil(name, to, time.Time{}) }

// GrantRoleUntil is GrantRole with an end, or without one if until is zero. It replaces an earlier end.
func (e *Edit) GrantRoleUntil(name, to string, until time.Time) error {
	role, err := e.role(name)
	if err != nil {
		return err
	}
	if role.Study != nil {
		return errStudyRole(role)
	}
	if e.policy.inherits([]string{name}, to, time.Time{}) {
		return errs.New(errs.Conflict, "role-cycle", "role %q would hold itself through %q", to, name)
	}

	h, err := e.grantee(to)
	if err != nil {
		return err
	}
	h.Roles = union(h.Roles, []string{role.Name})
	if u, ok := e.policy.User(to); ok && u.External != "" {
		h.LocalRoles = union(h.LocalRoles, []string{role.Name})
	}
	delete(h.RolesUntil, role.Name)
	if !until.IsZero() {
		h.RolesUntil = withEntry(h.RolesUntil, role.Name, until)
	}
	return nil
}

// RevokeRole takes a role away.
func (e *Edit) RevokeRole(name, from string) error {
	role, err := e.role(name)
	if err != nil {
		return err
	}
	h, err := e.grantee(from)
	if err != nil {
		return err
	}

	if role.Study != nil {
		return errStudyRole(role)
	}
	if !slices.Contains(h.Roles, role.Name) {
		return errNotGranted("role "+role.Name, from)
	}
	h.Roles, h.LocalRoles = without(h.Roles, role.Name), without(h.LocalRoles, role.Name)
	delete(h.RolesUntil, role.Name)
	return nil
}

// Grant adds a privilege to what a user or role holds.
func (e *Edit) Grant(p Privilege, to string) error {
	h, err := e.holdings(to)
	if err != nil {
		return err
	}
	g, err := e.resolve(p)
	if err != nil {
		return err
	}

	g = g.statedTo(to)
	if err := e.completeSelect(&g, to); err != nil {
		return err
	}

	t := e.definition(g.Table.Name)
	if len(g.Columns) > 0 && t.HasSubject() {
		e.EnsureMaskKey() // the reader's copies carry pseudonyms
	}

	if role, ok := e.policy.Role(to); g.Right == History {
		h.restore(g)
	} else if ok && role.Builtin {
		if done, err := e.grantToBuiltin(role, h, g); done {
			return err
		}
	}

	if i := slices.IndexFunc(h.Grants, g.hasShapeOf); i >= 0 {
		old := &h.Grants[i]
		old.Columns = append(withoutColumns(old.Columns, g.Columns), g.Columns...)
		old.Sources = union(old.Sources, g.Sources)
		old.renewPlain(g, t)
		g = *old
	} else {
		h.Grants = append(h.Grants, g)
	}

	if g.Stated || len(g.Closed) > 0 {
		e.PutRecords(catalog.Record{Kind: catalog.GrantTermsKind, Name: "used", Body: "true"})
	}
	if g.Right == Select && t != nil && !g.OwnSources {
		e.grantMappingTo(to, t)
	}
	return nil
}

// Revoke takes a privilege away, with all narrower grants of its right. It cannot cut a part out of a wider grant, and
// fails rather than leave that in force unnoticed.
func (e *Edit) Revoke(p Privilege, from string) error {
	h, err := e.holdings(from)
	if err != nil {
		return err
	}

	dormant := e.revokeDormant(h, p)
	role, isRole := e.policy.Role(from)
	switch err = e.revokeFrom(h, p, from); {
	case !errs.Is(err, errs.NotFound):
	case dormant:
		return nil
	case e.isDormant(p.Table) && (!isRole || !role.Builtin): // so that REVOKE ALL goes on to the other rights
		return errNotGranted(strings.ToUpper(string(p.Right))+" ON "+p.Table, from)
	}
	return err
}

func (e *Edit) revokeFrom(h *Holdings, p Privilege, from string) error {
	g, err := e.resolve(p)
	if err != nil {
		return err
	}

	if g.Right == History {
		h.Grants = slices.DeleteFunc(h.Grants, g.includes)
		h.withdraw(g)
		return nil
	}

	var kept []Grant
	found, isFixed := false, isFixedIn(from)
	// Ending a share with the hospitals leaves them their own rows.
	endsShare := fold(from) == Hospital && g.Right == Select && g.Table.ID != 0 &&
		slices.ContainsFunc(h.Grants, func(old Grant) bool { return g.includes(old) && !old.OwnSources })
	if stated := g.statedTo(from); stated.Stated {
		g = stated
	}
	for _, old := range h.Grants {
		switch {
		case isFixed(old), old.Stated && g.Table.ID != 0, endsShare && old.OwnSources:
			kept = append(kept, old)
		case g.includes(old):
			found = true
		case old.includes(g) && e.alsoGives(old, g):
			return errs.New(errs.Conflict, "wider-grant", "%q holds %s, which cannot be revoked in part", from, old).
				WithHint("revoke that, then grant what should remain")
		case g.hasShapeOf(old):
			before := old.parts()
			old.Columns, old.Sources = withoutColumns(old.Columns, g.Columns), without(old.Sources, g.Sources...)
			found = found || old.OwnSources || old.parts() < before
			if old.parts() > 0 {
				kept = append(kept, old)
			}
		default:
			kept = append(kept, old)
		}
	}
	h.Grants = kept
	if role, ok := e.policy.Role(from); ok && role.Builtin {
		return e.narrowBuiltin(role, h, g, found)
	}
	if !found {
		return errNotGranted(g.String(), from)
	}
	return nil
}

// alsoGives reports whether a wider grant reaches the object of g. One on a whole database may not.
func (e *Edit) alsoGives(wider, g Grant) bool {
	return wider.Table.ID != 0 || g.Table.ID == 0 || !e.policy.needsName(e.definition(g.Table.Name), g)
}

// RevokeAll takes all grants and roles away.
func (e *Edit) RevokeAll(from string) error {
	h, err := e.grantee(from)
	if err != nil {
		return err
	}
	h.Grants, h.Roles = nil, nil
	h.RolesUntil, h.Definitions = nil, nil
	h.LocalRoles = nil
	return nil
}

func errNotGranted(what, grantee string) error {
	return errs.New(errs.NotFound, "unknown-grant", "%s was not granted to %q", what, grantee).
		WithHint("it may come from a role; see SHOW GRANTS FOR %s", quoteText(grantee))
}

func (g Grant) parts() int { return len(g.Columns) + len(g.Sources) }

// includes reports whether g has no limits of its own and allows all that other does.
func (g Grant) includes(other Grant) bool {
	return g.Right == other.Right && g.parts() == 0 && !g.OwnSources && g.Database == other.Database &&
		(g.Table.ID == 0 || g.Table == other.Table)
}

// hasShapeOf reports whether two grants differ at most in which columns or sources they list.
func (g Grant) hasShapeOf(other Grant) bool {
	return g.Right == other.Right && g.Table == other.Table && g.Database == other.Database &&
		g.OwnSources == other.OwnSources && (len(g.Columns) > 0) == (len(other.Columns) > 0) &&
		g.bySource() == other.bySource() && g.Stated == other.Stated
}

func withoutColumns(list, drop []Ref) []Ref {
	return slices.DeleteFunc(slices.Clone(list), func(c Ref) bool {
		return slices.ContainsFunc(drop, func(d Ref) bool { return d.ID == c.ID })
	})
}

func (e *Edit) resolve(p Privilege) (g Grant, err error) {
	if p.Right, err = ParseRight(string(p.Right)); err != nil {
		return g, err
	}
	if p.Table == "*" || fold(p.Table) == schema.DefaultDatabase+".*" {
		p.Table = ""
	}
	g = Grant{Right: p.Right, Sources: union(p.Sources), OwnSources: p.OwnSources}
	if err := p.validate(); err != nil || p.Table == "" {
		return g, err
	}

	if database, all := strings.CutSuffix(p.Table, ".*"); all && e.definition(p.Table) == nil {
		if !e.snap.HasDatabase(database) {
			return g, catalog.ErrUnknownDatabase(database)
		}
		g.Database = fold(database)
		return g, nil
	}

	t, err := e.grantable(p)
	if err != nil {
		return g, err
	}
	g.Table, g.Database = Ref{t.ID, t.Name}, t.Database
	for _, name := range p.Columns {
		c, err := columnRef(t, name)
		if err != nil {
			return g, err
		}
		if !slices.Contains(g.Columns, c) {
			g.Columns = append(g.Columns, c)
		}
	}
	return g, nil
}

func (p Privilege) validate() error {
	bad := func(why string) *errs.Error { return errs.New(errs.Meaning, "bad-grant", "%s", why) }
	bySource := p.OwnSources || len(p.Sources) > 0
	switch {
	case p.Right == Administer:
		return bad("ADMINISTER comes only with the role administrator").WithHint("GRANT administrator TO name")
	case p.Table != "" && p.Right != History && !slices.Contains(TableRights(), p.Right):
		return bad(p.Right.keyword() + " is a right on the cluster, not on a table")
	case len(p.Columns) > 0 && (p.Right != Select || p.Table == "" || strings.HasSuffix(p.Table, ".*")):
		return bad("only SELECT on one table can be limited to columns")
	case bySource && !p.Right.isPerSource():
		return bad("only SELECT, LOAD and APPROVE can be limited to sources")
	case bySource && len(p.Columns) > 0:
		return bad("a grant cannot be limited to both columns and sources").WithHint("use a row policy on _source")
	case p.OwnSources && len(p.Sources) > 0:
		return bad("a grant is either for listed sources or for the user's own")
	}
	return nil
}

// definition returns the table or view with a name, or nil.
func (e *Edit) definition(name string) *schema.Table {
	t, _ := e.snap.Table(name)
	v, _ := e.snap.View(name)
	return cmp.Or(t, v)
}

// grantable finds the object of a privilege: a table, or a view that is read with its owner's rights.
func (e *Edit) grantable(p Privilege) (*schema.Table, error) {
	v, ok := e.snap.View(p.Table)
	switch {
	case !ok:
		return e.table(p.Table)
	case !v.Definer:
		return nil, errs.New(errs.Meaning, "not-a-table",
			"%q is a view, which is read with the reader's rights", v.Name).
			WithHint("name the tables that it reads, or create it with SQL SECURITY DEFINER")
	case p.OwnSources || len(p.Columns)+len(p.Sources) > 0:
		return nil, errs.New(errs.Meaning, "bad-grant", "a grant on a view cannot be limited to columns or sources").
			WithHint("create a narrower view")
	}
	return v, nil
}

func (e *Edit) table(name string) (*schema.Table, error) {
	if err := e.actor.Can(Administer); err != nil {
		return nil, err
	}
	if t, ok := e.snap.Table(name); ok {
		return t, nil
	}
	if _, ok := e.snap.View(name); ok {
		return nil, errs.New(errs.Meaning, "not-a-table", "%q is a view, which takes no policies or masks", name).
			WithHint("name the tables that it reads")
	}
	return nil, errs.New(errs.NotFound, "unknown-table", "there is no table %q", name)
}

func columnRef(t *schema.Table, name string) (Ref, error) {
	if c, ok := columnNamed(t, name); ok && !c.IsCarried() {
		return Ref{c.ID, c.Name}, nil
	}
	return Ref{}, errs.New(errs.Meaning, "unknown-column", "table %q has no column %q", t.Name, name)
}
