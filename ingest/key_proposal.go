package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
)

// maxRepeatDeliveries is how many of its source's latest deliveries a file is searched in.
const maxRepeatDeliveries = 13

// sampleForRepeats returns nil unless the file could repeat results of its source without a key noticing it.
func (c *conversion) sampleForRepeats() *supersede.Sample {
	ld, target, t := c.ld, c.target, c.target.Table
	_, offline := ld.loader.cfg.Store.(noStore)
	if t.HasKey() && ld.columnsOfResult(target) == nil {
		return nil
	}
	if t.Reference || target.Version == 0 || !ld.req.named() || !ld.req.Amends.IsZero() || offline {
		return nil
	}
	fields := slices.Clone(target.Fields)
	if c.generated != nil {
		fields[c.generated.column] = c.file.Width // sampled as if it were one more field
	}
	return supersede.NewSample(t, fields, ld.req.Period)
}

// columnsOfResult returns the ordinals of the patient, time, test and value, by which a result is recognized under
// another number. It returns nil if the table or the file lacks one.
func (ld *load) columnsOfResult(target *infer.Target) []int {
	t := target.Table
	m, _ := measure.Of(ld.snapshot(), t)
	columns := []int{t.ColumnByID(t.Subject.Column), t.Column(m.Time), t.Column(m.Test), t.Column(m.Value)}
	if slices.ContainsFunc(columns, func(i int) bool { return i < 0 || target.Fields[i] < 0 }) {
		return nil
	}
	return columns
}

// warnOfRepeats warns of a file that evidently repeats earlier results, and proposes a key if the table has none.
func (c *conversion) warnOfRepeats(ctx context.Context, snap *catalog.Snapshot, r *Receipt) {
	ld, t := c.ld, c.target.Table
	if c.keys != nil && c.keys.New == 0 {
		return
	}
	if c.repeats == nil || ld.heals != nil || !ld.sender.DeliveryFilter(t)(r.Source) {
		return
	}
	req, replaced := ld.loader.committer.Keys().Request(snap, t, supersede.Load), c.replacedDeliveries(snap)
	for d := range snap.DeliveriesOf(t.ID, r.Source) {
		isReplaced := func(o *catalog.Delivery) bool { return o.ID == d.ID }
		if d.Removed != 0 || d.SHA256 == r.SHA256 || slices.ContainsFunc(replaced, isReplaced) {
			continue
		}
		if req.Staying = append(req.Staying, d); len(req.Staying) == maxRepeatDeliveries {
			break
		}
	}

	if t.HasKey() {
		c.warnOfRenumbered(ctx, req, r)
		return
	}

	rows, key, err := c.repeats.Repeats(ctx, req)
	if err != nil {
		ld.loader.cfg.Logger.Warn("cannot look for repeated results", "delivery", ld.id, "error", err)
	}
	if r.ProposedKey = key; rows > 0 {
		r.Find(finding.DoubledMonth, "this file repeats at least %s of the source's other files, and each counts "+
			"twice; to count a result once, have a steward check and run: ALTER TABLE %s ADD PRIMARY KEY (`%s`)",
			plural.Count(rows, "result"), naming.QuoteTable(t), strings.Join(key, "`, `"))
	}
}

func (c *conversion) warnOfRenumbered(ctx context.Context, req supersede.Request, r *Receipt) {
	n, err := c.repeats.Renumbered(ctx, req, c.ld.columnsOfResult(c.target), c.keys.Known)
	if err != nil {
		c.ld.loader.cfg.Logger.Warn("cannot look for repeated results", "delivery", c.ld.id, "error", err)
	}
	if n > 0 && c.generated != nil {
		r.Find(finding.DoubledMonth, "this file repeats at least %s of the source's other files, with the same "+
			"patient, time, test and value, and each counts twice; a source without keys must send each result in "+
			"one file only", plural.Count(n, "result"))
	} else if n > 0 {
		r.Find(finding.DoubledMonth, "this file repeats at least %s of the source's other files under a new key "+
			"(%s), with the same patient, time, test and value, and each counts twice; export them with their "+
			"earlier numbers", plural.Count(n, "result"), strings.Join(c.target.Table.KeyNames(), ", "))
	}
}

// warnOfSharedKeys warns of different results under one key. The last one counts, but the order of lines proves little.
func (c *conversion) warnOfSharedKeys(file *check.File, r *Receipt) {
	if c.keys != nil && file.IsNews("shared key", c.keys.Differing) {
		r.Find(finding.CollidingKeys, "%s %s not count, because a later line has the same key (%s) and other cells; "+
			"if these are different results, the key needs more columns",
			c.roles.Describe(c.keys.Differing, c.keys.FirstDiffering),
			plural.Pick(c.keys.Differing, "does", "do"), strings.Join(c.target.Table.KeyNames(), ", "))
	}
}
