package api

import (
	"encoding/json"
	"time"
)

// Me describes the caller. Rights and Grants are narrowed by the scope of its token.
type Me struct {
	Name       string              `json:"name"`
	Method     string              `json:"method"` // open, token-file, token, password, oidc, certificate or demo
	Session    string              `json:"session,omitempty"`
	ExpiresAt  time.Time           `json:"expires_at,omitzero"`
	Address    string              `json:"address"`
	Roles      []string            `json:"roles"`  // including inherited ones
	Rights     []string            `json:"rights"` // held on the cluster, or on at least one table or source
	Grants     []Grant             `json:"grants"`
	Attributes map[string][]string `json:"attributes,omitempty"`
	Limits     Limits              `json:"limits"`

	SignInDetails
	DemoUsers []string `json:"demo_users,omitempty"` // those as whom the demo can be seen

	Notice string `json:"notice,omitempty"` // why single sign-on gave this browser no role

	// Erasures is set if the caller may erase people, and a table has a subject or somebody was erased.
	Erasures bool `json:"erasures,omitempty"`
	// Exposure says that the caller may read assay.exposure, and that some table is about people.
	Exposure bool     `json:"exposure,omitempty"`
	Research bool     `json:"research,omitempty"` // the caller finds a table about patients
	Studies  []string `json:"studies,omitempty"`  // the running ones of which it is a member

	Endpoints bool `json:"endpoints,omitempty"` // the caller may run an endpoint
	Mail      bool `json:"mail,omitempty"`      // this node can send mail

	// StudyTables gives each table that the caller reads through a study the name of that study.
	StudyTables map[string]string `json:"study_tables,omitempty"`
	// DefaultStudy is the oldest study of a member who has no other role, and reads no patient with own rights.
	DefaultStudy string `json:"default_study,omitempty"`
}

// SignInDetails describe how and when a user signs in.
type SignInDetails struct {
	Email             string    `json:"email,omitempty"`
	HasSecondFactor   bool      `json:"has_second_factor,omitempty"`
	RecoveryCodesLeft int       `json:"recovery_codes_left,omitempty"`
	LastSignIn        time.Time `json:"last_sign_in,omitzero"` // with any credential; it can lag by an hour
}

// User is a person or program with an account.
type User struct {
	Name        string              `json:"name"`
	Roles       []string            `json:"roles"`
	Attributes  map[string][]string `json:"attributes,omitempty"`
	Disabled    bool                `json:"disabled"`
	HasPassword bool                `json:"has_password"`
	External    string              `json:"external,omitempty"`     // OIDC issuer and subject
	MappedRoles []string            `json:"mapped_roles,omitempty"` // those of Roles that single sign-on replaces
	Certificate string              `json:"certificate,omitempty"`  // common name
	Limits      Limits              `json:"limits"`

	SignInDetails

	ValidUntil time.Time            `json:"valid_until,omitzero"`
	RolesUntil map[string]time.Time `json:"roles_until,omitempty"` // the memberships that end
	Grants     []Grant              `json:"grants,omitempty"`      // apart from those of its roles
	Revoked    []Grant              `json:"revoked,omitempty"`
}

// NewUser creates a user.
type NewUser struct {
	Name string `json:"name"`
	UserChange
}

// UserChange changes the fields that are present. An empty password, certificate, end or attribute is removed.
type UserChange struct {
	Password    *string    `json:"password,omitempty"`
	Roles       *[]string  `json:"roles,omitempty"`
	Attributes  Attributes `json:"attributes,omitempty"`
	Disabled    *bool      `json:"disabled,omitempty"`
	Certificate *string    `json:"certificate,omitempty"`

	External     *string `json:"external,omitempty"`      // "ISSUER SUBJECT" links the user to the provider; "" unlinks
	RevokeTokens bool    `json:"revoke_tokens,omitempty"` // end all of the user's API tokens
	ValidUntil   *string `json:"valid_until,omitempty"`   // a date or time, in UTC unless it has an offset

	Email             *string `json:"email,omitempty"`
	ResetSecondFactor bool    `json:"reset_second_factor,omitempty"` // remove it, so that the user can enroll again
}

// Attributes lists values by name. In a request, "H1" is short for ["H1"], and a number stands for its digits.
type Attributes map[string][]string

// UnmarshalJSON implements json.Unmarshaler.
func (a *Attributes) UnmarshalJSON(text []byte) error {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(text, &fields); err != nil {
		return err
	}

	*a = Attributes{}
	for name, field := range fields {
		var items []json.RawMessage
		if json.Unmarshal(field, &items) != nil {
			items = []json.RawMessage{field}
		}

		values := make([]string, len(items))
		for i, item := range items {
			if json.Unmarshal(item, (*json.Number)(&values[i])) == nil {
				continue
			}
			if err := json.Unmarshal(item, &values[i]); err != nil {
				return err
			}
		}
		(*a)[name] = values
	}
	return nil
}

// NewRole creates a role.
type NewRole struct {
	Name  string   `json:"name"`
	Roles []string `json:"roles"` // that it inherits from

	RequireSSO bool `json:"require_sso,omitempty"` // its members must sign in through the identity provider
}

// RoleChange changes the fields that are present.
type RoleChange struct {
	RequireSSO *bool `json:"require_sso,omitempty"`
}

// Role is a named set of grants.
type Role struct {
	NewRole
	Builtin bool     `json:"builtin"`
	Members []string `json:"members"`
	Grants  []Grant  `json:"grants"`
	Limits  Limits   `json:"limits"`

	RolesUntil map[string]time.Time `json:"roles_until,omitempty"`
	Revoked    []Grant              `json:"revoked,omitempty"` // history, and the tables taken from a built-in role
}

// Grant gives a user or role either another role or a right.
type Grant struct {
	Grantee    string   `json:"grantee,omitempty"`
	Role       string   `json:"role,omitempty"`
	Right      string   `json:"right,omitempty"`
	Table      string   `json:"table,omitempty"` // "*" or "study.*" for a database; absent for the cluster
	Columns    []string `json:"columns,omitempty"`
	Sources    []string `json:"sources,omitempty"`
	OwnSources bool     `json:"own_sources,omitempty"` // those in the user's attribute "source"
	ValidUntil string   `json:"valid_until,omitempty"` // of a role: a date or time
	Endpoint   string   `json:"endpoint,omitempty"`    // for the right "execute", instead of a table
	Function   string   `json:"function,omitempty"`    // likewise
}

// Audience lists the users and roles to which a row policy or mask applies. The default is everybody.
type Audience struct {
	To     []string `json:"to"`
	Except []string `json:"except,omitempty"`
}

// RowPolicy shows its audience the rows that pass all Conditions, or the SQL condition Using.
type RowPolicy struct {
	Name        string         `json:"name"`
	Table       string         `json:"table"`
	Conditions  []RowCondition `json:"conditions"`
	Using       string         `json:"using,omitempty"`
	Restrictive bool           `json:"restrictive,omitempty"` // it only takes rows away
	Audience
}

// RowCondition compares a column with a list of values, or with an attribute of the user.
type RowCondition struct {
	Column    string   `json:"column"`
	Not       bool     `json:"not,omitempty"`
	Values    []string `json:"values,omitempty"`
	Attribute string   `json:"attribute,omitempty"`
}

// Mask replaces the values of a column for its audience.
type Mask struct {
	Name   string `json:"name,omitempty"`
	Table  string `json:"table"`
	Column string `json:"column"`
	Method string `json:"method"`           // hash, null, year or first
	Length int    `json:"length,omitempty"` // for first
	Label  string `json:"label,omitempty"`  // for hash: different labels cannot be linked
	Audience

	// PerSource says whether the label's pseudonyms include the source. A label keeps what it has, and a new one does.
	// Answers have it only where it is false.
	PerSource *bool `json:"per_source,omitempty"`
}

// Limits bound a caller's use of the cluster. Zero means no limit.
type Limits struct {
	RequestsPerSecond int64    `json:"requests_per_second,omitempty"`
	ConcurrentQueries int64    `json:"concurrent_queries,omitempty"`
	RowsPerHour       int64    `json:"rows_per_hour,omitempty"`
	BytesPerHour      int64    `json:"bytes_per_hour,omitempty"`
	Networks          []string `json:"networks,omitempty"` // allowed client addresses

	// Budgets of a user, or of each member of a role, in the whole cluster. Days and months are those of UTC.
	ScanBytesPerQuery int64 `json:"scan_bytes_per_query,omitempty"`
	ScanBytesPerDay   int64 `json:"scan_bytes_per_day,omitempty"`
	ScanBytesPerMonth int64 `json:"scan_bytes_per_month,omitempty"`

	// StrictWarnings refuses values without their unit, sign or word to clients that show no warnings.
	StrictWarnings bool `json:"strict_warnings,omitempty"`
}

// LimitRule assigns limits either to a user or role, or to a network.
type LimitRule struct {
	Grantee string `json:"grantee,omitempty"`
	Network string `json:"network,omitempty"`
	Limits  Limits `json:"limits"`
}
