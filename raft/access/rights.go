package access

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Rights is what one principal may do under one policy. It is immutable. The methods whose names start with Can return
// nil, or an error of kind Denied that gives the reason.
type Rights struct {
	policy    *Policy
	principal Principal
	user      *User // nil unless the principal is an enabled user
	at        time.Time
	roles     []*Role     // all that it holds, active or not
	chains    []chain     // through the active roles
	grants    []HeldGrant // of the user and the active roles
	active    bool

	study  *Role   // that Principal.Study names
	lapsed []*Role // whose membership has ended; they still restrict
	upkeep bool    // see ForUpkeep
}

// HeldGrant is a grant and the user or role to which it was made.
type HeldGrant struct {
	*Grant
	Grantee string

	revoked   []Grant // from the grantee
	ownedOnly bool    // of the tables that it is on, it reaches only those that the user owns
	derived   bool    // it is not stored, but follows from the right to create tables
}

// For returns the rights of a principal.
func (p *Policy) For(principal Principal) *Rights {
	if principal.Study.IsStudy() {
		return p.forStudy(principal)
	}

	r := &Rights{policy: p, principal: principal, at: p.now()}
	if principal.unrestricted || principal.open && !p.HasUsers() {
		r.activate(Administrator)
	} else if role := p.StudyOf(principal.study); role != nil && !hasEnded(role.Study.End, r.at) && p.damage == nil {
		r.user = &User{Name: role.Name}
		r.activate(role.Name)
	} else if u, ok := p.UserByID(principal.UserID); ok && u.EnabledAt(r.at) && p.damage == nil {
		r.user = u
		r.activate(append(r.givenRoles(), r.unchosenStudies()...)...)
		if len(p.ends) > 0 {
			r.lapsed = without(p.expand(nil, slices.Concat(u.Roles, principal.Roles), time.Time{}), r.roles...)
		}
	}
	return r
}

// givenRoles lists the roles that were granted to the user or that its provider reports. Neither can give a study's.
func (r *Rights) givenRoles() []string {
	isOfStudy := func(role string) bool { return r.policy.StudyOf(role) != nil }
	return slices.DeleteFunc(slices.Concat(r.user.RolesAt(r.at), r.principal.Roles), isOfStudy)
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

	return p.forRole(role.Name, time.Now()), nil
}

// WithOwnSource returns the rights of a role for a member who has this source.
func (r *Rights) WithOwnSource(source string) *Rights {
	member, u := *r, *r.user
	u.Attributes = map[string][]string{SourceAttribute: {source}}
	member.user = &u
	return &member
}

func (p *Policy) forRole(name string, at time.Time) *Rights {
	r := &Rights{policy: p, principal: Principal{Name: name}, user: &User{Name: name}, at: at}
	r.activate(name)
	return r
}

func (r *Rights) activate(roles ...string) {
	r.active, r.roles = true, r.policy.expand(nil, roles, r.at)
	var start chain
	if r.user != nil {
		start = chain{{fold(r.user.Name), &r.user.Holdings}}
		r.addGrants(r.user.Name, &r.user.Holdings)
	}

	active := r.roles
	if chosen := r.principal.ActiveRoles; chosen != nil && r.user != nil {
		roles = slices.DeleteFunc(slices.Clone(roles), func(role string) bool { return !containsName(chosen, role) })
		active = r.policy.expand(nil, roles, r.at)
	}
	for _, role := range active {
		r.addGrants(role.Name, &role.Holdings)
	}
	r.chains = r.appendChains(nil, start, roles)
}

func (r *Rights) addGrants(grantee string, h *Holdings) {
	r.grants = slices.Grow(r.grants, len(h.Grants))
	for i := range h.Grants {
		g := &h.Grants[i]
		r.grants = append(r.grants,
			HeldGrant{Grant: g, Grantee: grantee, revoked: h.Revoked, ownedOnly: IsNominal(grantee, *g)})

		createsTables := g.Right == Manage && g.Table.ID == 0 && grantee != Steward && grantee != Administrator
		if createsTables && r.policy.StudyOf(g.Database) == nil {
			reads := &Grant{Right: Select, Database: g.Database}
			r.grants = append(r.grants, HeldGrant{Grant: reads, Grantee: grantee, ownedOnly: true, derived: true})
		}
	}
}

// ActiveRoles is Roles without those that SET ROLE has switched off.
func (r *Rights) ActiveRoles() []string {
	return slices.DeleteFunc(r.Roles(), func(role string) bool {
		return !slices.ContainsFunc(r.chains, func(c chain) bool { return c.isNamedIn(role) })
	})
}

// DirectRoles lists the active roles that the user does not hold through another one, in lower case.
func (r *Rights) DirectRoles() (names []string) {
	for _, c := range r.chains {
		if len(c) > 1 {
			names = append(names, c[1].name)
		}
	}
	return union(names)
}

// Revocations lists what was taken from the user and its roles; see Holdings.Revoked.
func (r *Rights) Revocations() (list []HeldGrant) {
	seen := map[*Holdings]bool{}
	for _, h := range slices.Concat(r.chains...) {
		for i := range h.Revoked {
			if !seen[h.Holdings] {
				list = append(list, HeldGrant{Grant: &h.Revoked[i], Grantee: h.name})
			}
		}
		seen[h.Holdings] = true
	}
	return list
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

// reaches reports whether a grant holds for t, or for all tables of assay if t is nil.
func (r *Rights) reaches(g HeldGrant, t *schema.Table) bool {
	switch {
	case t == nil:
		return g.appliesTo(t) && !g.derived
	case g.Grantee == Administrator && g.appliesTo(nil):
		return true
	case !g.appliesTo(t) || t.Reference && g.OwnSources && (g.Right == Load || g.Table.ID == 0):
		return false
	case g.Table.ID != 0:
		return true
	case t.ForStewards && g.Grantee == Steward && g.Right == Select:
	case (t.Private || g.ownedOnly) && !r.owns(t):
		return false
	case g.Right == Select && g.Grantee != Steward && r.policy.isClosed(t) && !r.mayKeep(g, t):
		return false
	}
	return !slices.ContainsFunc(g.revoked, Grant{Right: g.Right, Table: Ref{t.ID, t.Name}}.hasTargetOf)
}

// granted returns the reach of a right on t, or on all tables if t is nil, regardless of the scope.
func (r *Rights) granted(right Right, t *schema.Table) (total reach) {
	for _, g := range r.grants {
		if g.Right != right || !r.reaches(g, t) {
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

// Can checks a right on the cluster, or on all tables of the database assay.
func (r *Rights) Can(right Right) error { return r.CanOn(right, nil) }

// CanIn checks a right on all tables of a database, which is "" for assay.
func (r *Rights) CanIn(right Right, database string) error {
	return r.CanOn(right, allTablesOf(database))
}

// allTablesOf returns a stand-in that only the grants on a whole database reach.
func allTablesOf(database string) *schema.Table {
	if database == "" {
		return nil
	}
	return &schema.Table{Traits: schema.Traits{Database: fold(database)}}
}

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

// CanLoad checks a load. t is nil if the load would create a table in the database, which also needs Manage.
func (r *Rights) CanLoad(t *schema.Table, database, source string) error {
	if t != nil {
		return r.CanSource(Load, t, source)
	}
	return cmp.Or(r.CanSource(Load, allTablesOf(database), source), r.CanIn(Manage, database))
}

// WithCodeListAdvice extends the hint of a refusal to load or create a table, if the principal is a reader who loads
// nothing. Such a reader probably only wants to join a list of their own.
func (r *Rights) WithCodeListAdvice(refusal error) error {
	e := errs.As(refusal)
	loads := slices.ContainsFunc(r.grants, func(g HeldGrant) bool { return g.Right == Load })
	if e != nil && !loads && r.CanAny(Select) == nil {
		e.Hint += "; to join a list of your own, write it into the query, as in WITH codes (test) AS " +
			"(VALUES ('K'), ('NA')), or use a temporary table, which needs a MySQL connection"
	}
	return refusal
}

// CanAny checks that a right is held at all, if only on one table or for one source.
func (r *Rights) CanAny(right Right) error {
	if slices.Contains(TableRights(), right) && r.principal.Scope.hasRight(right) &&
		slices.ContainsFunc(r.grants, func(g HeldGrant) bool { return g.Right == right }) {
		return nil
	}
	if right == Load {
		return r.WithCodeListAdvice(r.Can(right))
	}
	return r.Can(right)
}

func (r *Rights) check(right Right, t *schema.Table, suffices func(reach) bool, detail string) error {
	if suffices(r.held(right, t)) {
		return nil
	}

	what := "the " + right.keyword() + " right"
	if t != nil && t.Name == "" {
		what += fmt.Sprintf(" on database %q", t.Database)
	} else if t != nil {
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
	if t != nil && t.Reference && right == Load {
		return e.WithHint("it is a reference table, which takes no hospital's files")
	}
	forOwn := func(g HeldGrant) bool { return g.Right == right && g.OwnSources && r.reaches(g, t) }
	if slices.ContainsFunc(r.grants, forOwn) {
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
		if g.Table.ID == 0 && len(scope.Tables) == 0 && !held.ownedOnly {
			all = append(all, g)
			continue
		}

		for _, t := range tables {
			if !r.reaches(held, t) || !scope.hasTable(t.Name) || !slices.Contains(TableRights(), g.Right) {
				continue
			}
			if current, ok := g.Current(t); ok {
				current.Table, current.Database = Ref{t.ID, t.Name}, t.Database
				all = append(all, current)
			}
		}
	}
	return all
}

// GrantsOn lists the grants that give the principal a right on a table.
func (r *Rights) GrantsOn(t *schema.Table) []HeldGrant {
	return slices.DeleteFunc(slices.Clone(r.grants), func(g HeldGrant) bool {
		return !slices.Contains(TableRights(), g.Right) || !r.reaches(g, t) || !r.Holds(g.Right, t)
	})
}

// UnlimitedGrant finds a grant that gives a user or role a right for all columns and sources of a table, or of all
// tables if t is nil.
func (p *Policy) UnlimitedGrant(name string, right Right, t *schema.Table) (HeldGrant, bool) {
	r := &Rights{policy: p, at: time.Now()}
	if u, ok := p.User(name); ok {
		r.user = u
		r.activate(u.RolesAt(r.at)...)
	} else {
		r.activate(name)
	}

	for _, g := range r.grants {
		if g.Right == right && !g.ownedOnly && r.reaches(g, t) && len(g.Columns) == 0 && !g.bySource() {
			return g, true
		}
	}
	return HeldGrant{}, false
}
