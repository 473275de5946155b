package guard_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func withColumns(columns ...string) schema.Table {
	t := schema.Table{Name: "t", Codec: schema.CodecNone, NextColumn: uint32(len(columns) + 1)}
	for i, name := range columns {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: name, Type: schema.TypeVarchar})
	}
	return t
}

// tested names the columns that a filter looks up in the opt-out list, each with its source.
func tested(filter expr.Expr) string {
	var lookups []string
	if filter == nil {
		return ""
	}
	expr.Rewrite(filter, func(e expr.Expr) expr.Expr {
		if call, ok := e.(*expr.Call); ok && call.Name == expr.IsListed {
			var names []string
			for _, operand := range call.Operands[:2] {
				expr.Rewrite(operand, func(e expr.Expr) expr.Expr {
					if column, ok := e.(*expr.Column); ok && !strings.Contains(strings.Join(names, " "), column.Name) {
						names = append(names, column.Name)
					}
					return e
				})
			}
			lookups = append(lookups, strings.Join(names, "/"))
		}
		return e
	})
	return strings.Join(lookups, " ")
}

func TestReadersLoseEachPatientOfARow(t *testing.T) {
	secondIdentifier, secondSource := schema.CarriedNames(2)

	original := withColumns("patient", "value")
	original.Subject = schema.Subject{Column: 1, PerSource: true}
	original.SetProtected(true)

	selected := withColumns("patient", schema.CarriedSubject, schema.CarriedSource, secondIdentifier, secondSource)
	selected.Subject, selected.FromProtected = schema.Subject{Column: 1, Hashes: `["study"]`}, true

	shared := withColumns("value", schema.CarriedSubject, schema.CarriedSource, secondIdentifier, secondSource)
	shared.Subject, shared.FromProtected = schema.Subject{Column: 2, Hashes: `["_carried"]`}, true

	for name, c := range map[string]struct {
		table        schema.Table
		reader, want string
	}{
		"a reader of the hospitals' table": {original, "ada", "patient/_source"},
		"its steward":                      {original, "sam", ""},
		"a copy with two patients in a row": {
			selected, "ada", "patient _carried_subject/_carried_source _carried_subject_2/_carried_source_2",
		},
		"the same where hospitals share their numbers": {shared, "ada", "_carried_subject _carried_subject_2"},
		"a table that is not protected":                {withColumns("value"), "ada", ""},
	} {
		log := catalogtest.New()
		store := access.NewStore(log)
		ctx := access.WithPrincipal(t.Context(), access.Unrestricted("token"))
		must(t, protection.Prepare(ctx, store))
		_, err := log.Propose(ctx, &catalog.PutTable{Table: c.table})
		must(t, err)
		must(t, store.Update(ctx, func(e *access.Edit) error {
			user := func(name string, roles ...string) error {
				return e.CreateUser(access.User{Name: name, PasswordHash: "hash", Holdings: access.Holdings{Roles: roles}})
			}
			return cmp.Or(user("root", access.Administrator), user("sam", access.Steward), user("ada"),
				e.Grant(access.Privilege{Right: access.Select, Table: "t"}, "ada"))
		}))

		table, _ := log.Snapshot().Table("t")
		rights, err := store.Policy().ForName(c.reader)
		must(t, err)
		a := guard.New(rights, log.Snapshot()).Access(table)
		if got := tested(a.RowFilter); got != c.want || a.Refusal != nil {
			t.Errorf("%s: the scan tests %q, want %q: %v", name, got, c.want, a.Refusal)
		}
		if depends := a.OptOuts != nil; depends != (c.want != "") {
			t.Errorf("%s: a cached answer depends on the list: %t", name, depends)
		}

		// Without the list, nobody who obeys it reads anything.
		_, err = log.Propose(ctx, &catalog.DropTable{Name: schema.OptOutTable})
		must(t, err)
		a = guard.New(rights, log.Snapshot()).Access(table)
		if refused := errs.Is(a.Refusal, errs.Denied); refused != (c.want != "") {
			t.Errorf("%s: without the list: %v", name, a.Refusal)
		}
	}
}
