package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func errCorrectsHeld(delivery schema.ID) error {
	return errs.New(errs.Conflict, "not-live", "delivery %s is held, so it cannot be corrected yet", delivery).
		WithHint("send the corrections after a steward has approved it, or mend the whole file and send that again")
}

// inheritFromAmended copies the slot and dialect of the delivery being corrected.
func (ld *load) inheritFromAmended(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	r := ld.req
	if h, ok := snap.Held(r.Amends); ok && !h.Rejected && t != nil && h.Delivery.Table == t.ID {
		return errCorrectsHeld(r.Amends)
	}
	d, ok := snap.Delivery(r.Amends)
	if !ok || t == nil || d.Table != t.ID {
		return errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s in table %q to correct",
			r.Amends, r.Table)
	}
	if !r.named() || r.Source == d.Source && calendar.Same(r.Period, d.Period) {
		r.Source, r.Period = d.Source, d.Period
	}
	if d.Rejected == 0 {
		return errs.New(errs.Conflict, "nothing-to-amend", "delivery %s has no rejected records", d.ID)
	}

	var err error
	if ld.amended, err = ld.writer.Receipts().Read(ctx, d); err != nil {
		return err
	}

	if err := r.Options.applyMapping(ld.amended.Mapping); err != nil {
		return err
	}
	inheritDialect(&r.Options.Options, &ld.amended.Dialect)
	return r.Options.Validate()
}

// inheritDialect fills in the options under which corrected lines are read like the file that rejected them.
func inheritDialect(o *dialect.Options, was *dialect.Dialect) {
	declared := dialect.Options{
		DateFormat:      was.DateFormat,
		TimestampFormat: was.TimestampFormat,
		DateFormats:     was.DateFormats,
		Decimals:        was.Decimals,
		TimeZone:        was.TimeZone,
		QuotedNull:      was.QuotedNull,
		Null:            was.Null,
		Thousands:       was.Thousands,
		Preset:          was.Preset,
	}
	if was.Decimal == "," {
		declared.Decimal = ","
	}
	if was.RoundPlaces {
		declared.Places = "round"
	}
	if was.CutSubseconds {
		declared.Subseconds = "cut"
	}
	if was.CutFlags {
		declared.Flags = "cut"
	}
	o.FillFrom(&declared)
	if was.Format != "" { // the rejects of JSON Lines and Parquet come back as JSON Lines
		return
	}

	layout := dialect.Options{Delimiter: was.Delimiter, Quote: "none", Header: "0", Skip: "0", Trailer: "0"}
	if was.Quote != "" {
		layout.Quote, layout.Escape = was.Quote, was.Escape
	}
	if was.Header != nil && *was.Header {
		layout.Header = "1"
	}
	o.FillFrom(&layout)
	o.InheritLayout(was)
}

// refuseStrayCorrections recognizes a download of rejects that is sent without amends=. Its few lines would otherwise
// replace the delivery that they are meant to complete.
func (ld *load) refuseStrayCorrections(snap *catalog.Snapshot, t *schema.Table, file *dialect.File) error {
	r := ld.req
	if file.Corrections || !r.named() || !file.Named() || len(file.Names) < 2 || file.Names[0] != dialect.ErrorColumn ||
		file.Ignores(0) || t.Column(dialect.ErrorColumn) >= 0 {
		return nil
	}

	earlier := snap.Slot(t.ID, r.Source, r.Period)
	if r.Period == "" { // a split has yet to find the period
		earlier = snap.LiveDeliveries(t.ID, r.Source)
	}
	for _, d := range slices.Backward(slices.Concat(earlier, slots.Held(snap, t.ID, r.Source, r.Period))) {
		if d.Rejected > snap.Amended(d) {
			return errs.New(errs.Meaning, "unknown-column", "the file begins with the column error, like the rejected "+
				"lines of delivery %s; nothing was loaded", d.ID).
				WithHint("to correct those lines, send the file with amends=%s (--amends on the command line); if it "+
					"has all rows of its period instead, remove that column", d.ID)
		}
	}
	return nil
}
