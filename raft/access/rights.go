package access

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Rights is what one principal may do under one policy. It is immutable. The methods whose names start with Can return
// nil, or an error of kind Denied that gives the reason.
type Rights struct {
	policy    *Policy
	principal Principal
	user      *User // nil unless the principal is an enabled user
	roles     []*Role
	grants    []HeldGrant
	active    bool
}

// HeldGrant is a grant and the user or role to which it was made.
type HeldGrant struct {
	*Grant
	Grantee string
}

// For returns the rights of a principal.
func (p *Policy) For(principal Principal) *Rights {
	r := &Rights{policy: p, principal: principal}
	if principal.unrestricted || principal.open && !p.HasUsers() {
		r.activate(Administrator)
	} else if u, ok := p.UserByID(principal.UserID); ok && !u.Disabled && p.damage == nil {
		r.user = u
		r.addGrants(u.Name, u.Grants)
		r.activate(slices.Concat(u.Roles, principal.Roles)...)
	}
	return r
}

// ForName returns the rights of a user, or of somebody who holds just the named role.
func (p *Policy) ForName(name string) (*Rights, error) {
	if u, ok := p.User(name); ok {
		return p.For(u.Principal()), nil
	}
	role, ok := p.Role(name)
	if !ok {
		return nil, errUnknownGrantee(name)
	}

	r := &Rights{policy: p, principal: Principal{Name: role.Name}, user: &User{Name: role.Name}}
	r.activate(name)
	return r, nil
}

func (r *Rights) activate(roles ...string) {
	r.active, r.roles = true, r.policy.expand(nil, roles)
	for _, role := range r.roles {
		r.addGrants(role.Name, role.Grants)
	}
}

func (r *Rights) addGrants(grantee string, grants []Grant) {
	r.grants = slices.Grow(r.grants, len(grants))
	for i := range grants {
		r.grants = append(r.grants, HeldGrant{&grants[i], grantee})
	}
}

// Active reports whether the principal is still valid. A dropped or disabled user is not.
func (r *Rights) Active() bool { return r.active }

// Principal returns the principal whose rights these are.
func (r *Rights) Principal() Principal { return r.principal }

// Policy returns the policy from which the rights follow.
func (r *Rights) Policy() *Policy { return r.policy }

// Version returns the version of the policy.
func (r *Rights) Version() uint64 { return r.policy.version }

// Roles lists the principal's roles by name, including inherited ones.
func (r *Rights) Roles() (names []string) {
	for _, role := range r.roles {
		names = append(names, role.Name)
	}
	return union(names)
}

// isNamedIn reports whether names contains the user or one of its roles.
func (r *Rights) isNamedIn(names []string) bool {
	return r.user != nil && slices.ContainsFunc(names, func(name string) bool {
		is := func(role *Role) bool { return fold(role.Name) == fold(name) }
		return fold(name) == fold(r.user.Name) || slices.ContainsFunc(r.roles, is)
	})
}

// reach is the sources for which a right is held.
type reach struct {
	all     bool
	sources []string
}

func (c reach) isAll() bool            { return c.all }
func (c reach) isAny() bool            { return c.all || len(c.sources) > 0 }
func (c reach) has(source string) bool { return c.all || slices.Contains(c.sources, source) }

func (r *Rights) reachOf(g *Grant) reach {
	if g.OwnSources {
		return reach{sources: r.user.Attributes[SourceAttribute]}
	}
	return reach{all: !g.bySource(), sources: g.Sources}
}

// granted returns the reach of a right on t, or on all tables if t is nil, regardless of the scope.
func (r *Rights) granted(right Right, t *schema.Table) (total reach) {
	for _, g := range r.grants {
		if g.Right != right || !g.appliesTo(t) {
			continue
		}
		c := r.reachOf(g.Grant)
		if c.all {
			return c
		}
		total.sources = union(total.sources, c.sources)
	}
	return total
}

// held is granted, narrowed by the scope.
func (r *Rights) held(right Right, t *schema.Table) reach {
	s := r.principal.Scope
	if !s.hasRight(right) || t == nil && len(s.Tables) > 0 || t != nil && !s.hasTable(t.Name) {
		return reach{}
	}
	return s.narrow(right, r.granted(right, t))
}

func (s Scope) narrow(right Right, c reach) reach {
	switch {
	case len(s.Sources) == 0:
		return c
	case !right.isPerSource():
		return reach{}
	}
	return reach{sources: slices.DeleteFunc(union(s.Sources), func(source string) bool { return !c.has(source) })}
}

func (r Right) isPerSource() bool { return r == Select || r == Load || r == Approve }

// Can checks a right on the cluster, or on all tables.
func (r *Rights) Can(right Right) error { return r.CanOn(right, nil) }

// CanOn checks a right on a table, for every source. Which rows and columns may be read is decided by [Rights.Table].
func (r *Rights) CanOn(right Right, t *schema.Table) error { return r.check(right, t, reach.isAll, "") }

// CanSource checks a right on the deliveries of one source.
func (r *Rights) CanSource(right Right, t *schema.Table, source string) error {
	detail := fmt.Sprintf(" for source %q", source)
	if source == "" {
		detail = " without a source"
	}
	return r.check(right, t, func(c reach) bool { return c.has(source) }, detail)
}

// CanLoad checks a load. t is nil if the load would create the table, which also needs Manage.
func (r *Rights) CanLoad(t *schema.Table, source string) error {
	if err := r.CanSource(Load, t, source); err != nil || t != nil {
		return err
	}
	return r.Can(Manage)
}

// CanAny checks that a right is held at all, if only on one table or for one source.
func (r *Rights) CanAny(right Right) error {
	if slices.Contains(TableRights(), right) && r.principal.Scope.hasRight(right) &&
		slices.ContainsFunc(r.grants, func(g HeldGrant) bool { return g.Right == right }) {
		return nil
	}
	return r.Can(right)
}

func (r *Rights) check(right Right, t *schema.Table, suffices func(reach) bool, detail string) error {
	if suffices(r.held(right, t)) {
		return nil
	}

	what := "the " + right.keyword() + " right"
	if t != nil {
		what += fmt.Sprintf(" on %s %q", t.Noun(), t.Name)
	}
	granted := r.granted(right, t)
	switch {
	case !r.active && r.policy.damage != nil:
		return denied("%s is withheld because this node cannot read all access rules", what).
			WithHint("ask the operator to upgrade this node")
	case !r.active:
		return denied("%s needs an enabled user", what).WithHint("sign in again")
	case suffices(granted):
		return denied("the token's scope excludes %s%s", what, detail).WithHint("use a token with a wider scope")
	}

	e := denied("user %q lacks %s%s", r.principal.Name, what, detail)
	if granted.isAny() {
		return e.WithHint("it is granted only for source %s", join(granted.sources, quoteText))
	}
	if slices.ContainsFunc(r.grants, func(g HeldGrant) bool { return g.Right == right && g.OwnSources }) {
		return e.WithHint("ask an administrator to set the user's attribute %q", SourceAttribute)
	}
	return e.WithHint("SHOW GRANTS lists your rights; an administrator can grant more")
}

func denied(format string, args ...any) *errs.Error {
	e := errs.New(errs.Denied, "access-denied", format, args...)
	e.MySQL = 1142
	return e
}

// Holds reports whether a right on a table is held for at least one source.
func (r *Rights) Holds(right Right, t *schema.Table) bool { return r.held(right, t).isAny() }

// SeesTable reports whether the principal has any right on a table. Otherwise the table must appear not to exist.
func (r *Rights) SeesTable(t *schema.Table) bool {
	return slices.ContainsFunc(TableRights(), func(right Right) bool { return r.Holds(right, t) })
}

// SeesDelivery reports whether the principal may see the deliveries of a source, with their receipts and rejects.
func (r *Rights) SeesDelivery(t *schema.Table, source string) bool {
	return r.DeliveryFilter(t)(source)
}

// DeliveryFilter is SeesDelivery for many deliveries. Receipts and rejects count rows and quote raw values, so they are
// for those who load or approve the source, and for those who may read all of its rows and columns anyway.
func (r *Rights) DeliveryFilter(t *schema.Table) func(source string) bool {
	load, approve, read := r.held(Load, t), r.held(Approve, t), reach{}
	if v := r.Table(t); v.Readable && !v.Filtered && len(v.Hidden)+len(v.Masks) == 0 {
		read = reach{all: len(v.Sources) == 0, sources: v.Sources}
	}
	return func(source string) bool { return load.has(source) || approve.has(source) || read.has(source) }
}

// Grants lists what the principal holds on the cluster and on the given tables, narrowed by the scope and with today's
// column names.
func (r *Rights) Grants(tables []*schema.Table) (all []Grant) {
	scope := r.principal.Scope
	for _, held := range r.grants {
		g, c := *held.Grant, scope.narrow(held.Right, r.reachOf(held.Grant))
		if !scope.hasRight(g.Right) || len(scope.Sources) > 0 && !c.isAny() {
			continue
		}
		g.Sources, g.OwnSources = c.sources, !c.isAny()
		if g.Table.ID == 0 && len(scope.Tables) == 0 {
			all = append(all, g)
			continue
		}

		for _, t := range tables {
			if !g.appliesTo(t) || !scope.hasTable(t.Name) || !slices.Contains(TableRights(), g.Right) {
				continue
			}
			if current, ok := g.Current(t); ok {
				current.Table = Ref{t.ID, t.Name}
				all = append(all, current)
			}
		}
	}
	return all
}

// GrantsOn lists the grants that give the principal a right on a table.
func (r *Rights) GrantsOn(t *schema.Table) []HeldGrant {
	return slices.DeleteFunc(slices.Clone(r.grants), func(g HeldGrant) bool {
		return !slices.Contains(TableRights(), g.Right) || !g.appliesTo(t) || !r.Holds(g.Right, t)
	})
}

// UnlimitedGrant finds a grant that gives a user or role a right for all columns and sources of a table, or of all
// tables if t is nil.
func (p *Policy) UnlimitedGrant(name string, right Right, t *schema.Table) (HeldGrant, bool) {
	r := &Rights{policy: p}
	if u, ok := p.User(name); ok {
		r.addGrants(u.Name, u.Grants)
		r.activate(u.Roles...)
	} else {
		r.activate(name)
	}

	for _, g := range r.grants {
		if g.Right == right && g.appliesTo(t) && len(g.Columns) == 0 && !g.bySource() {
			return g, true
		}
	}
	return HeldGrant{}, false
}
