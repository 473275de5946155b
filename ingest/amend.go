package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// inheritFromAmended copies the slot and dialect of the delivery being corrected.
func (ld *load) inheritFromAmended(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	r := ld.req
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

	inherited := &profile.Mapping{Options: ld.amended.Mapping}
	if err := r.Options.applyMapping(inherited); err != nil {
		return err
	}

	was := ld.amended.Dialect
	if was.Format != "" {
		ld.inheritCellOptions(&was)
		return r.Options.Validate()
	}

	declared := dialect.Options{
		Delimiter:       was.Delimiter,
		Quote:           was.Quote,
		Escape:          was.Escape,
		DateFormat:      was.DateFormat,
		TimestampFormat: was.TimestampFormat,
		DateFormats:     was.DateFormats,
		Decimals:        was.Decimals,
		TimeZone:        was.TimeZone,
		QuotedNull:      was.QuotedNull,
		Null:            was.Null,
		Thousands:       was.Thousands,
		Header:          "0",
		Skip:            "0",
		Trailer:         "0",
	}
	if was.Quote == "" {
		declared.Quote, declared.Escape = "none", ""
	}

	if was.Header != nil && *was.Header {
		declared.Header = "1"
	}
	if was.Decimal == "," {
		declared.Decimal = ","
	}
	r.Options.FillFrom(&declared)
	r.Options.InheritLayout(&was)
	return r.Options.Validate()
}

// inheritCellOptions copies only the cell formats, since rejects of JSON Lines and Parquet come back as JSON Lines.
func (ld *load) inheritCellOptions(was *dialect.Dialect) {
	declared := dialect.Options{
		DateFormat:      was.DateFormat,
		TimestampFormat: was.TimestampFormat,
		DateFormats:     was.DateFormats,
		Decimals:        was.Decimals,
		TimeZone:        was.TimeZone,
		QuotedNull:      was.QuotedNull,
		Null:            was.Null,
		Thousands:       was.Thousands,
	}
	if was.Decimal == "," {
		declared.Decimal = ","
	}
	ld.req.Options.FillFrom(&declared)
}
