package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// SourceRecord says how one source writes its files for a table. It never holds a guess. DESIGN.md says where its
// parts are stored, and why.
type SourceRecord struct {
	Habits
	Mapping *Mapping     `json:"mapping,omitempty"` // a steward's, which comes first
	Headers []Remembered `json:"headers,omitempty"`
	Version string       `json:"version,omitempty"` // if an edit has it, the record must not have changed since
}

// Habits is the part of a source's record that its files add to.
type Habits struct {
	Options  map[string]string   `json:"options,omitzero"`  // as the sender declared them
	Notation map[string]Notation `json:"notation,omitzero"` // by column
}

// Notation is how a source writes the numbers or dates of one column.
type Notation struct {
	Decimal    string `json:"decimal,omitempty"`
	Thousands  string `json:"thousands,omitempty"`
	DateFormat string `json:"date_format,omitempty"`
	Basis      string `json:"basis,omitempty"` // declared, proved or unconfirmed
}

// The values of Notation.Basis.
const (
	basisDeclared    = "declared"
	basisProved      = "proved"
	basisUnconfirmed = "unconfirmed" // inferred by a release that let one cell decide
)

// StoredRecord is what a receipt holds of its source's record.
type StoredRecord struct {
	Habits
	Edit  string   `json:"edit,omitempty"`  // identifies the latest edit that it includes
	Usual []string `json:"usual,omitempty"` // see remarkKey

	Mapped map[string]string `json:"mapped,omitempty"` // the options that the file got from the mapping
	Scales map[string]Scale  `json:"scales,omitempty"` // of its columns

	PaddedTo int `json:"padded_to,omitempty"` // the digits of its patients' numbers, if zeros fill them
}

func notationFrom(f convert.Form, t schema.Type, basis string) Notation {
	described := cmp.Or(infer.DescribeForm(f), &infer.ColumnForm{})
	n := Notation{Decimal: described.Decimal, Thousands: described.Thousands, Basis: basis}
	n.DateFormat = cmp.Or(described.DateFormat, described.TimestampFormat)
	if t.Kind == schema.Timestamp {
		n.DateFormat = cmp.Or(described.TimestampFormat, n.DateFormat)
	}
	return n
}

func (n Notation) isEmpty() bool { return n.Decimal == "" && n.DateFormat == "" }

func (n Notation) form() (convert.Form, error) {
	return (&infer.ColumnForm{Decimal: n.Decimal, Thousands: n.Thousands, DateFormat: n.DateFormat}).Parse()
}

// String returns the equivalent load options.
func (n Notation) String() string {
	form, _ := n.form() // checked before it was stored
	return form.String()
}

// latestFile finds the live delivery that a source has sent last, and returns nil if there is none. If its receipt is
// lost, the error comes with one of the deliveries before it.
func (l *Loader) latestFile(
	ctx context.Context, snap *catalog.Snapshot, table uint32, source string,
) (_ *catalog.Delivery, _ *Receipt, failure error) {
	const maxTries = 3
	var files []*catalog.Delivery
	inTurn, ofStatement := 0, statementOptions()
	for d := range snap.Deliveries(table) {
		isFile := d.Amends.IsZero() && d.Options != ofStatement && d.RecordsIn > 0 && !d.KeepsDeletions()
		if d.Source != source || d.Removed != 0 || !isFile {
			continue
		}
		if files = append(files, new(*d)); d.Changed.IsZero() { // a rewritten one is listed too early
			inTurn++
		}
		if inTurn == maxTries {
			break
		}
	}

	slices.SortStableFunc(files, func(a, b *catalog.Delivery) int { return cmp.Compare(b.LoadedAt, a.LoadedAt) })
	for _, d := range files[:min(len(files), maxTries)] {
		r, err := l.decodeReceipt(ctx, d)
		if err == nil {
			return d, r, failure
		}
		failure = err
	}
	return nil, nil, failure
}

// recordOf returns a source's record, and the receipt of its latest file. If that cannot be read, the error comes with
// what is known without it.
func (l *Loader) recordOf(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record StoredRecord, _ *Receipt, _ error) {
	d, r, err := l.latestFile(ctx, snap, t.ID, source)
	if r != nil {
		record = r.recordFor(d, t)
	}
	switch doc, _ := recordDocumentOf(snap, t, source); {
	case r == nil && doc.Kept != nil:
		record.Habits, record.Edit = *doc.Kept, doc.Edit
	case doc.Edit != "" && doc.Edit != record.Edit:
		record.Habits, record.Edit = doc.Habits, doc.Edit
	}
	return record, r, err
}

// recordFor returns the record in the receipt of d, under the names that the columns have in t.
func (r *Receipt) recordFor(d *catalog.Delivery, t *schema.Table) StoredRecord {
	stored := r.Record
	if stored == nil {
		stored = &StoredRecord{Habits: r.earlierRecord()}
	}
	record := *stored
	record.Notation = map[string]Notation{}
	for i, c := range r.Columns {
		n, known := stored.Notation[c.Name]
		if !known {
			continue
		}
		at := t.Column(c.Name) // a retyped column has another ID
		if len(d.ColumnBytes) == len(r.Columns) && t.ColumnByID(d.ColumnBytes[i].Column) >= 0 {
			at = t.ColumnByID(d.ColumnBytes[i].Column)
		}
		if at >= 0 {
			record.Notation[t.Columns[at].Name] = n
		}
	}
	return record
}

// earlierRecord derives a record from the receipt of a release that kept none.
func (r *Receipt) earlierRecord() Habits {
	declared := dialect.Options{TimeZone: r.Dialect.TimeZone, Null: r.Dialect.Null}
	if charset := r.Dialect.Charset; !strings.HasPrefix(charset, "utf") && charset != "windows-1252" {
		declared.Charset = charset // no other is ever detected
	}
	return Habits{Options: declared.Parameters(), Notation: r.notations(basisUnconfirmed)}
}

// notations tells how each column of a delivery was read. What was not declared gets the given basis.
func (r *Receipt) notations(basis string) map[string]Notation {
	all, priors := map[string]Notation{}, priorsOf(r)
	for _, c := range r.Columns {
		n := notationFrom(priors[c.Name].Form, c.Type, basis)
		readWithPoint := func(e dialect.Evidence) bool { return e.What == "decimal" && e.Value == "." }
		if n.isEmpty() && c.Type.IsNumeric() && (r.DecimalDeclared || slices.ContainsFunc(c.Evidence, readWithPoint)) {
			n.Decimal = "."
		}
		if r.declares(c) {
			n.Basis = basisDeclared
		}
		if c.Type.IsNumeric() {
			n.Thousands = cmp.Or(n.Thousands, r.Dialect.Thousands)
		}
		if !n.isEmpty() && r.showsNotation(c) {
			all[c.Name] = n
		}
	}
	return all
}

// showsNotation is false for the numbers of a workbook, whose separators are those of its rendering as text.
func (r *Receipt) showsNotation(c ReceiptColumn) bool { return r.Sheet == "" || !c.Type.IsNumeric() }

// declares reports whether an option gave a column its notation.
func (r *Receipt) declares(c ReceiptColumn) bool {
	d := &r.Dialect
	lists := func(list string) bool {
		return strings.Contains(strings.ToLower("|"+list), strings.ToLower("|"+c.Name+":"))
	}
	if c.Type.IsNumeric() {
		return r.DecimalDeclared || d.Decimal == "," || d.Thousands != "" || lists(d.Decimals)
	}
	inferred := c.Form != nil && c.Form.DateFormat != ""
	return lists(d.DateFormats) || d.DateFormat+d.TimestampFormat != "" && !inferred
}

// SourceRecord returns what is known of a source. The caller checks who may see it.
func (l *Loader) SourceRecord(ctx context.Context, t *schema.Table, source string) (SourceRecord, error) {
	return l.sourceRecordIn(ctx, l.cfg.Catalog.Snapshot(), t, source)
}

func (l *Loader) sourceRecordIn(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, source string,
) (record SourceRecord, _ error) {
	stored, _, err := l.recordOf(ctx, snap, t, source)
	if err != nil {
		return record, err
	}
	record.Habits = stored.Habits
	if record.Mapping, err = mappingFor(snap, t, source); err != nil {
		return record, err
	}

	decisive := []any{record.Habits, record.Mapping}
	for _, s := range rememberedOf(snap, t, source) {
		record.Headers, decisive = append(record.Headers, s.Remembered), append(decisive, s.Header, s.Columns)
	}
	text, err := json.Marshal(decisive)
	record.Version = fmt.Sprintf("%.8x", sha256.Sum256(text))
	return record, err
}
