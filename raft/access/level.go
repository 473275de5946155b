package access

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
)

// The records as release 4f39800 knows them. It would ignore any other member, so a record that does not decode into
// these types needs catalog.CapStrictAccess. They never change.
type (
	level2Limits struct {
		Requests any `json:"requests_per_second"`
		Queries  any `json:"concurrent_queries"`
		Rows     any `json:"rows_per_hour"`
		Bytes    any `json:"bytes_per_hour"`
		Networks any
	}
	level2Grant struct {
		Right                   Right
		Table, Columns, Sources any
		OwnSources              any `json:"own_sources"`
	}
	level2Record struct {
		ID, Name, External, Certificate, Disabled, Attributes, Roles   any
		Table, Column, Conditions, To, Except, Method, Length, Network any
		PasswordHash                                                   any `json:"password_hash"`
		Grants                                                         []level2Grant
		Limits                                                         level2Limits
	}
)

func exceedsLevel2(r catalog.Record) bool {
	prefix, _, _ := strings.Cut(r.Name, "/")
	if r.Body == "" || r.Kind != recordKind || prefix == "secret" {
		return false
	}

	// The administrator's record lists ERASE as soon as it is stored for any reason, such as a limit.
	isNew := func(g level2Grant) bool {
		return g.Right == History || g.Right == Erase && r.Name != "role/"+Administrator
	}

	var old level2Record
	return !slices.Contains([]string{"user", "role", "rows", "mask", "network"}, prefix) ||
		DecodeRecord(r.Body, &old) != nil ||
		slices.ContainsFunc(old.Grants, isNew)
}

// hasStrictWarnings reports whether a record is that of a user or role with Limits.StrictWarnings.
func hasStrictWarnings(r catalog.Record) bool {
	// Inside a JSON string the quotes would be escaped, and the value of an attribute is a list.
	return r.Kind == recordKind && strings.Contains(r.Body, `"strict_warnings":true`)
}

// Require calls catalog.Require on the store's catalog.
func (s *Store) Require(ctx context.Context, c catalog.Capability) error {
	return catalog.Require(ctx, s.catalog.Snapshot(), s.catalog.Propose, c)
}
