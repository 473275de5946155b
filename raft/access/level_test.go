package access

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// Ordinary administration must leave the way back to release 4f39800 open, and every new restriction must close it.
func TestRecordsThatRaiseTheLevel(t *testing.T) {
	ref, end, audience := Ref{1, "x"}, time.Unix(2e9, 0), Audience{To: []string{"a"}, Except: []string{"b"}}
	limits := Limits{RequestsPerSecond: 1, ConcurrentQueries: 1, RowsPerHour: 1, BytesPerHour: 1}
	held := Holdings{Roles: []string{"a"}, Limits: limits, Grants: []Grant{
		{Right: Select, Table: ref, Columns: []Ref{ref}, Sources: []string{"H1"}, OwnSources: true},
	}}

	for want, records := range map[bool][]any{
		false: {
			User{ID: "1", PasswordHash: "h", External: "e", Certificate: "c", Disabled: true, Holdings: held},
			Role{Holdings: held},
			NetworkLimit{Limits: limits},
			RowPolicy{Conditions: []Condition{{Column: ref, Not: true}}, Audience: audience},
			Mask{Name: "m", Masking: Masking{Method: MaskFirst, Length: 2}, Audience: audience},
		},
		true: {
			User{ValidUntil: end},
			Holdings{RolesUntil: map[string]time.Time{"a": end}},
			Holdings{Revoked: []Grant{{Right: Load}}},
			Holdings{Grants: []Grant{{Right: Select, Database: "study"}}},
			Holdings{Grants: []Grant{{Right: History}}},
			Holdings{Grants: []Grant{{Right: Erase}}},
			RowPolicy{Restrictive: true},
			RowPolicy{Using: "a > 1"},
			Mask{Masking: Masking{Method: MaskHash, Label: "a"}},
		},
	} {
		for _, record := range records {
			body, err := json.Marshal(record)
			if err != nil || exceedsLevel2(catalog.Record{Kind: recordKind, Name: "user/x", Body: string(body)}) != want {
				t.Errorf("%s: want %t; error %v", body, want, err)
			}
		}
	}
}

func TestOnlyStrictWarningsNeedTheirCapability(t *testing.T) {
	for record, want := range map[any]bool{
		&User{Holdings: Holdings{Limits: Limits{StrictWarnings: true}}}:                       true,
		&Role{Study: &StudyTerms{StrictWarnings: true}}:                                       true,
		&Role{Study: &StudyTerms{}, Holdings: Holdings{Limits: Limits{RowsPerHour: 1}}}:       false,
		&User{Attributes: map[string][]string{"strict_warnings": {`"strict_warnings":true`}}}: false,
	} {
		body, err := json.Marshal(record)
		if err != nil || hasStrictWarnings(catalog.Record{Kind: recordKind, Body: string(body)}) != want {
			t.Errorf("%s: want %t; error %v", body, want, err)
		}
	}
}
