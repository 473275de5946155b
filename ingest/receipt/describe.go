package receipt

import (
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// New describes accepted rows, whether they came from a file or a statement. It takes the ID, source, period and
// SHA256 from d.
func New(d *catalog.Delivery, target *infer.Target, totals *sink.Totals) *Receipt {
	r := &Receipt{
		DeliveryID: d.ID, Table: target.Table.Name, Source: d.Source, Period: d.Period, SHA256: d.SHA256,
		RecordsIn: totals.Rows + totals.Excluded, Accepted: totals.Rows, Excluded: totals.Excluded,
		LoadedAt: time.Now().UTC().Truncate(time.Microsecond),
		Segments: []Segment{}, Warnings: append([]string{}, target.Warnings...),
	}
	codes := totals.Profile.CodeSets()
	for i, c := range target.Table.Columns {
		r.Columns = append(r.Columns, Column{
			Name:     c.Name,
			Type:     c.Type,
			Nulls:    totals.Nulls[i],
			Hash:     totals.Hashes[i],
			Codes:    codes[i],
			Form:     target.Form(i),
			Evidence: target.Evidence(i),
		})
	}
	return r
}

// AddSegments lists the segments, and derives the range of each numeric column from their bounds.
func (r *Receipt) AddSegments(segments []schema.Segment, t *schema.Table) {
	for i := range segments {
		s := &segments[i]
		r.Segments = append(r.Segments, Segment{ID: s.ID, Rows: s.Rows, Bytes: s.Bytes, SHA256: s.SHA256})
	}
	r.SetRanges(segments, t)
}

// SetRanges derives the range of each numeric column from the bounds of segments.
func (r *Receipt) SetRanges(segments []schema.Segment, t *schema.Table) {
	for i, column := range t.Columns {
		if column.Type.IsNumeric() {
			r.Columns[i].setRange(segments, column)
		}
		if column.ID == t.Subject.Column { // the next period's warnings would quote patients' numbers
			r.Columns[i].Min, r.Columns[i].Max = "", ""
		}
	}
}

func (c *Column) setRange(segments []schema.Segment, column schema.Column) {
	var lo, hi schema.Value
	for i := range segments {
		if infer.IsExact(column.Type) {
			c.Whole = max(c.Whole, infer.StoredDigits(&segments[i], column))
		}

		b, ok := segments[i].Bound(column.ID)
		if !ok || b.Min.Null || b.Max.Null {
			continue
		}
		if c.Min == "" || b.Min.Compare(lo) < 0 {
			lo, c.Min = b.Min, b.Min.String()
		}
		if c.Max == "" || b.Max.Compare(hi) > 0 {
			hi, c.Max = b.Max, b.Max.String()
		}
	}
}

// Delivery returns the part of the catalog's record that repeats the receipt: the delivery's identity and its counts.
func (r *Receipt) Delivery(table uint32) catalog.Delivery {
	return catalog.Delivery{
		ID: r.DeliveryID, Table: table, Source: r.Source, Period: r.Period, Named: r.Source != "" || r.Period != "",
		SHA256: r.SHA256, LoadedAt: r.LoadedAt.UnixMicro(),
		BytesIn: r.BytesIn, RecordsIn: r.RecordsIn, WideLines: r.WideLines,
		Accepted: r.Accepted, Rejected: r.Rejected, Excluded: r.Excluded, Blank: r.Blank, Header: r.Header,
		Ledger: catalog.Ledger{
			Text: r.Ledger.Text, Accepted: r.Ledger.Accepted, Rejected: r.Ledger.Rejected, Skipped: r.Ledger.Skipped,
			Preamble: r.Preamble, Trailer: r.Trailer,
		},
	}
}
