package report

import (
	"cmp"
	"fmt"

	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/raft/measure"
)

// Blueprint lists the columns of a sample with their types and roles.
func Blueprint(b *blueprint.Blueprint) string {
	return Table(b.Columns, []string{"column", "type", "role"}, func(c blueprint.Column) []any {
		return []any{printable(c.Heading), c.Type, printable(b.Describe(c))}
	})
}

// Created sums up the table that was made from a blueprint. platformZone is empty if the platform has none.
func Created(name string, b *blueprint.Blueprint, platformZone string, dryRun bool) string {
	verb, protection := "is", "protected"
	if dryRun {
		verb = "would be"
	}
	if b.Unprotected {
		protection = "not protected"
	}

	zone := cmp.Or(platformZone, "UTC")
	if b.HasZone() && b.Measure.TimeZone != measure.PlatformZone {
		zone = cmp.Or(b.Measure.TimeZone, zone)
	}
	return fmt.Sprintf("table %s %s created: %s, doubtful files are held, times are in %s\n",
		name, verb, protection, zone)
}
