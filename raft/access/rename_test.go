package access_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/schema"
)

func TestRulesFollowARenamedTable(t *testing.T) {
	log := catalogtest.New()
	s := access.NewStore(log)
	def := schema.Table{Name: "a", Codec: schema.CodecZstd, Columns: []schema.Column{{Name: "x", Type: schema.TypeVarchar}}}
	created, err := log.Propose(t.Context(), &catalog.PutTable{Table: def})
	if err != nil {
		t.Fatal(err)
	}

	on, x, to := access.Ref{Name: "a"}, access.Ref{Name: "x"}, access.Audience{To: []string{"ana"}}
	update(t, s, create("root", "administrator"), create("ana"),
		func(e *access.Edit) error { return e.Grant(access.Privilege{Right: access.Select, Table: "a"}, "ana") },
		func(e *access.Edit) error {
			return e.Revoke(access.Privilege{Right: access.Select, Table: "a"}, "analyst")
		},
		func(e *access.Edit) error {
			return e.CreateMask(access.Mask{Table: on, Column: x, Masking: access.Masking{Method: access.MaskNull}, Audience: to})
		},
		func(e *access.Edit) error {
			only := []access.Condition{{Column: x, Values: []string{"1"}}}
			return e.CreateRowPolicy(access.RowPolicy{Name: "p", Table: on, Conditions: only, Audience: to})
		})

	cmd, err := s.Policy().RenameCommand([]access.Renaming{{Table: created.Table, Name: "b"}}, time.Now())
	if err == nil {
		_, err = s.Rename(t.Context(), cmd)
	}
	if err != nil {
		t.Fatal(err)
	}

	p := s.Policy()
	ana, _ := p.User("ana")
	analyst, _ := p.Role("analyst")
	for _, ref := range []access.Ref{p.Masks()[0].Table, p.RowPolicies()[0].Table, ana.Grants[0].Table, analyst.Revoked[0].Table} {
		if ref.Name != "b" || p.HasRules("a") {
			t.Errorf("a rule is still on the old name: %+v", ref)
		}
	}
	// A backup from before the rename is read under today's rules.
	if view := p.For(ana.Principal()).Table(created.Table); len(view.Masks) != 1 || !view.HidesRows() {
		t.Errorf("under the old name, ana sees %+v", view)
	}
}
