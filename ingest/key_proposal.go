package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
)

// maxRepeatDeliveries is how many of its source's latest deliveries a file is searched in.
const maxRepeatDeliveries = 13

// sampleForRepeats returns nil unless the file could repeat results of its source, and the table has no key.
func (ld *load) sampleForRepeats(target *infer.Target) *supersede.Sample {
	t := target.Table
	_, offline := ld.loader.cfg.Store.(noStore)
	if t.HasKey() || t.Reference || target.Version == 0 || !ld.req.named() || !ld.req.Amends.IsZero() || offline {
		return nil
	}
	return supersede.NewSample(t, target.Fields, ld.req.Period)
}

// proposeKey warns of a file that evidently repeats earlier results.
func (c *conversion) proposeKey(ctx context.Context, snap *catalog.Snapshot, r *Receipt) {
	ld, t := c.ld, c.target.Table
	if c.repeats == nil || ld.heals != nil || !ld.sender.DeliveryFilter(t)(r.Source) {
		return
	}
	req, replaced := ld.loader.committer.Keys().Request(snap, t, supersede.Load), c.replacedDeliveries(snap)
	for d := range snap.Deliveries(t.ID) {
		isReplaced := func(o *catalog.Delivery) bool { return o.ID == d.ID }
		if d.Source != r.Source || d.Removed != 0 || d.SHA256 == r.SHA256 || slices.ContainsFunc(replaced, isReplaced) {
			continue
		}
		if req.Staying = append(req.Staying, d); len(req.Staying) == maxRepeatDeliveries {
			break
		}
	}

	rows, key, err := c.repeats.Repeats(ctx, req)
	if err != nil {
		ld.loader.cfg.Logger.Warn("cannot look for repeated results", "delivery", ld.id, "error", err)
	}
	if r.ProposedKey = key; rows > 0 {
		r.Warn("this file repeats at least %s of the source's other files, and each counts twice; to count a result "+
			"once, have a steward check and run: ALTER TABLE %s ADD PRIMARY KEY (`%s`)",
			plural.Count(rows, "result"), naming.QuoteTable(t), strings.Join(key, "`, `"))
	}
}
