package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// adoptEquivalent looks for a delivery of the same bytes whose different options produced the same rows. The load
// adopts its options digest, so the catalog sees a duplicate. Comparing outcomes covers every option that changes
// nothing, including for deliveries already stored.
func (c *conversion) adoptEquivalent(ctx context.Context, snap *catalog.Snapshot) error {
	ld, table := c.ld, c.target.Table.ID
	all := snap.FindBytes(table, ld.req.slot(), ld.sha)
	slices.SortStableFunc(all, func(a, b *catalog.Delivery) int { // live deliveries first
		return cmp.Compare(min(a.Removed, 1), min(b.Removed, 1))
	})

	for _, d := range all {
		if d.Options == ld.options {
			return nil
		}
		if d.Purged {
			continue
		}

		before, err := ld.writer.Receipts().Read(ctx, d)
		same := d.Removed == 0 && d.RecordsIn == c.reader.Counts.Records // all there is to compare if it is lost
		if err == nil {
			same = c.hasRowsOf(before) || ld.restatesLayout(c.file, d, before)
		} else if !loss.Confirmed(err) {
			return err
		}
		if same {
			ld.options = d.Options
			return nil
		}
		if d.Removed == 0 && d.Deleted > 0 {
			c.target.Warnings = append(c.target.Warnings, fmt.Sprintf(
				"delivery %s has the same bytes, read with other options; its deleted rows %s back",
				d.ID, ld.req.tense("are now", "would be")))
		}
		if d.Removed == 0 && !ld.req.replaces() && !allDeleted(d) {
			c.target.Find(finding.DoubledMonth, fmt.Sprintf(
				"delivery %s has the same bytes, read with other options; both count until one is reverted: "+
					"assay delivery revert %[1]s", d.ID))
		}
	}
	return nil
}

// sameRows reports whether two readings of the same bytes gave the same rows.
func sameRows(before, now *Receipt) bool {
	if before.RecordsIn != now.RecordsIn || before.Rejected != now.Rejected {
		return false
	}
	a, b := before.Dialect, now.Dialect
	a.Trailer, b.Trailer = nil, nil // the number of records covers it
	sameDialect := reflect.DeepEqual(a, b)

	return !slices.ContainsFunc(now.Columns, func(c receipt.Column) bool {
		i := slices.IndexFunc(before.Columns, func(o receipt.Column) bool { return o.Name == c.Name })
		if i < 0 {
			return c.Nulls != now.Accepted
		}
		old := before.Columns[i]
		// A hash ignores the order of rows, and exchanging day and month may only permute the dates.
		differs := old.Hash != c.Hash || c.Type.IsTemporal() && conflict(timeFormats(a, old), timeFormats(b, c))
		if old.Type != c.Type || differs && len(before.Changes) > 0 { // widened or updated since
			return !sameDialect
		}
		return differs
	})
}

// timeFormats returns the formats of dates and timestamps that were proven or declared for a column.
func timeFormats(d dialect.Dialect, c receipt.Column) [2]string {
	form := cmp.Or(c.Form, &infer.ColumnForm{})
	return [2]string{cmp.Or(form.DateFormat, d.DateFormat), cmp.Or(form.TimestampFormat, d.TimestampFormat)}
}

func conflict(a, b [2]string) bool {
	differ := func(x, y string) bool { return x != "" && y != "" && x != y }
	return differ(a[0], b[0]) || differ(a[1], b[1])
}

// findDuplicate returns the original receipt if the content is live in its slot, and an error if it was superseded.
func (ld *load) findDuplicate(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) (*Receipt, error) {
	if err := ld.distinguishReading(ctx, snap, t); err != nil {
		return nil, err
	}
	return ld.findIdentical(ctx, snap, t)
}

// distinguishReading changes the load's identity if the same bytes were read contrary to an option that the digest does
// not show. The digest must stay as earlier releases computed it, and they took quote=none for no declaration.
func (ld *load) distinguishReading(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	if err := ld.distinguishList(ctx, snap, t); err != nil {
		return err
	}
	o := &ld.req.Options
	noQuote, noThousands := strings.EqualFold(o.Quote, "none"), strings.EqualFold(o.Thousands, "none")
	doubledQuotes := o.Quote == "" && o.Escape != "" && o.Escape != `\`
	usualQuote := o.Quote == `"`
	if !noQuote && !noThousands && !doubledQuotes && !usualQuote || ld.options != o.Digest() {
		return nil
	}

	distinct := deriveDigest(ld.options, fmt.Sprint(noQuote, noThousands, doubledQuotes))
	d, ok := snap.Find(t.ID, ld.req.slot(), ld.sha, ld.options)
	if !ok || d.Purged {
		if _, used := snap.Find(t.ID, ld.req.slot(), ld.sha, distinct); used {
			ld.options = distinct
		}
		return nil
	}

	before, err := ld.writer.Receipts().ReadOrSummary(ctx, d)
	if err != nil {
		return err
	}
	grouped := slices.ContainsFunc(before.Columns, func(c receipt.Column) bool {
		return c.Form != nil && c.Form.Thousands != ""
	})
	was := &before.Dialect
	ignoredQuotes := slices.ContainsFunc(before.Warnings, func(w string) bool {
		return strings.Contains(w, dialect.QuotesAsData)
	})
	quotesDiffer := noQuote && was.Quote != "" || usualQuote && ignoredQuotes || doubledQuotes && was.Escape == `\`
	switch {
	case !quotesDiffer && (!noThousands || !grouped):
	case d.Removed != 0 || ld.req.replaces():
		ld.options = distinct
	default: // appending it would double its rows
		ld.readOtherwise = true
	}
	return nil
}

func deriveDigest(options schema.Digest, tag string) schema.Digest {
	return sha256.Sum256(append(options[:], tag...))
}

// findIdentical is findDuplicate for a load whose options digest is settled.
func (ld *load) findIdentical(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) (*Receipt, error) {
	ld.skipDeleted(snap, t)
	d := catalog.Delivery{
		Table:   t.ID,
		Source:  ld.req.Source,
		Period:  ld.req.Period,
		Named:   ld.req.named(),
		SHA256:  ld.sha,
		Options: ld.options,
	}
	res, err := snap.DryRun(&catalog.CommitDelivery{
		Delivery:  d,
		Replace:   ld.req.replaces(),
		Force:     ld.req.Force,
		Expect:    t.Version,
		StartedAt: ld.startedAt(),
	})
	if e := errs.As(err); e != nil && e.Code == "superseded" {
		return nil, err
	}

	ld.heals = nil
	if err == nil && res.Duplicate && ld.loader.needsHealing(ctx, snap, res.Delivery) {
		ld.heals = res.Delivery
		return nil, nil
	}
	if err == nil && res.Duplicate && ld.rereads(snap, res.Delivery) {
		ld.distinguishFrom(res.Delivery)
		return nil, nil
	}
	if err == nil && res.Duplicate {
		r, err := ld.confirmDuplicate(ctx, res.Delivery, t.Name)
		if r != nil {
			r.Rehearsal = ld.req.Rehearse
		}
		if r != nil && ld.readOtherwise && len(r.Changes) == 0 {
			r.Warn("the file was loaded with other options; to have it read anew, send it again after: "+
				"assay delivery revert %s", r.DeliveryID)
		}
		return r, err
	}
	return nil, nil
}

// distinguishFrom changes the load's identity, so that the catalog does not see a duplicate of d.
func (ld *load) distinguishFrom(d *catalog.Delivery) {
	ld.options = deriveDigest(ld.options, string(d.ID[:]))
}

// confirmDuplicate returns the receipt of identical live content, once that is as durable as this request demands.
func (ld *load) confirmDuplicate(ctx context.Context, d *catalog.Delivery, table string) (*Receipt, error) {
	if err := ld.writer.EnsureReplicated(ctx, ld.durability, d); err != nil {
		return nil, err
	}
	if err := ld.awaitDurableCommit(ctx, d); err != nil {
		return nil, err
	}
	return ld.writer.Receipts().Duplicate(ctx, d, table)
}

// restatesLayout reports whether the load differs from a delivery of the same bytes only by declaring the layout that
// was detected then. The rows can still differ, because they also depend on the release and on the source's history.
func (ld *load) restatesLayout(file *dialect.File, d *catalog.Delivery, before *Receipt) bool {
	o := ld.req.Options
	for _, option := range []*string{&o.Header, &o.Delimiter, &o.Quote, &o.Escape, &o.Charset, &o.Skip} {
		*option = ""
	}
	now := file.Dialect
	now.QuotedNull = before.Dialect.QuotedNull // if declared, it is part of the digest
	return o.Digest() == d.Options && reflect.DeepEqual(now, before.Dialect)
}

// rereads reports whether force=1 reloads the live delivery d from its original file. That restores the spellings that
// a retype could not. It is ruled out by any DELETE or UPDATE, which it would undo.
func (ld *load) rereads(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	if !ld.req.Force || !ld.req.replaces() || snap.BeforeMoves(d).Changed.IsZero() {
		return false
	}
	for _, d := range snap.Slot(d.Table, d.Source, d.Period) {
		for ok := true; ok && !d.Changed.IsZero(); d, ok = snap.Delivery(d.Replaced[0]) {
			if change, _ := snap.Change(d.Changed); change.Kind != catalog.RetypeKind && !d.Moved || d.ErasedAt != 0 {
				return false
			}
		}
	}
	return true
}
