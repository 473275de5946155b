package sqlparse

import (
	"net/netip"
	"time"

	"github.com/assaydb/assay/raft/access"
)

// AccessChange is a statement that changes users, roles, grants, row policies or masks.
type AccessChange interface {
	Statement
	// Verb names the statement, as in "create user".
	Verb() string
	// Subjects lists the users, roles, networks and tables that it affects.
	Subjects() []string
}

// accessHead is the part that all AccessChange statements share.
type accessHead struct {
	verb     string
	subjects []string
	on       TableName // after ON, as written; the name * stands for all tables of the database
	Lenient  bool      // IF EXISTS or IF NOT EXISTS
}

// Verb implements AccessChange.
func (h *accessHead) Verb() string { return h.verb }

// Subjects implements AccessChange.
func (h *accessHead) Subjects() []string { return h.subjects }

func (h *accessHead) head() *accessHead { return h }

// Secret is a password, written as a string or passed as the parameter Param.
type Secret struct{ Text, Param string }

// Account is a user's name with its own options. MySQL's 'name'@'host' gives Networks.
type Account struct {
	Name     string // "" for CURRENT_USER
	Networks []netip.Prefix
	Password *Secret
}

// LimitChanges are the limits that a statement sets, in order.
type LimitChanges []func(*access.Limits)

// Apply makes the changes.
func (c LimitChanges) Apply(l *access.Limits) {
	for _, change := range c {
		change(l)
	}
}

// PutUser is CREATE USER and ALTER USER.
type PutUser struct {
	accessHead
	Create     bool
	Accounts   []Account
	Roles      []string            // to add
	Attributes map[string][]string // to set; one without values is removed
	Locked     *bool
	ValidUntil *time.Time // zero removes the end
	Limits     LimitChanges
}

func (*PutUser) statement() {}

// SetPassword is SET PASSWORD, and an ALTER USER that changes nothing else.
type SetPassword struct {
	accessHead
	Account
	Old *Secret // after REPLACE
}

func (*SetPassword) statement() {}

// PutRole is CREATE ROLE and ALTER ROLE.
type PutRole struct {
	accessHead
	Create bool
	Names  []string
	Limits LimitChanges

	RequireSSO *bool
}

func (*PutRole) statement() {}

// DropAccount is DROP USER and DROP ROLE.
type DropAccount struct {
	accessHead
	Role  bool
	Names []string
}

func (*DropAccount) statement() {}

// AlterNetwork sets the limits of a network.
type AlterNetwork struct {
	accessHead
	Network netip.Prefix
	Limits  LimitChanges
}

func (*AlterNetwork) statement() {}

// Grant is GRANT and REVOKE of roles or privileges.
type Grant struct {
	accessHead
	Revoke     bool
	All        bool // ALL; without Privileges it is REVOKE ALL of all grants and roles
	Roles      []string
	Privileges []access.Privilege
	Endpoint   string // of EXECUTE, instead of Roles or Privileges
	Function   string // likewise; its name in the catalog once targets are resolved
	Grantees   []string
	ValidUntil time.Time // of the memberships in Roles
}

func (*Grant) statement() {}

// PutRule creates, drops or, with both, replaces a row policy or a mask.
type PutRule struct {
	accessHead
	Create, Drop bool
	RowPolicy    *access.RowPolicy
	Mask         *access.Mask
}

func (*PutRule) statement() {}

// RefreshAccess is FLUSH PRIVILEGES and SET DEFAULT ROLE ALL, which MySQL scripts need and which change nothing here.
type RefreshAccess struct{ accessHead }

func (*RefreshAccess) statement() {}

// ShowAccess is SHOW GRANTS, USERS, ROLES, POLICIES or NETWORKS, and EXPLAIN ACCESS.
type ShowAccess struct {
	Topic string // the second word, in upper case
	For   string // a user or role; "" for the caller
	Table TableName
}

func (*ShowAccess) statement() {}

// SetRole is SET ROLE.
type SetRole struct {
	Default   bool // back to no choice, which implies AllExcept
	AllExcept bool // Roles are those to switch off
	Roles     []string
}

func (*SetRole) statement() {}

// Kill is KILL [QUERY | CONNECTION].
type Kill struct {
	Query      string // the ID of a query or a connection
	Connection bool   // end the connection too
}

func (*Kill) statement() {}
