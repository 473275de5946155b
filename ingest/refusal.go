package ingest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// betterTable returns the table with the fewest columns that the sender may load and that has one for every field.
func (ld *load) betterTable(file *dialect.File) (best *schema.Table) {
	snap := ld.snapshot()
	for _, t := range snap.Tables() {
		if !ld.sender.SeesTable(t) || ld.sender.Load(t.Name, ld.req.Source, schema.ID{}) != nil ||
			strings.EqualFold(t.Name, ld.req.Table) || t.IsView() || len(file.Headings) == 0 {
			continue
		}

		mapping, badMapping := profile.MappingFor(snap, t, ld.req.Source)
		confirmed, badColumns := profile.RememberedReading(snap, t, ld.req.Source, file.Headings)
		if badMapping != nil || badColumns != nil { // that table would refuse the file
			continue
		}
		var known profile.ColumnMap
		if mapping != nil {
			known = mapping.Columns
		}
		known = confirmed.Columns.Over(known)
		unknown := func(name string) bool {
			_, mapped := known[name]
			return !mapped && t.Column(strings.TrimSpace(name)) < 0
		}
		if !slices.ContainsFunc(file.Headings, unknown) && (best == nil || len(t.Columns) < len(best.Columns)) {
			best = t
		}
	}
	return best
}

// rereadsOnlyDelivery reports whether a manager is sending the one file of an inferred table again.
func (ld *load) rereadsOnlyDelivery(t *schema.Table) bool {
	snap := ld.snapshot()
	isLive := func(d *catalog.Delivery) bool { return d.Removed == 0 }
	return t.Inferred && ld.sender.CanOn(access.Manage, t) == nil && snap.Totals(t.ID).Deliveries == 1 &&
		slices.ContainsFunc(snap.FindBytes(t.ID, ld.req.slot(), ld.sha), isLive)
}

// alwaysDiagnosed is the number of rejects that are diagnosed even while the load is within its limit.
const alwaysDiagnosed = 200

// diagnose examines a chunk's rejects, unless there are many and the load is on course to succeed.
func (c *conversion) diagnose(chunk *rows.Chunk) {
	rejects := chunk.Result.Rejects
	total := c.rejects.Count + int64(len(rejects))
	if c.rejects.Count < alwaysDiagnosed || c.ld.req.Options.MaxRejects.Exceeded(total, c.reader.Counts.Lines()) {
		c.diagnosis.Examine(&chunk.Chunk, rejects)
		c.diagnosed += int64(len(rejects))
	}
}

// tooManyRejects returns the refusal of a load that is over its limit.
func (c *conversion) tooManyRejects() error {
	o, s := &c.ld.req.Options, &c.rejects.Summary
	rejected := fmt.Sprintf("%d of %s", s.Count, plural.Count(c.reader.Counts.Lines(), "record"))
	if s.Lines > s.Count {
		rejected += fmt.Sprintf(" (%d lines, joined by broken quotes)", s.Lines)
	}
	code := "too-many-rejects"
	text := fmt.Sprintf("%s %s rejected, more than max_rejects=%s",
		rejected, plural.Pick(s.Count, "was", "were"), o.MaxRejects)
	if o.BadRow == RejectFile {
		code, text = "bad-row", "a record was rejected and on_bad_row=reject_file"
	}

	text += "; nothing was loaded:"
	for _, r := range s.First {
		text += "\n  " + r.String()
	}
	if c.diagnosed < s.Count {
		text += "\nall records, by their first problem:" + s.String()
		text += fmt.Sprintf("\nall problems in %d of them:%s", c.diagnosed, &c.diagnosis.Problems)
	} else {
		text += "\nall problems, by column:" + c.diagnosis.Problems.String()
	}
	return c.withCommand(errs.New(errs.Limit, code, "%s", text))
}
