package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"slices"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/sources"
)

// checkTwins lists the sources whose codes differ only in case or blanks.
func checkTwins(ctx context.Context, c *client.Client) (all []finding) {
	twins, err := visibleSources(ctx, c)
	if err != nil {
		return []finding{skipped("sources", "%s", err)}
	}
	for _, pair := range twins.Pairs() {
		const advice = "revert the files of the wrong code and send them under the right one; if these are two " +
			"hospitals, have an administrator run: assay source add CODE --distinct-from OTHER"
		all = append(all, failed("sources", advice, "%q and %q differ only in case or blanks", pair[0], pair[1]))
	}
	if len(all) == 0 {
		return []finding{passed("sources", "each hospital that you can see has one code")}
	}
	return all
}

func visibleSources(ctx context.Context, c *client.Client) (*sources.Twins, error) {
	listed, err := client.List[sources.Source](ctx, c, "/v1/sources")
	if err != nil {
		return nil, err
	}

	const query = "SELECT DISTINCT source FROM assay.deliveries WHERE state IN ('live', 'held')"
	delivered, err := firstColumn(ctx, c, query)
	if err != nil {
		return nil, err
	}
	return sources.NewTwins(delivered, listed), nil
}

// firstColumn returns the values of a query that has one column.
func firstColumn(ctx context.Context, c *client.Client, query string) ([]string, error) {
	var body bytes.Buffer
	if _, err := c.Run(ctx, client.Statement{SQL: query, Format: "csv"}, &body); err != nil {
		return nil, err
	}
	records, err := csv.NewReader(&body).ReadAll()
	if err != nil {
		return nil, err
	}
	belowHeader := records[min(1, len(records)):]
	return slices.Concat(belowHeader...), nil
}
