package exposure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// Survey lists the ways under one version of the catalog. It is not safe for concurrent use.
type Survey struct {
	Snap   *catalog.Snapshot
	Policy *access.Policy
	// Bind binds a stored query with somebody's rights.
	Bind func(sql, database string, as access.Principal) Query

	accounts []account
	rows     []Row
}

type account struct {
	name, kind string
	*access.Rights
}

// partsOf returns what the account reads of a table, whichever of its studies it chooses.
func (a account) partsOf(t *schema.Table) []access.Part {
	parts := slices.Clip(a.Table(t).Parts)
	for _, study := range a.Studies() {
		parts = append(parts, a.InStudy(study).Table(t).Parts...)
	}
	return parts
}

// Rows returns those of the named users and roles, or of everybody if none is named.
func (s *Survey) Rows(names ...string) []Row {
	everybody := len(names) == 0
	if everybody {
		names = s.Policy.AccountNames()
	}
	for _, name := range names {
		s.addAccount(name)
	}
	if everybody && !s.Policy.HasUsers() {
		s.accounts = append(s.accounts, account{"anybody", outside, s.Policy.For(access.Open(""))})
	}

	for _, t := range s.Snap.Tables() {
		s.addTable(summary.WithPrivacy(s.Snap, s.Policy, t), everybody)
	}
	for _, t := range s.Snap.DroppedTables() {
		s.addDropped(t)
	}
	s.addViews()
	s.addEndpoints()
	if everybody {
		s.addSchedules()
	}

	slices.SortFunc(s.rows, func(a, b Row) int { return slices.Compare(a.Texts(), b.Texts()) })
	return slices.Compact(s.rows)
}

// Of returns what a role with one grant on a table reads of it. It needs no Bind.
func (s *Survey) Of(role string, t *schema.Table) Row {
	if rights, err := s.Policy.ForName(role); err == nil && rights.Table(t).Readable {
		return s.describe(t, rights.Table(t).Parts[0])
	}
	return Row{Identifier: absent}
}

// outside is the kind of those who need no account.
const outside = "outside"

func (s *Survey) addAccount(name string) {
	rights, err := s.Policy.ForName(name)
	if err != nil || !rights.Active() {
		return
	}
	kind := "role"
	if _, ok := s.Policy.User(name); ok {
		kind = "user"
	} else {
		rights = rights.WithOwnSource("of each member")
	}
	s.accounts = append(s.accounts, account{rights.Principal().Name, kind, rights})
}

func (s *Survey) add(a account, r Row) {
	r.Grantee, r.GranteeKind = a.name, a.kind
	if strings.EqualFold(r.Through, a.name) {
		r.Through = ""
	}
	s.rows = append(s.rows, r)
}

// ownerName says whose rights an object has.
func ownerName(o saved.Owner) string {
	if o.UserID == "" {
		return access.Administrator
	}
	return cmp.Or(o.Name, "a dropped user")
}
