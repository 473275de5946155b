package access

import (
	"context"
	"slices"
	"strings"
)

// Principal is an authenticated caller. The zero value has no rights.
type Principal struct {
	Name   string
	UserID string   // User.ID
	Roles  []string // in addition to the user's own, from an identity provider
	Scope  Scope    // of the credential

	// ActiveRoles, unless nil, are the only roles whose grants count, as after SET ROLE. All roles still restrict.
	ActiveRoles []string
	// Delegate marks a stored statement that runs with its owner's rights while the owner is not looking. Whoever can
	// replace a view that it reads must not gain those rights.
	Delegate bool

	// Study, unless empty, is the only way to the patients of protected tables. The other roles keep their other
	// rights.
	Study StudyRef
	// Saved marks the owner of a saved object, which never picks a study by itself; see study_earlier.go.
	Saved bool
	// SavedAt is when that object was first saved, in Unix seconds, or 0 if that is not known.
	SavedAt int64

	unrestricted, open bool
	study              string // see StudyPrincipal
}

// Unrestricted returns a principal with all rights, for a token from a token file or for the node's own work.
func Unrestricted(name string) Principal { return Principal{Name: name, unrestricted: true} }

// Open returns a principal that has all rights until the first user exists, and none afterwards.
func Open(name string) Principal { return Principal{Name: name, open: true} }

// Owner identifies the principal as the owner of a query or job. A recreated user is a different owner.
func (p Principal) Owner() string {
	if p.UserID != "" {
		return "user:" + p.UserID
	}
	return "name:" + p.Name
}

type principalKey struct{}

// WithPrincipal returns a context for work on behalf of p.
func WithPrincipal(ctx context.Context, p Principal) context.Context {
	return context.WithValue(ctx, principalKey{}, p)
}

// PrincipalFrom returns the principal of a context. Without one it returns an [Open] principal and false.
func PrincipalFrom(ctx context.Context) (Principal, bool) {
	if p, ok := ctx.Value(principalKey{}).(Principal); ok {
		return p, true
	}
	return Open(""), false
}

// Scope narrows a credential to a part of its user's rights. An empty list does not narrow. A scope that lists tables
// or sources excludes all rights on the cluster.
type Scope struct {
	Rights  []Right  `json:"rights,omitempty"`
	Tables  []string `json:"tables,omitempty"`
	Sources []string `json:"sources,omitempty"`

	// Endpoints, if any, exclude every right. The other lists then narrow those that run with the caller's rights.
	Endpoints []DefinitionRef `json:"endpoints,omitempty"`
}

// IsZero reports whether the scope allows all that the user may do.
func (s Scope) IsZero() bool { return len(s.Rights)+len(s.Tables)+len(s.Sources)+len(s.Endpoints) == 0 }

// Covers reports whether s allows everything that other does.
func (s Scope) Covers(other Scope) bool {
	return covers(s.Rights, other.Rights) && covers(s.Tables, other.Tables) && covers(s.Sources, other.Sources) &&
		covers(s.Endpoints, other.Endpoints)
}

func covers[T comparable](wide, narrow []T) bool {
	return len(wide) == 0 || len(narrow) > 0 && len(without(narrow, wide...)) == 0
}

func (s Scope) hasRight(r Right) bool {
	return len(s.Endpoints) == 0 && (len(s.Rights) == 0 || slices.Contains(s.Rights, r))
}

func (s Scope) hasTable(name string) bool {
	return len(s.Tables) == 0 || containsName(s.Tables, name)
}

// fold returns the key of a case-insensitive name.
func fold(name string) string { return strings.ToLower(name) }

// without returns a copy of list that lacks the given items.
func without[T comparable](list []T, items ...T) []T {
	drop := make(map[T]bool, len(items))
	for _, item := range items {
		drop[item] = true
	}
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return drop[item] })
}

// union returns the distinct strings of the lists, sorted.
func union(lists ...[]string) []string {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return fold(other) == fold(name) })
}
