package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// SQL counts days in the platform's zone. So the first file of a table that declares no zone is read in the platform's,
// and its load declares that for all later files. A table that has files but no declaration has read them in UTC. It
// goes on doing so, or its months would disagree.

// zoneOfFiles returns the zone of the times for which nothing else names one, or "" for UTC. t is nil for a new table.
func zoneOfFiles(snap *catalog.Snapshot, t *schema.Table) (string, error) {
	zone, err := zoneToAdopt(snap, t)
	if err != nil || zone != "" || t == nil {
		return zone, err
	}
	return measure.ZoneOfFiles(snap, t)
}

// zoneToAdopt returns the platform's zone if the table has yet to declare that it follows it, or else "". t is nil for
// a new table.
func zoneToAdopt(snap *catalog.Snapshot, t *schema.Table) (string, error) {
	if t != nil {
		if declared, err := measure.DeclaredZone(snap, t); err != nil || declared != "" || hasReadFiles(snap, t) {
			return "", err
		}
	}
	settings, err := platform.Of(snap)
	if err != nil || settings.TimeZone == "UTC" {
		return "", err
	}
	return settings.TimeZone, nil
}

// hasReadFiles also counts the files that an approval or a revert may yet make live.
func hasReadFiles(snap *catalog.Snapshot, t *schema.Table) bool {
	for d := range snap.Deliveries(t.ID) {
		if stored.IsFile(d) {
			return true
		}
	}
	return slices.ContainsFunc(snap.HeldOf(t.ID), func(h *catalog.Held) bool {
		return !h.Rejected && !h.Delivery.HasQuestion() && stored.IsFile(&h.Delivery)
	})
}

// adoptZone makes sure that no other load finds the first file without the declaration. For an existing table it
// commits the declaration now, which does no harm if the load then fails. For a new table it returns the command, which
// must be committed with the delivery.
func (c *conversion) adoptZone(ctx context.Context) (catalog.Command, error) {
	committer, t := c.ld.loader.committer, c.target.Table
	isNew, existing := c.target.Version == 0, t
	if isNew {
		existing = nil
	}

	for attempt := 1; ; attempt++ {
		snap := committer.Snapshot() // not that of an enclosing transaction, which the declaration precedes
		if zone, err := zoneToAdopt(snap, existing); err != nil || zone == "" {
			return nil, err
		}
		declare, err := measure.FollowPlatform(snap, t)
		if err != nil || isNew {
			return declare, err
		}

		// After a conflict, another load or a steward has changed the declaration first.
		_, err = committer.Propose(ctx, declare)
		if !errcode.Is(err, errcode.DefinitionChanged) || attempt == maxAttempts {
			return nil, err
		}
	}
}
