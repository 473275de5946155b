package main

import (
	"context"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/profile"
)

// checkNotation lists the live deliveries whose numbers, dates or letters may have been misread.
func checkNotation(ctx context.Context, c *client.Client) (all []finding) {
	visible, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil || len(visible) == 0 {
		return []finding{skipped("notation", "there is no table that you can see")}
	}

	for _, t := range visible {
		doubtful, err := client.List[profile.Doubtful](ctx, c, tablePath(t.Name)+"/doubtful-deliveries")
		if err != nil {
			all = append(all, skipped("notation", "table %s: %s", t.Name, err))
		}
		for _, d := range doubtful {
			advice := "have the file sent again with decimal=, date_format= or encoding=; if its values are right, " +
				"declare that option with the source's next file, or in its record"
			all = append(all, failed("notation", advice, "table %s, source %q, period %q, delivery %s: %s",
				t.Name, d.Source, d.Period, d.Delivery, strings.Join(d.Reasons, "; ")))
		}
	}
	if len(all) == 0 {
		return []finding{passed("notation", "no delivery that you can see has a doubtful notation")}
	}
	return all
}
