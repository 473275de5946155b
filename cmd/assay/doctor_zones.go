package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// checkZones lists the tables that read their files in UTC without having declared it, while SQL counts days in another
// zone.
func checkZones(ctx context.Context, c *client.Client) (all []finding) {
	zone, err := platformZone(ctx, c)
	if err != nil {
		return []finding{skipped("zones", "%s", err)}
	}
	if zone == "UTC" {
		return nil
	}
	visible, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return []finding{skipped("zones", "%s", err)}
	}

	for _, t := range visible {
		if inUTC, err := readsTimesInUTC(ctx, c, t); err != nil {
			all = append(all, skipped("zones", "table %s: %s", t.Name, err))
		} else if inUTC {
			advice := fmt.Sprintf("if they have local times, run assay measure set %s --time-zone platform, and send "+
				"them again with --set tz=%s; if UTC is right, run assay measure set %[1]s --time-zone UTC",
				t.Name, zone)
			all = append(all, todo("zones", advice, "table %s reads the times of its files in UTC, but SQL counts "+
				"days in %s", t.Name, zone))
		}
	}
	return all
}

// readsTimesInUTC reports whether a table with times has loaded files and declares no zone.
func readsTimesInUTC(ctx context.Context, c *client.Client, t api.Table) (bool, error) {
	hasTimes := slices.ContainsFunc(t.Columns, func(c api.Column) bool { return c.Type.Kind == schema.Timestamp })
	takesLoads := t.Attached == nil && !t.Materialized && !t.Release
	if !hasTimes || !takesLoads {
		return false, nil
	}

	var declared measure.Columns
	err := c.Call(ctx, http.MethodGet, tablePath(t.Name)+"/measure?zone_suffices=1", nil, &declared)
	if p, ok := errors.AsType[*client.Problem](err); ok && p.Code == errcode.NoMeasure {
		err = nil
	}
	if err != nil || declared.TimeZone != "" {
		return false, err
	}

	deliveries, err := client.List[api.Delivery](ctx, c, tablePath(t.Name)+"/deliveries")
	return slices.ContainsFunc(deliveries, func(d api.Delivery) bool {
		isFile := d.BytesIn > 0 && d.RecordsIn > 0 // the rows of a statement have no bytes
		return isFile && !d.HasQuestion && d.State != "rejected"
	}), err
}
