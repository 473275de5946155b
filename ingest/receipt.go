package ingest

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Receipt is the result of a load. docs/loading.md describes its fields.
type Receipt struct {
	DeliveryID   schema.ID             `json:"delivery_id"`
	Table        string                `json:"table"`
	Source       string                `json:"source"`
	Period       string                `json:"period"`
	FileName     string                `json:"filename,omitempty"`
	SentBy       string                `json:"sent_by,omitempty"`
	SHA256       schema.Digest         `json:"sha256"` // of the decoded bytes, or of the records of a Cut
	Cut          *Cut                  `json:"cut,omitempty"`
	AsCut        *schema.Digest        `json:"cut_sha256,omitempty"` // see digestAsCut
	BytesIn      int64                 `json:"bytes_in"`
	RecordsIn    int64                 `json:"records_in"`
	WideLines    int64                 `json:"wide_lines,omitempty"` // from which the records came
	Accepted     int64                 `json:"accepted"`
	Rejected     int64                 `json:"rejected"`
	Blank        int64                 `json:"blank"`
	Header       int64                 `json:"header"`
	Preamble     int64                 `json:"preamble"` // lines skipped before the header
	Trailer      int64                 `json:"trailer"`  // records skipped after the data
	Ledger       ByteLedger            `json:"ledger"`
	Columns      []ReceiptColumn       `json:"columns"`
	Segments     []ReceiptSegment      `json:"segments"`
	Replaced     *schema.ID            `json:"replaced"`
	Amends       *schema.ID            `json:"amends,omitempty"`
	Amended      int64                 `json:"amended"` // rejects corrected by live deliveries
	AmendedBy    []schema.ID           `json:"amended_by,omitempty"`
	Corrects     reject.Lines          `json:"corrects,omitempty"` // the rejected lines of Amends
	Outside      *slots.Outside        `json:"outside_period,omitempty"`
	CatalogIndex uint64                `json:"catalog_index"`
	Duplicate    bool                  `json:"duplicate"`
	State        string                `json:"state,omitempty"`      // held or rejected; the rows are not live
	HeldFor      string                `json:"held_for,omitempty"`   // why it is held, or was rejected
	Comparison   *Comparison           `json:"comparison,omitempty"` // with the source's previous period
	Losses       []Difference          `json:"losses,omitempty"`     // against what it replaces
	List         *roster.Counts        `json:"list,omitempty"`       // if the table is a list of people
	Results      *Results              `json:"results,omitempty"`    // if the table has a key
	Months       []Month               `json:"months,omitempty"`     // of a rolling export
	ProposedKey  []string              `json:"proposed_key,omitempty"`
	Rehearsal    bool                  `json:"rehearsal,omitempty"`
	LoadedAt     time.Time             `json:"loaded_at"`
	Dialect      dialect.Dialect       `json:"dialect"`
	Member       string                `json:"member,omitempty"`        // of a ZIP archive
	Sheet        string                `json:"sheet,omitempty"`         // of a workbook
	HeaderLine   string                `json:"header_line,omitempty"`   // verbatim
	Aside        []dialect.SkippedLine `json:"aside,omitempty"`         // first lines of preamble and trailer
	Problems     []reject.Problem      `json:"problems,omitempty"`      // rejects by column and reason
	RejectLines  int64                 `json:"reject_lines,omitempty"`  // physical lines in the rejects
	FirstRejects []reject.Record       `json:"first_rejects,omitempty"` // at most reject.MaxFirst
	Statement    *StatementNote        `json:"statement,omitempty"`     // set if SQL produced the rows
	Deleted      int64                 `json:"deleted,omitempty"`       // by later statements and erasures
	Excluded     int64                 `json:"excluded,omitempty"`      // records of erased people
	Changes      []ReceiptChange       `json:"changes,omitempty"`       // later statements, oldest first
	Mapping      map[string]string     `json:"mapping,omitempty"`       // columns=, source_column= and period_column=
	Fixed        []string              `json:"fixed,omitempty"`         // what a table's first load decided
	Warnings     []string              `json:"warnings"`                // values or rows may be wrong
	Notes        []string              `json:"notes,omitempty"`         // how the file was read
	Aftermath    []string              `json:"aftermath,omitempty"`     // of a revert, for earlier statements
	Record       *StoredRecord         `json:"source_record,omitempty"` // as of this delivery
	Seen         *Seen                 `json:"seen,omitempty"`          // a steward has looked at the breaches

	Remembered      bool `json:"columns_remembered,omitempty"` // Mapping was confirmed with an earlier file
	DecimalDeclared bool `json:"decimal_declared,omitempty"`   // Dialect.Decimal is not just the default
	KeepsDeletions  bool `json:"keeps_deletions,omitempty"`    // of a file that has left
	LinesWithheld   bool `json:"lines_withheld,omitempty"`     // the reader may not see rejected and skipped lines
}

// ByteLedger accounts for every byte of the UTF-8 text: Text = Accepted + Rejected + Skipped.
type ByteLedger struct {
	Text     int64 `json:"text_bytes"`
	Accepted int64 `json:"accepted_bytes"`
	Rejected int64 `json:"rejected_bytes"`
	Skipped  int64 `json:"aside_bytes"` // byte order mark, preamble, header, blank lines, trailer
}

// ReceiptColumn describes a stored column. Hash covers the accepted rows.
type ReceiptColumn struct {
	Name  string            `json:"name"`
	Type  schema.Type       `json:"type"`
	Nulls int64             `json:"nulls"`
	Hash  schema.ColumnHash `json:"hash"`
	Whole int               `json:"whole_digits,omitempty"` // maximum integer digits; guides widening
	Min   string            `json:"min,omitempty"`          // numeric columns only
	Max   string            `json:"max,omitempty"`
	Codes sink.CodeSet      `json:"codes,omitempty"`
	Form  *infer.ColumnForm `json:"form,omitempty"` // number or date format proven by the cells

	Evidence []dialect.Evidence `json:"evidence,omitempty"` // the reasons for Type and Form
}

// ReceiptSegment identifies a written segment.
type ReceiptSegment struct {
	ID     schema.ID     `json:"id"`
	Rows   int64         `json:"rows"`
	Bytes  int64         `json:"bytes"`
	SHA256 schema.Digest `json:"sha256"`
}

// receiptFile is the side file that stores a receipt, except for the fields that come from the catalog.
const receiptFile = catalog.ReceiptFile

// fromCatalog fills in the fields decided by the commit.
func (r *Receipt) fromCatalog(d *catalog.Delivery) {
	r.CatalogIndex = d.Added
	r.Replaced = nil
	if len(d.Replaced) > 0 {
		id := d.Replaced[len(d.Replaced)-1]
		r.Replaced = &id
	}
}

// addSegments lists the segments and derives the range of each numeric column from their bounds.
func (r *Receipt) addSegments(segments []schema.Segment, t *schema.Table) {
	for i := range segments {
		s := &segments[i]
		r.Segments = append(r.Segments, ReceiptSegment{ID: s.ID, Rows: s.Rows, Bytes: s.Bytes, SHA256: s.SHA256})
	}
	r.setRanges(segments, t)
}

func (r *Receipt) setRanges(segments []schema.Segment, t *schema.Table) {
	for i, column := range t.Columns {
		if column.Type.IsNumeric() {
			r.Columns[i].setRange(segments, column)
		}
		if column.ID == t.Subject.Column { // the next period's warnings would quote them
			r.Columns[i].Min, r.Columns[i].Max = "", ""
		}
	}
}

func (c *ReceiptColumn) setRange(segments []schema.Segment, column schema.Column) {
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

func (r *Receipt) encode(w io.Writer) error { return json.NewEncoder(w).Encode(r) }

// newReceipt describes the accepted rows, whether they came from a file or a statement.
func (ld *load) newReceipt(target *infer.Target, totals *sink.Totals) *Receipt {
	r := &Receipt{
		DeliveryID: ld.id, Table: target.Table.Name, Source: ld.req.Source, Period: ld.req.Period, SHA256: ld.sha,
		RecordsIn: totals.Rows + totals.Excluded, Accepted: totals.Rows, Excluded: totals.Excluded,
		LoadedAt: time.Now().UTC().Truncate(time.Microsecond),
		Segments: []ReceiptSegment{}, Warnings: append([]string{}, target.Warnings...),
	}
	codes := totals.Profile.CodeSets()
	for i, c := range target.Table.Columns {
		r.Columns = append(r.Columns, ReceiptColumn{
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

// receipt describes a finished conversion, except for its segments.
func (c *conversion) receipt() *Receipt {
	req, counts := c.ld.req, &c.reader.Counts
	r := c.ld.newReceipt(c.target, c.totals)
	r.BytesIn, r.RecordsIn = c.ld.body.Bytes(), counts.Records
	if c.file.Wide != nil {
		r.WideLines = counts.Lines()
	}
	r.Ledger = c.byteLedger()
	r.FileName, r.SentBy = keptFileName(req.FileName), c.ld.sender.Principal().Name
	if req.isCut() {
		req.part.describeCut(r)
	}
	r.AsCut = c.ld.digestAsCut()

	r.Dialect, r.DecimalDeclared = c.file.Dialect, c.file.DecimalDeclared
	r.Member, r.Sheet = c.ld.body.Member, c.ld.body.Sheet
	r.Blank = counts.Blank
	r.Header, r.HeaderLine = counts.Header, c.file.HeaderLine
	r.Preamble, r.Trailer = c.file.BaseLine, counts.Trailer
	r.Aside = slices.Concat(c.file.Preamble, c.reader.Trailer)

	r.Rejected, r.RejectLines = c.rejects.Count, c.rejects.Lines
	r.Problems, r.FirstRejects = c.rejects.Kinds, c.firstRejects()
	if !req.Amends.IsZero() {
		r.Amends, r.Corrects = &req.Amends, c.corrected
	}

	r.Mapping, r.Remembered = req.Options.columnParams(), c.ld.recalled
	if c.target.Version == 0 {
		r.Fixed = req.fixedChoices(c.target.Table, c.totals)
	}
	if req.Source != "" && req.Amends.IsZero() {
		r.Record = c.nextRecord(r)
	}
	c.addWarnings(r)
	c.remarkOnRecord(r)
	c.warnOfMissingResults(r)
	c.warnOfOtherUnits(r)
	c.sortRemarks(r)
	return r
}

// firstRejects returns the rejects that a receipt quotes, each with the place of its faulty cell.
func (c *conversion) firstRejects() []reject.Record {
	first := slices.Clone(c.rejects.First)
	if len(first) == 0 {
		return first
	}

	editor := c.editor()
	for i := range first {
		first[i].CellSpan = editor.Locate(&first[i])
	}
	return first
}

func (c *conversion) editor() *reject.Editor {
	return reject.EditorOf(c.file.AsSent(), c.target.Table, c.file.FieldsAsSent(c.target.Fields))
}

// keptFileName returns a name without its folders, which say more about the sender's machine than about the file.
func keptFileName(name string) string {
	name = name[strings.LastIndexAny(name, `/\`)+1:]
	return truncate(strings.ToValidUTF8(name, "\uFFFD"), MaxSlotNameBytes)
}

func (c *conversion) addWarnings(r *Receipt) {
	req := c.ld.req
	r.Warnings = append(r.Warnings, c.ld.body.Warnings...)
	r.Notes = append(r.Notes, c.ld.body.Notes...)
	r.Warnings = append(r.Warnings, c.ld.notes...)
	r.Warnings = append(r.Warnings, c.reader.Findings().Warnings...)
	outside, warning := c.totals.Dates.Result()
	r.Outside = outside
	if warning = c.adviseOnDates(outside, warning); warning != "" {
		r.Warnings = append(r.Warnings, warning)
	}
	c.adviseWiderTypes(r)
	if r.Excluded > 0 {
		r.warn("%s", describeExcluded(r.Excluded, "record"))
		if req.isRolling() { // each export repeats them, and would be held for it
			c.target.Weigh(convert.Routine, r.Warnings[len(r.Warnings)-1])
		}
	}
	if req.Options.MaxRejects.tolerates(r.RejectLines, r.RecordsIn) {
		r.warn("%d of %d records %s rejected and not loaded: more than 1%%, but a small file may have up to %d "+
			"rejects by default; correct them with amends=, or set max_rejects=0 to refuse such files", r.Rejected,
			r.RecordsIn, req.tense(plural.Pick(r.Rejected, "was", "were"), "would be"), smallFileRejects)
	}

	if n := r.Trailer; n > 0 && req.Options.Trailer == "" {
		r.warn("the last %s set aside as a trailer; declare trailer=0 if that is wrong",
			plural.Pick(n, "record was", fmt.Sprintf("%d records were", n)))
		if previous := c.ld.memory.previous; previous != nil && previous.Trailer >= n {
			c.target.Weigh(convert.Routine, r.Warnings[len(r.Warnings)-1])
		}
	}
	if nulls := slices.Min(c.totals.Nulls); nulls > 0 && c.file.EmptyLinesAreNull() {
		r.warn("the file has one column, so an empty line is a record: %d of %d NULL", nulls, r.Accepted)
	}
}

func (r *Receipt) warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}
