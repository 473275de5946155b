package planner_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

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
