package ingest

import (
	"context"
	"regexp"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// No line of a list of people is skipped on a guess; dialect.File.CheckSkipped enforces that. This file tells it which
// tables are lists, and finds the lines that were skipped before a table became one, or by an earlier version.

// asList returns nil unless the table, which may be nil, is a list of people.
func (ld *load) asList(t *schema.Table) *dialect.List {
	if t == nil {
		return nil
	}
	column, isList := ld.writer.Lists(ld.snapshot()).IdentifierOf(t)
	if !isList {
		return nil
	}
	return &dialect.List{Columns: []string{column}, Strict: t.OptOutList || ld.keepsList(t)}
}

// guessRemark matches the remarks about lines that were skipped on a guess. They are a receipt's only record of whether
// the sender had asked for that.
var guessRemark = regexp.MustCompile(`declare (skip=0|trailer=0|header_rows=\d+|header_join=1) if that is wrong`)

// guessedLines returns the lines that a delivery's load has set aside, if it has guessed at any.
func guessedLines(r *Receipt) (lines []roster.Skipped) {
	if !slices.ContainsFunc(slices.Concat(r.Warnings, r.Notes), guessRemark.MatchString) {
		return nil
	}
	for _, line := range r.Aside {
		cells := line.Cells(r.Dialect.Delimiter)
		if cells == nil {
			continue
		}
		if dialect.IsTotal(cells) { // its count would resemble a patient's number
			cells = cells[:1]
		}
		lines = append(lines, roster.Skipped{Delivery: r.DeliveryID, Line: line.Line, Cells: cells})
	}
	return lines
}

func skipsLines(d *catalog.Delivery) bool {
	return d.Header > 1 || d.Ledger.Preamble+d.Ledger.Trailer > 0
}

// skippedLines returns the guessedLines of a table's latest live deliveries.
func (l *Loader) skippedLines(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table,
) (lines []roster.Skipped, _ error) {
	const maxReceipts = 2000 // one from each hospital
	read := 0
	for d := range snap.Deliveries(t.ID) {
		if d.Removed != 0 || !skipsLines(d) {
			continue
		}
		r, err := l.writer.Receipts().Decode(ctx, d)
		if err != nil {
			return lines, err
		}
		lines = append(lines, guessedLines(r)...)
		if read++; read == maxReceipts {
			break
		}
	}
	return lines, nil
}

// distinguishList changes the identity of a list's file if an earlier load of the same bytes has skipped lines on a
// guess. Sending the file again would otherwise be a duplicate, and bring no lost entry back.
func (ld *load) distinguishList(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	if !ld.input.List.IsStrict() || ld.options != ld.req.Options.Digest() {
		return nil
	}

	distinct := deriveDigest(ld.options, "every line")
	if _, used := snap.Find(t.ID, ld.req.slot(), ld.sha, distinct); used {
		ld.options = distinct
		return nil
	}
	d, ok := snap.Find(t.ID, ld.req.slot(), ld.sha, ld.options)
	if !ok || d.Removed != 0 || !skipsLines(d) {
		return nil
	}
	before, err := ld.writer.Receipts().ReadOrSummary(ctx, d)
	if err == nil && len(guessedLines(before)) > 0 {
		ld.options = distinct
	}
	return err
}
