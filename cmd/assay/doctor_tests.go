package main

import (
	"context"
	"fmt"
	"strconv"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// checkTests lists the tables whose column of tests is mostly empty, as after a set-up that chose the wrong one.
func checkTests(ctx context.Context, c *client.Client) (all []finding) {
	tables, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return []finding{skipped("tests", "%s", err)}
	}
	for _, t := range tables {
		m := t.Measure
		if m == nil || t.Rows == 0 && !t.Partial {
			continue
		}
		table := &schema.Table{Name: t.Name, Traits: schema.Traits{Database: t.Database}}
		shares, err := firstColumn(ctx, c, measure.PercentWithoutTest(table, *m).SQL)
		if err != nil || len(shares) != 1 {
			continue // the caller may not read it
		}
		if percent, _ := strconv.Atoi(shares[0]); percent > 50 {
			advice := fmt.Sprintf("if another column names the tests, run: assay measure set %s --test COLUMN", t.Name)
			all = append(all, failed("tests", advice, "column %s of %s is empty in %d %% of the results that were "+
				"looked at, so they have no test", m.Test, t.Name, percent))
		}
	}
	if len(all) == 0 {
		return []finding{passed("tests", "the results that you can read name their tests")}
	}
	return all
}
