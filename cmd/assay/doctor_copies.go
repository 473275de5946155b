package main

import (
	"context"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/storage/schema"
)

// checkCopies lists the tables that may hold patients' rows which no opt-out or erasure reaches.
func checkCopies(ctx context.Context, c *client.Client) (all []finding) {
	names, err := firstColumn(ctx, c, "SELECT DISTINCT object FROM assay.exposure WHERE way IN ('copy', 'grant') AND "+
		"INSTR(note, "+schema.QuoteText(exposure.UnknownOrigin)+") > 0 ORDER BY 1")
	if err != nil {
		return []finding{skipped("copies", "%s", err)}
	}
	for _, name := range names {
		all = append(all, todo("copies", "drop it and make it again, unless it holds only totals of many patients",
			"the origin of %s is unknown, so opt-outs and erasures may miss its rows", name))
	}
	if len(all) == 0 {
		return []finding{passed("copies", "the origin of every copy of patients' rows is known")}
	}
	return all
}
