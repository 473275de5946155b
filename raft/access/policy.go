package access

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Policy is one version of the access rules. Neither it nor anything that it returns may be modified.
type Policy struct {
	clock time.Time // zero for the present; see At

	epoch, version uint64
	damage         error // a record is damaged or unknown, so no user has any right

	users       collection[User]
	roles       collection[Role]
	rowPolicies collection[RowPolicy]
	masks       collection[Mask]
	networks    collection[NetworkLimit]
	secrets     collection[string]
	studyNotes  studyNotes
	traces      *traces

	// Indexes. An Edit does not maintain them.
	usersByID       map[string]*User
	policiesByTable map[string][]*RowPolicy
	masksByTable    map[string][]*Mask
	policiesByID    map[uint32][]*RowPolicy
	masksByID       map[uint32][]*Mask
	networkLimits   []NetworkLimit
	studies         []*Role
	ends            []time.Time // of users and memberships, in order
}

func loadPolicy(snap *catalog.Snapshot, earlier *Policy) *Policy {
	records := snap.Records(recordKind)
	p := &Policy{epoch: snap.Epoch(), version: records.Version(), traces: new(traces)}
	err := errors.Join(
		p.users.load(records, "user/", &earlier.users),
		p.roles.load(records, "role/", &earlier.roles),
		p.rowPolicies.load(records, "rows/", &earlier.rowPolicies),
		p.masks.load(records, "mask/", &earlier.masks),
		p.networks.load(records, "network/", &earlier.networks),
		p.secrets.load(records, "secret/", &earlier.secrets),
		p.studyNotes.load(snap),
	)
	if err = cmp.Or(err, p.checkKinds(records)); err != nil {
		p.damage = errs.New(errs.Corrupt, "corrupt-policy", "the access policy cannot be read: %w", err).
			WithHint("if a newer version wrote that record, upgrade this node")
	}

	for _, name := range builtinRoleNames() {
		grants := builtinGrants(name)
		role := &Role{Name: name, Builtin: true, Holdings: Holdings{Grants: grants}}
		if stored, ok := p.roles.get(name); ok {
			*role = *stored
			role.Name, role.Builtin, role.Roles = name, true, nil
			role.Grants = append(grants, slices.DeleteFunc(slices.Clone(stored.Grants), isFixedIn(name))...)
		}
		p.roles.items[name] = item{value: role}
	}
	p.buildIndexes()
	return p
}

// At returns the policy of a snapshot, with its rights ending as they would have at an earlier time. It shares what is
// unchanged with p. It is for reports, never for decisions.
func (p *Policy) At(snap *catalog.Snapshot, at time.Time) (*Policy, error) {
	earlier := loadPolicy(snap, p)
	earlier.clock = at
	return earlier, earlier.damage
}

func (p *Policy) now() time.Time {
	if p.clock.IsZero() {
		return time.Now()
	}
	return p.clock
}

// checkKinds fails if a record belongs to no collection. It may be a restriction of a later release.
func (p *Policy) checkKinds(records catalog.Records) error {
	known := []string{
		p.users.prefix, p.roles.prefix, p.rowPolicies.prefix, p.masks.prefix, p.networks.prefix, p.secrets.prefix,
	}
	for name := range records.Prefix("") {
		if !slices.Contains(known, name[:strings.IndexByte(name, '/')+1]) {
			return fmt.Errorf("record %q is of an unknown kind", name)
		}
	}
	return nil
}

func (p *Policy) buildIndexes() {
	p.studies = slices.DeleteFunc(p.Roles(), func(r *Role) bool { return r.Study == nil })
	p.ends = p.sortedEnds()
	p.usersByID = make(map[string]*User, len(p.users.items))
	for user := range p.users.all {
		p.usersByID[user.ID] = user
	}

	p.policiesByTable, p.masksByTable = map[string][]*RowPolicy{}, map[string][]*Mask{}
	p.policiesByID, p.masksByID = map[uint32][]*RowPolicy{}, map[uint32][]*Mask{}
	for _, rp := range p.RowPolicies() {
		p.policiesByID[rp.Table.ID] = append(p.policiesByID[rp.Table.ID], rp)
		p.policiesByTable[fold(rp.Table.Name)] = append(p.policiesByTable[fold(rp.Table.Name)], rp)
	}
	for _, m := range p.Masks() {
		p.masksByID[m.Table.ID] = append(p.masksByID[m.Table.ID], m)
		p.masksByTable[fold(m.Table.Name)] = append(p.masksByTable[fold(m.Table.Name)], m)
	}
	for _, n := range p.networks.sorted() {
		p.networkLimits = append(p.networkLimits, *n)
	}
}

// changes returns the command that stores an edited policy, unless another edit was stored first.
func (p *Policy) changes() (*catalog.WriteRecords, error) {
	cmd := &catalog.WriteRecords{Versions: []catalog.KindVersion{{Kind: recordKind, Version: p.version}}}
	return cmd, errors.Join(
		p.users.appendChanges(cmd), p.roles.appendChanges(cmd), p.rowPolicies.appendChanges(cmd),
		p.masks.appendChanges(cmd), p.networks.appendChanges(cmd), p.secrets.appendChanges(cmd),
	)
}

// WithRulesOf returns the policy as it would be with the row policies and masks of another. It is only for reading.
func (p *Policy) WithRulesOf(other *Policy) *Policy {
	mixed := *p
	mixed.rowPolicies, mixed.masks = other.rowPolicies, other.masks
	mixed.networkLimits = nil
	mixed.buildIndexes()
	return &mixed
}

// Version returns the catalog index of the policy's last change, or 0.
func (p *Policy) Version() uint64 { return p.version }

// HasUsers reports whether callers must identify themselves.
func (p *Policy) HasUsers() bool { return len(p.users.items) > 0 || p.damage != nil }

// HasAdministrator reports whether an administrator can sign in with a password, now and without an end.
func (p *Policy) HasAdministrator() bool {
	for u := range p.users.all {
		at := forever()
		if u.EnabledAt(at) && u.PasswordHash != "" && p.inherits(u.RolesAt(at), Administrator, at) &&
			p.RoleRequiringSSO(u) == "" {
			return true
		}
	}
	return false
}

// User returns the user with a name.
func (p *Policy) User(name string) (*User, bool) { return p.users.get(name) }

// UserByID returns the user with an ID.
func (p *Policy) UserByID(id string) (*User, bool) {
	u, ok := p.usersByID[id]
	return u, ok
}

// UserByExternal returns the user with an identity at a provider. It scans all users.
func (p *Policy) UserByExternal(external string) (*User, bool) {
	return p.userBy(func(u *User) string { return u.External }, external)
}

// UserByCertificate returns the user whose client certificate has a common name. It scans all users.
func (p *Policy) UserByCertificate(name string) (*User, bool) {
	return p.userBy(func(u *User) string { return u.Certificate }, name)
}

func (p *Policy) userBy(field func(*User) string, value string) (*User, bool) {
	if value == "" {
		return nil, false
	}
	for user := range p.users.all {
		if field(user) == value {
			return user, true
		}
	}
	return nil, false
}

// Users lists the users by name.
func (p *Policy) Users() []*User { return p.users.sorted() }

// Role returns the role with a name.
func (p *Policy) Role(name string) (*Role, bool) { return p.roles.get(name) }

// Roles lists the roles by name, including the built-in ones.
func (p *Policy) Roles() []*Role { return p.roles.sorted() }

// RowPolicies lists the row policies by table and name.
func (p *Policy) RowPolicies() []*RowPolicy { return p.rowPolicies.sorted() }

// Masks lists the masks by table and column.
func (p *Policy) Masks() []*Mask { return p.masks.sorted() }

// NetworkLimits lists the networks that have limits.
func (p *Policy) NetworkLimits() []NetworkLimit { return p.networkLimits }

// expand appends the named roles and those they hold at a time, each once. It skips unknown names.
func (p *Policy) expand(roles []*Role, names []string, at time.Time) []*Role {
	for _, name := range names {
		if role, ok := p.Role(name); ok && !slices.Contains(roles, role) {
			roles = p.expand(append(roles, role), role.RolesAt(at), at)
		}
	}
	return roles
}

// inherits reports whether the named roles are or hold the given one.
func (p *Policy) inherits(names []string, role string, at time.Time) bool {
	return slices.ContainsFunc(p.expand(nil, names, at), func(r *Role) bool { return fold(r.Name) == fold(role) })
}

// AccountNames lists the roles, and then the users.
func (p *Policy) AccountNames() (names []string) {
	for _, role := range p.Roles() {
		names = append(names, role.Name)
	}
	for _, u := range p.Users() {
		names = append(names, u.Name)
	}
	return names
}

// holdingsOf returns those of a user or role that exists.
func (p *Policy) holdingsOf(name string) *Holdings {
	if u, ok := p.User(name); ok {
		return &u.Holdings
	}
	role, _ := p.Role(name)
	return &role.Holdings
}
