package ingest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// A list of people fails closed: a slip in a file must not lift an opt-out.

// OptOuts returns the platform's opt-out list for a table that obeys it; see roster.OptOuts.Set.
func (l *Loader) OptOuts(ctx context.Context, today *catalog.Snapshot, t *schema.Table, at uint64) (string, error) {
	return l.optOuts.Set(ctx, l.writer.Lists(today), t, at)
}

// Listed returns the opt-out list for a table as it was in a snapshot. Only the newest version is kept in memory.
func (l *Loader) Listed(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, isPast bool,
) (roster.Listed, error) {
	if isPast {
		return new(roster.OptOuts).Listed(ctx, l.writer.Lists(snap), t, 0)
	}
	return l.optOuts.Listed(ctx, l.writer.Lists(snap), t, 0)
}

// ReviewLists checks the lists of a new row policy for the context's principal; see roster.Lists.Review.
func (l *Loader) ReviewLists(ctx context.Context, snap *catalog.Snapshot, p *access.RowPolicy) ([]string, error) {
	skipped := func(list *schema.Table) ([]roster.Skipped, error) { return l.skippedLines(ctx, snap, list) }
	return l.writer.Lists(snap).Review(ctx, l.writer.Caller(ctx).Rights, p, skipped)
}

// CheckListOfRelease refuses a list that has lost an entry; see roster.Lists.CheckForRelease.
func (l *Loader) CheckListOfRelease(ctx context.Context, snap *catalog.Snapshot, list *schema.Table) error {
	skipped := func(list *schema.Table) ([]roster.Skipped, error) { return l.skippedLines(ctx, snap, list) }
	return l.writer.Lists(snap).CheckForRelease(ctx, l.writer.Caller(ctx).Rights, list, skipped)
}

// ListCovers compares two versions of a list; see roster.Reader.Covers.
func (l *Loader) ListCovers(ctx context.Context, all, some *catalog.Snapshot, list uint32, columns []uint32) bool {
	return roster.Reader(l.writer.Rows().Read).Covers(ctx, all, some, list, columns)
}

// followList returns nil unless the table is a list of people.
func (ld *load) followList(t *schema.Table) *roster.Change {
	return ld.writer.Lists(ld.snapshot()).NewChange(t, ld.req.Source)
}

// countEntries says on a receipt what its delivery does to a list.
func (ld *load) countEntries(ctx context.Context, change *roster.Change, t *schema.Table, r *Receipt) (err error) {
	req, snap := ld.req, ld.snapshot()
	replaces := func(slot catalog.Slot) bool {
		return req.replaces() && (!req.named() || slot.Source == req.Source && calendar.Same(slot.Period, req.Period))
	}
	if r.List, err = change.Compare(ctx, snap, ld.sender.Rights, replaces); err != nil {
		if !loss.Confirmed(err) {
			return err
		}
		r.List = nil // this file may be what replaces the lost entries
		return nil
	}
	if ld.keepsList(t) {
		r.List.Unmatched = change.Unmatched(ctx, snap, ld.sender.Rights)
	}
	return nil
}

// keepsList tells a list from a table of monthly results that some policy happens to read, such as diagnoses.
func (ld *load) keepsList(t *schema.Table) bool {
	return t.Reference || ld.req.Period == "" || len(t.Columns) <= 2
}

// checkList completes the receipt of a file for a list, and refuses one that may have lost an opt-out.
func (c *conversion) checkList(ctx context.Context, r *Receipt) error {
	if c.ld.heals != nil {
		return nil
	}
	t := c.target.Table
	if err := c.file.AsSent().CheckSkipped(c.ld.asList(t), c.reader.Trailer); err != nil || c.list == nil {
		return err
	}
	c.list.Headings = c.file.Headings
	if err := c.ld.countEntries(ctx, c.list, t, r); err != nil {
		return err
	}

	if c.lacksHeader(ctx) {
		return errs.New(errs.Meaning, "list-incomplete", "table %q is a list of people, and the file lacks a header, "+
			"so that its first entry was read as one; nothing was loaded", t.Name).
			WithHint("send it with header=0, or with header=1 if the first line is no entry")
	}

	removes := r.List == nil || r.List.Removed > 0
	if c.list.Hides && (removes || c.ld.keepsList(t)) {
		if flaw := c.flawOfList(r, removes); flaw != "" {
			return errs.New(errs.Meaning, "list-incomplete", "table %q is an opt-out list, and %s; nothing was loaded",
				t.Name, flaw).WithHint("mend the file and send it again, since a lost entry would show that patient")
		}
		if removes && c.list.Named == 0 && !c.ld.req.Force {
			return errs.New(errs.Conflict, "list-emptied", "table %q is an opt-out list, and a file without entries "+
				"would lift those that it replaces", t.Name).WithHint("if that is meant, send it again with force=1")
		}
		if c.list.DropsCarried && !c.ld.req.Force {
			return errs.New(errs.Conflict, "list-incomplete", "table %q has opt-outs that were carried over to a "+
				"patient's other number, and the file lacks them; nothing was loaded", t.Name).
				WithHint("add the entries WHERE _period = '%s' to the file, or lift them with force=1",
					roster.CarriedPeriod)
		}
	}
	if r.List != nil {
		describeList(r, c.list.Hides)
	}
	return nil
}

// lacksHeader reports whether the heading above a file's identifiers is itself an entry.
func (c *conversion) lacksHeader(ctx context.Context) bool {
	t := c.target.Table
	at := t.ColumnByID(c.list.Identifier)
	field := c.target.Fields[at]
	hasHeading := c.file.HasHeader && field >= 0 && field < len(c.file.Headings)
	if !hasHeading || c.ld.req.Options.Header != "" || !c.ld.keepsList(t) {
		return false
	}

	heading := c.file.Headings[field]
	if strings.EqualFold(heading, t.Columns[at].Name) { // the usual case, which is not worth a search
		return c.list.Resembles(heading)
	}
	return c.list.IsEntry(ctx, c.ld.snapshot(), c.ld.sender.Rights, heading)
}

// flawOfList says how a file may have lost entries, or returns "". removes says that some are no longer in it.
func (c *conversion) flawOfList(r *Receipt, removes bool) string {
	for i, column := range c.target.Table.Columns {
		decides := column.ID == c.list.Identifier || slices.Contains(c.list.Needed, column.Name)
		if decides && c.target.Fields[i] < 0 && c.totals.Nulls[i] > 0 {
			return fmt.Sprintf("the file has no column %q", column.Name)
		}
	}

	switch {
	case r.Rejected > 0:
		first := c.rejects.First[0]
		return fmt.Sprintf("%s cannot be read, first line %d: %s", plural.Count(r.Rejected, "record"), first.Line,
			first.Reason)
	case c.list.Nameless > 0 && !c.file.EmptyLinesAreNull():
		return "the file has " + plural.Count(c.list.Nameless, "record") + " without an identifier that fits its column"
	case c.list.Nameless > 0 && (removes || slices.ContainsFunc(c.target.Table.Columns, c.target.Table.IsCompanion)):
		return "the file has " + plural.Count(c.list.Nameless, "line") + " without an identifier that fits its column"
	case c.list.InHeader && !c.ld.req.Force:
		return "the file lacks a header, so that its first entry was read as one"
	case c.list.Swapped && !c.ld.req.Force && (r.List == nil || r.List.Unmatched == nil || *r.List.Unmatched > 0):
		return "the file has the source and the identifier of an entry in each other's column"
	case r.Trailer > 0 && c.ld.req.Options.Trailer == "":
		return "the end of the file looks like a trailer; declare trailer= if it is one"
	}
	return ""
}

func describeList(r *Receipt, hides bool) {
	text := fmt.Sprintf("entries of the list: %d added, %d removed", r.List.Added, r.List.Removed)
	if r.List.Unmatched != nil {
		text += fmt.Sprintf(", %d %s nobody", *r.List.Unmatched, plural.Pick(*r.List.Unmatched, "matches", "match"))
	}

	var advice string
	if r.List.Unmatched != nil && *r.List.Unmatched > 0 {
		advice += "; " + roster.UnmatchedAdvice
	}
	if hides && r.List.Removed > 0 {
		advice += "; those who were removed are no longer hidden"
	}
	if advice == "" {
		r.Notes = append(r.Notes, text)
	} else {
		r.Warn("%s%s", text, advice)
	}
}

// CheckListsSurvive refuses a new type for a column if an opt-out would no longer match it.
func (l *Loader) CheckListsSurvive(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, c schema.Column, to schema.Type,
) error {
	return l.rewriter.CheckListsSurvive(ctx, snap, t, c, to)
}
