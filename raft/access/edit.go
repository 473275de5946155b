package access

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Edit is a change to the policy in progress; see [Store.Update]. Every method needs Administer unless it says
// otherwise, and checks that first, so that errors do not reveal which names exist.
type Edit struct {
	actor  *Rights // under the policy before the edit
	snap   *catalog.Snapshot
	policy Policy

	records  []catalog.Record // of databases, quotas and studies
	expected []catalog.Record

	tokensOf  []string // IDs of the users whose API tokens end
	confirmed []string // names of the users whose current password the caller has verified

	keepsSights bool // see EndImplicitRights
}

// Policy returns the policy with the changes so far, for lookups by name. It needs no right.
func (e *Edit) Policy() *Policy { return &e.policy }

// Snapshot returns the catalog on which the edit is made.
func (e *Edit) Snapshot() *catalog.Snapshot { return e.snap }

// PutRecords stores other records with the edit, which runs again if they change first. It needs no right.
func (e *Edit) PutRecords(records ...catalog.Record) {
	for _, r := range records {
		e.records = append(e.records, r)
		r.Body, _ = e.snap.Records(r.Kind).Get(r.Name)
		e.expected = append(e.expected, r)
	}
}

// checkAdministrator refuses an edit after which nobody could administer the cluster.
func (e *Edit) checkAdministrator(before *Policy) error {
	switch {
	case e.policy.HasAdministrator():
	case before.HasAdministrator():
		return errs.New(errs.Conflict, "last-administrator",
			"this would leave no administrator who can sign in with a password").
			WithHint("create another administrator first")
	case e.actor.principal.open && e.policy.HasUsers():
		return errs.New(errs.Conflict, "first-administrator",
			"the first user must be an administrator with a password, because it ends anonymous access").
			WithHint("CREATE USER name IDENTIFIED BY 'password' DEFAULT ROLE administrator")
	}
	return nil
}

func (e *Edit) isTaken(name string) bool {
	_, user := e.policy.User(name)
	_, role := e.policy.Role(name)
	return user || role
}

func (e *Edit) checkNewName(name string) error {
	if err := e.actor.Can(Administer); err != nil {
		return err
	}
	if _, ok := e.policy.User(name); ok {
		return errs.New(errs.Conflict, "user-exists", "there already is a user %q", name)
	}
	if _, ok := e.policy.Role(name); ok {
		return errs.New(errs.Conflict, "role-exists", "there already is a role %q", name)
	}

	// Basic authentication cannot carry a colon in a name.
	forbidden := func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune(":/\\`\"", r) }
	if strings.Trim(name, ".") == "" || len(name) > schema.MaxNameBytes || !utf8.ValidString(name) ||
		name != strings.TrimSpace(name) || strings.ContainsFunc(name, forbidden) || fold(name) == Public {
		return errs.New(errs.Meaning, "bad-name", "%.130q cannot be the name of a user or role", name).
			WithHint("use 1 to 128 bytes without colons, slashes, double quotes or backticks; %q is reserved", Public)
	}
	return nil
}

// CreateUser adds a user and assigns its ID. Grants are added separately.
func (e *Edit) CreateUser(u User) error {
	if err := e.checkNewName(u.Name); err != nil {
		return err
	}
	if _, ok := e.policy.secrets.get(indexSecret); !ok {
		e.policy.secrets.set(indexSecret, new(rand.Text()))
	}
	e.closeForFirstUser()
	u.ID, u.Grants = rand.Text(), nil
	return e.storeUser(u, nil)
}

// AlterUser changes anything about a user except its ID, name and grants.
func (e *Edit) AlterUser(name string, change func(*User)) error {
	old, err := e.user(name)
	if err != nil {
		return err
	}

	u := *old
	u.Holdings, u.Attributes = old.clone(), normalizeAttributes(old.Attributes)
	change(&u)
	u.ID, u.Name, u.Grants = old.ID, old.Name, old.Grants
	return e.storeUser(u, old.MappedRoles())
}

// CollationAttribute names the collation with which a user's own statements compare text.
const CollationAttribute = "collation"

// DialectAttribute names the SQL dialect of a user's own statements.
const DialectAttribute = "dialect"

// normalizeAttributes returns a copy with lower-case names and without empty values.
func normalizeAttributes(attributes map[string][]string) map[string][]string {
	out := map[string][]string{}
	for name, values := range attributes {
		if values = without(values, ""); len(values) > 0 {
			out[fold(name)] = union(out[fold(name)], values)
		}
	}
	return out
}

// storeUser checks and stores a user. mapped names the roles that it holds only through the identity provider.
func (e *Edit) storeUser(u User, mapped []string) error {
	if other, ok := e.policy.UserByExternal(u.External); ok && other.ID != u.ID {
		return errs.New(errs.Conflict, "identity-taken", "user %q already has this external identity", other.Name)
	}
	if other, ok := e.policy.UserByCertificate(u.Certificate); ok && other.ID != u.ID {
		return errs.New(errs.Conflict, "identity-taken", "user %q already has this certificate name", other.Name)
	}
	if u.Attributes = normalizeAttributes(u.Attributes); u.Attributes[NameAttribute] != nil {
		return errs.New(errs.Meaning, "bad-attribute", "the attribute %q is reserved for the name", NameAttribute)
	}

	if err := CheckEmail(u.Email); err != nil {
		return err
	}

	var roles []string
	for _, name := range u.Roles {
		role, err := e.role(name)
		if err != nil {
			return err
		}
		if role.Study != nil {
			return errStudyRole(role)
		}
		roles = append(roles, role.Name)
	}
	u.Roles, u.LocalRoles = union(roles), nil
	if u.External != "" {
		u.LocalRoles = without(u.Roles, mapped...)
	}
	maps.DeleteFunc(u.RolesUntil, func(role string, _ time.Time) bool { return !slices.Contains(u.Roles, role) })
	e.policy.users.set(u.Name, &u)
	return u.Limits.validate()
}

// SetPassword replaces a password hash. Users who have a password may replace their own, unless their credential has a
// scope; the caller must have verified the old password.
func (e *Edit) SetPassword(name, hash string) error {
	old, ok := e.policy.User(name)
	if !ok || old != e.actor.user || old.PasswordHash == "" || !e.actor.principal.Scope.IsZero() {
		return e.AlterUser(name, func(u *User) { u.PasswordHash = hash })
	}

	u := *old
	u.PasswordHash = hash
	e.policy.users.set(name, &u)
	return nil
}

// DropUser removes a user and its grants.
func (e *Edit) DropUser(name string) error {
	if _, err := e.user(name); err != nil {
		return err
	}
	e.policy.users.remove(name)
	e.forget(name)
	return nil
}

// CreateRole adds a role that holds nothing.
func (e *Edit) CreateRole(name string) error {
	if err := e.checkNewName(name); err != nil {
		return err
	}
	e.policy.roles.set(name, &Role{Name: name})
	return nil
}

// DropRole removes a role and revokes it from its members.
func (e *Edit) DropRole(name string) error {
	role, err := e.role(name)
	if err != nil {
		return err
	}
	if role.Builtin {
		return errBuiltin(role)
	}
	if role.Study != nil {
		return errStudyRole(role)
	}
	if err := e.policy.checkRoleUnused(name); err != nil {
		return err
	}

	for _, member := range e.policy.Members(role) {
		if err := e.RevokeRole(name, member); err != nil {
			return err
		}
	}
	e.policy.roles.remove(name)
	e.forget(name)
	return nil
}

// Members lists the users and roles that hold a role directly.
func (p *Policy) Members(role *Role) (names []string) {
	for user := range p.users.all {
		if slices.Contains(user.Roles, role.Name) {
			names = append(names, user.Name)
		}
	}
	for other := range p.roles.all {
		if slices.Contains(other.Roles, role.Name) {
			names = append(names, other.Name)
		}
	}
	return union(names)
}

func (e *Edit) user(name string) (*User, error) {
	if err := e.actor.Can(Administer); err != nil {
		return nil, err
	}
	if u, ok := e.policy.User(name); ok {
		return u, nil
	}
	return nil, errs.New(errs.NotFound, "unknown-user", "there is no user %q", name)
}

func (e *Edit) role(name string) (*Role, error) {
	if err := e.actor.Can(Administer); err != nil {
		return nil, err
	}
	if role, ok := e.policy.Role(name); ok {
		return role, nil
	}
	unknown := errs.New(errs.NotFound, "unknown-role", "there is no role %q", name).WithHint("see SHOW ROLES")
	if right, err := ParseRight(name); err == nil {
		unknown.WithHint("it is a right: write %s ON *.*", right.keyword())
	}
	return nil, unknown
}

func errUnknownGrantee(name string) error {
	return errs.New(errs.NotFound, "unknown-grantee", "there is no user or role %q", name)
}

func errBuiltin(role *Role) error {
	return errs.New(errs.Conflict, "builtin-role",
		"role %q is built in: it cannot be dropped, given roles, or narrowed in this way", role.Name).
		WithHint("revoke a whole right on one table and grant what should remain, or create a role of your own")
}
