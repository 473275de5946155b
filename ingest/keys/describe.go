package keys

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Describe adds to the file's receipt what it does to the results of its source.
func (c *FileComparison) Describe(r *receipt.Receipt) {
	t := c.File.Table
	r.LoadedAt = time.UnixMicro(c.File.Delivery.LoadedAt).UTC()
	r.Results = &receipt.Results{Counts: c.Counts, Reach: schema.ReachAll, Periods: append([]string{}, c.Periods...)}
	if p, ok := calendar.Parse(r.Period); ok && t.Key.Reach != schema.ReachAll {
		r.Results.Reach = t.Key.Reach
		r.Results.From, r.Results.To = p.Add(-t.Key.Reach).String(), p.Add(t.Key.Reach).String()
	}

	key := strings.Join(t.KeyNames(), ", ")
	if n := c.Repeated - c.Divided; check.LosesMany(n, r.Accepted) {
		r.AddLoss("repeated_keys", n, "%d of %d rows do not count, because later rows of "+
			"this file have the same key (%s); if they are other results, the key needs more columns",
			n, r.Accepted, key)
	}
	c.describeStatements(r)
	if n := c.Divided; n > 0 {
		r.AddLoss("repeated_keys", n, "this export has results under dates of several "+
			"months; the last line of each counts, which leaves out %s here; if they are other results, the key (%s) "+
			"needs more columns", plural.Count(n, "row"), key)
	}
	if c.lacksSource {
		r.Warn("this file names no source, so its keys were not compared with any source's; if it has the results " +
			"of one, revert it and send it with source=")
	}
	if _, dated := calendar.Parse(r.Period); c.Outdated > 0 && !dated {
		r.Warn("files with a calendar period come first, and have other versions of %s; to amend them, send this "+
			"file with period= and mode=append", plural.Count(c.Outdated, "result"))
	}
}

// ReasonToHold returns why a steward must approve the file, or "". A key that names another patient than before is
// either a correction or a reused number, and only a person can tell which.
func (c *FileComparison) ReasonToHold() string {
	reason := c.describeReused()
	if c.disowned == 0 {
		return reason
	}
	erased := fmt.Sprintf("this file gives %s of another patient to a patient who was erased; approve the delivery to "+
		"withdraw what it corrects, and decline it if the laboratory reuses its numbers",
		plural.Count(c.disowned, "result"))
	return strings.TrimSuffix(erased+"; "+reason, "; ")
}

func (c *FileComparison) describeReused() string {
	if c.Reused == 0 {
		return ""
	}
	if c.Revived == c.Reused {
		return fmt.Sprintf("this file brings back %s that may have been erased or deleted under another patient or "+
			"key; approve the delivery if that is right", plural.Count(c.Revived, "result"))
	}
	return fmt.Sprintf("the key (%s) of %s names another patient than before; approve the delivery if it corrects "+
		"the patient, and decline it and add a column to the key if the laboratory reuses its numbers",
		strings.Join(c.File.Table.KeyNames(), ", "), plural.Count(c.Reused, "result"))
}

// describeStatements reports where the file meets the work of a DELETE, UPDATE or INSERT.
func (c *FileComparison) describeStatements(r *receipt.Receipt) {
	if n := c.StillDeleted; n > 0 {
		text := receipt.DescribeStillDeleted(n)
		mostlyDeleted := c.File.Export == nil && 2*n > r.Accepted
		if c.startsAfresh || mostlyDeleted { // the sender may expect the rows to return
			r.Warn("%s", text)
		} else { // a cumulative source repeats them for ever
			r.Notes = append(r.Notes, text)
		}
	}
	if d := c.OutrankedBy; d != nil {
		r.Warn("%s of this file stayed out, because of a DELETE in a file for %s that has since been reverted or "+
			"replaced; if that DELETE only cleared a wrong period, have a steward revert delivery %s",
			plural.Count(c.Outranked, "result"), cmp.Or(d.Export, d.Period), d.ID)
	}
	if n := c.Undeleted; n > 0 {
		r.AddLoss("undeleted", n, "this file brings back %s that a DELETE had removed; if "+
			"that still applies, run the statement again", plural.Count(n, "result"))
	}
	if n := c.Overwritten; n > 0 {
		r.AddLoss("overwritten", n, "this file overwrites %s that an UPDATE has changed; "+
			"if that still applies, run the statement again", plural.Count(n, "result"))
	}
	if n := c.AlsoInserted; n > 0 {
		r.AddLoss("also_inserted", n, "this file has %s that an INSERT has added too, and "+
			"both rows count; %s", plural.Count(n, "result"), adviceOnInserted)
	}
}
