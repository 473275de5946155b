package access_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/schema"
)

func TestNewestRulesReviveNoRight(t *testing.T) {
	log := catalogtest.New()
	s := access.NewStore(log)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	createTable := func(name string) access.Ref {
		res, err := log.Propose(t.Context(), &catalog.PutTable{Table: schema.Table{
			Name: name, Codec: schema.CodecNone,
			Columns: []schema.Column{{ID: 1, Name: "id", Type: schema.TypeVarchar}},
		}})
		check(err)
		return access.Ref{ID: res.Table.ID, Name: name}
	}
	restrict := func(table access.Ref, reads ...access.Read) func(*access.Edit) error {
		return func(e *access.Edit) error {
			return e.CreateRowPolicy(access.RowPolicy{Name: "consent", Table: table, Using: "FALSE", Reads: reads})
		}
	}

	labs, study := createTable("labs"), createTable("study")
	update(t, s, create("root", access.Administrator), create("eve", access.Analyst), restrict(study))
	var saved bytes.Buffer
	check(log.Snapshot().Save(&saved))

	list := createTable("consents")
	createTable("unrelated")
	_, err := log.Propose(t.Context(), &catalog.DropTable{Name: study.Name})
	check(err)
	update(t, s, drop("eve"), restrict(labs, access.Read{Table: labs}, access.Read{Table: list}),
		func(e *access.Edit) error { return e.DropRowPolicy("consent", study.Name) })

	backup := catalog.New()
	check(backup.Load(&saved))
	g, err := access.NewestRules(backup.Snapshot(), log.Snapshot())
	check(err)
	check(backup.Graft(log.Snapshot(), g))

	policy := new(access.Cache).Policy(backup.Snapshot())
	if _, exists := policy.User("eve"); exists {
		t.Error("a dropped user is back")
	}
	for _, table := range []string{labs.Name, study.Name} {
		if n, _ := policy.CountRowPolicies(table); n != 1 {
			t.Errorf("table %s has %d row policies", table, n)
		}
	}

	var tables []string
	for _, table := range backup.Snapshot().Tables() {
		tables = append(tables, table.Name)
	}
	if slices.Sort(tables); !slices.Equal(tables, []string{"consents", "labs", "study"}) {
		t.Errorf("tables: %v", tables)
	}
}
