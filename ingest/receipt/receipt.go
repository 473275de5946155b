package receipt

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Receipt is the account of one delivery. Every record is counted once:
// RecordsIn = Accepted + Rejected + Excluded + Deleted.
type Receipt struct {
	DeliveryID   schema.ID             `json:"delivery_id"`
	Table        string                `json:"table"`
	Source       string                `json:"source"`
	Period       string                `json:"period"`
	FileName     string                `json:"filename,omitempty"`
	SentBy       string                `json:"sent_by,omitempty"`
	SHA256       schema.Digest         `json:"sha256"` // of the decoded bytes, or of the records of a Cut
	Cut          *Cut                  `json:"cut,omitempty"`
	AsCut        *schema.Digest        `json:"cut_sha256,omitempty"` // the SHA256 that it would have as a Cut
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
	Columns      []Column              `json:"columns"`
	Segments     []Segment             `json:"segments"`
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
	Findings     []finding.Finding     `json:"findings,omitempty"`   // that hold it; each is a warning too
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
	Changes      []Change              `json:"changes,omitempty"`       // later statements, oldest first
	Mapping      map[string]string     `json:"mapping,omitempty"`       // the options that fill columns
	Fixed        []string              `json:"fixed,omitempty"`         // what a table's first load decided
	Warnings     []string              `json:"warnings"`                // values or rows may be wrong
	Notes        []string              `json:"notes,omitempty"`         // how the file was read
	Aftermath    []string              `json:"aftermath,omitempty"`     // of a revert, for earlier statements
	Record       *StoredRecord         `json:"source_record,omitempty"` // as of this delivery

	Question *Question `json:"question,omitempty"` // about the headings of a file that is kept

	Readers string `json:"readers,omitempty"` // who could read the table that this load has created

	NothingToSend string `json:"nothing_to_send,omitempty"` // the reason for which the period is declared empty

	NeedsMode       bool `json:"needs_mode,omitempty"`         // it is no correction of its period
	Remembered      bool `json:"columns_remembered,omitempty"` // Mapping was confirmed with an earlier file
	DecimalDeclared bool `json:"decimal_declared,omitempty"`   // Dialect.Decimal is not just the default
	KeepsDeletions  bool `json:"keeps_deletions,omitempty"`    // of a file that has left
	LinesWithheld   bool `json:"lines_withheld,omitempty"`     // the reader may not see rejected and skipped lines
}

// The states of a delivery that has never been live.
const (
	StateHeld     = "held"
	StateRejected = "rejected"
)

// ByteLedger accounts for every byte of the UTF-8 text: Text = Accepted + Rejected + Skipped.
type ByteLedger struct {
	Text     int64 `json:"text_bytes"`
	Accepted int64 `json:"accepted_bytes"`
	Rejected int64 `json:"rejected_bytes"`
	Skipped  int64 `json:"aside_bytes"` // byte order mark, preamble, header, blank lines, trailer
}

// Column describes a stored column. Hash covers the accepted rows.
type Column struct {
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

// Segment identifies a written segment.
type Segment struct {
	ID     schema.ID     `json:"id"`
	Rows   int64         `json:"rows"`
	Bytes  int64         `json:"bytes"`
	SHA256 schema.Digest `json:"sha256"`
}

// Cut is a receipt's record that its delivery has only some rows of the file. Lines are counted in the whole file.
type Cut struct {
	Column  string        `json:"column"`
	Records int64         `json:"file_records"`
	SHA256  schema.Digest `json:"file_sha256"`
}

// FileName names the side file that stores a receipt, except for the members that come from the catalog.
const FileName = catalog.ReceiptFile

// Encode writes the receipt as it is stored.
func (r *Receipt) Encode(w io.Writer) error { return json.NewEncoder(w).Encode(r) }

// File is the content of a receipt file. Tests is no member of Receipt, so no client ever gets it, and a rewritten
// delivery does not inherit a summary of rows that it no longer has.
type File struct {
	*Receipt
	Tests *drift.Summary `json:"test_summary,omitempty"`
}

// Encode writes the receipt together with the summary of its tests.
func (s File) Encode(w io.Writer) error { return json.NewEncoder(w).Encode(s) }

// Warn adds a warning.
func (r *Receipt) Warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}

// AllDeleted reports whether statements have deleted every row of the delivery.
func (r *Receipt) AllDeleted() bool { return r.Deleted > 0 && r.Accepted == 0 }

// SetCommit fills in the members that the commit of d has decided.
func (r *Receipt) SetCommit(d *catalog.Delivery) {
	r.CatalogIndex = d.Added
	r.Replaced = nil
	if len(d.Replaced) > 0 {
		r.Replaced = new(d.Replaced[len(d.Replaced)-1])
	}
}

// Origin describes the layout of the file from which the delivery's rejected lines came.
func (r *Receipt) Origin() *reject.Origin {
	ownsName := slices.ContainsFunc(r.Columns, func(c Column) bool {
		return strings.EqualFold(c.Name, dialect.ErrorColumn)
	})
	origin := &reject.Origin{Dialect: &r.Dialect, Header: r.HeaderLine, Labeled: r.Amends != nil && !ownsName}
	for _, c := range r.Columns {
		if base, _ := schema.SplitCompanionName(c.Name); base == "" {
			origin.Width++
		}
	}
	return origin
}

// RejectedLines returns how many records may be sent to correct the delivery.
func (r *Receipt) RejectedLines() int64 { return max(r.RejectLines, r.Rejected) }
