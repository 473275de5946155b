package planner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// onlyFor shows everything to "owner", one hospital's rows to "ward", and nothing to anybody else.
type onlyFor struct{}

func (onlyFor) Access(p bind.Principal, t *schema.Table) (bind.Access, error) {
	a := bind.Access{Visible: p.Name != "guest"}
	if p.Name == "ward" {
		own, err := expr.NewCall("=", &expr.Column{Name: "hospital_id", Typ: schema.TypeVarchar},
			&expr.Literal{Value: schema.TextValue("H0001")})
		if err != nil {
			return a, err
		}
		a.RowFilter = own
	}
	return a, nil
}

// Rows hidden by a policy stay hidden behind nested views.
func TestViewsRespectPolicies(t *testing.T) {
	e := planner.New(planner.Config{Catalog: labsCatalog(t), Scatter: &canned{nodes: 1}, Policy: onlyFor{}})
	ask := func(who, sql string) ([][]string, error) {
		rows, _, err := texts(t.Context(), e, &planner.Request{SQL: sql, Principal: planner.Principal{Name: who}})
		return rows, err
	}
	for _, sql := range []string{
		"CREATE VIEW inner_view AS SELECT sex, age FROM labs", "CREATE VIEW outer_view AS SELECT sex FROM inner_view",
	} {
		if _, err := ask("owner", sql); err != nil {
			t.Fatal(err)
		}
	}

	for _, sql := range []string{
		"SELECT * FROM outer_view", "SELECT * FROM inner_view", "DESCRIBE outer_view", "DROP VIEW outer_view",
	} {
		if _, err := ask("guest", sql); !errs.Is(err, errs.NotFound) || strings.Contains(err.Error(), "labs") {
			t.Errorf("%s: %v", sql, err)
		}
	}

	if _, err := ask("guest", "CREATE OR REPLACE VIEW outer_view AS SELECT 1 AS n"); !errs.Is(err, errs.Denied) {
		t.Error(err)
	}

	for who, want := range map[string]int{"owner": 3, "ward": 3, "guest": 0} {
		if rows, err := ask(who, "SHOW TABLES"); err != nil || len(rows) != want {
			t.Errorf("%s sees %v, %v", who, rows, err)
		}
	}

	rows, err := ask("ward", "EXPLAIN SELECT * FROM outer_view")
	if plan := fmt.Sprint(rows); err != nil || !strings.Contains(plan, "segments=4/12") {
		t.Errorf("the rows are not filtered: %v %s", err, plan)
	}
}

// The depth and width of nested views are both bounded.
func TestViewsWithinViews(t *testing.T) {
	e := engine(t, 1, planner.Limits{})
	var err error
	from := "labs"
	for i := 0; err == nil; i++ {
		if i > 40 {
			t.Fatal("no limit was met")
		}
		name := fmt.Sprintf("v%d", i)
		_, _, err = texts(t.Context(), e, &planner.Request{
			SQL: fmt.Sprintf("CREATE VIEW %s AS SELECT a.sex FROM %s a JOIN %s b ON a.sex = b.sex", name, from, from),
		})
		if err == nil {
			from = name
		}
	}

	want(t, err, errs.TooLarge, "too-many-tables")
	if _, _, err := texts(t.Context(), e, &planner.Request{SQL: "EXPLAIN SELECT COUNT(*) FROM " + from}); err != nil {
		t.Fatal(err)
	}
}
