package receipt

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Redact removes what the caller may not learn although it may see the delivery: hidden columns, the file's lines and
// the text of statements.
func (r *Receipt) Redact(c permit.Caller) {
	r.CatalogIndex = c.Index(r.CatalogIndex)
	r.Columns = slices.DeleteFunc(slices.Clone(r.Columns), func(column Column) bool {
		return schema.Column{Name: column.Name}.IsCarried() || c.HidesFormerColumn(r.DeliveryID, column.Name)
	})
	// A rehearsal is not found, nor is a delivery that is newer than its sender's snapshot.
	if _, err := c.RawLines(r.DeliveryID); errs.Is(err, errs.Denied) {
		r.withholdLines()
	}
	if r.Statement == nil && len(r.Changes) == 0 {
		return
	}

	// A statement can name other tables and hidden columns, and is recorded with every source that it touched.
	d, err := c.Delivery(r.DeliveryID)
	withText := err == nil && c.SeesStatements(d.Table)
	r.Statement.redact(withText)
	for _, change := range r.Changes {
		change.redact(withText)
	}
}

// redact always replaces the stored digest, against which guesses of the literals could be tested.
func (n *StatementNote) redact(withText bool) {
	switch {
	case n == nil:
	case withText:
		*n = *NewNote(n.Text, n.By)
	default:
		*n = StatementNote{By: n.By}
	}
}

// withholdLines removes the text of the file. The counts, reasons and line numbers in Problems remain.
func (r *Receipt) withholdLines() {
	r.LinesWithheld = r.Rejected > 0 || len(r.Aside) > 0
	r.FirstRejects, r.Aside = nil, nil
	if r.Question != nil {
		r.Question = r.Question.WithoutCells()
	}
	r.Record = nil    // it is for the source's senders and the table's managers
	r.HeaderLine = "" // it may be a record that was taken for a header
	if r.NothingToSend != "" {
		r.NothingToSend = "..." // the reason is free text, and may name a patient
	}

	for i, note := range r.Notes {
		r.Notes[i] = r.WithoutCells(note)
	}
	for i, warning := range r.Warnings {
		r.Warnings[i] = r.WithoutCells(warning)
	}
	for i, f := range r.Findings {
		r.Findings[i].Text = r.WithoutCells(f.Text)
	}
	for _, column := range r.Columns {
		for i, e := range column.Evidence {
			column.Evidence[i].Why = r.WithoutCells(e.Why)
		}
	}
}

var quotedText = regexp.MustCompile(`"([^"\\]|\\.)*"?`)

// WithoutCells empties the quotations in a message, except for the names of the table and its columns.
func (r *Receipt) WithoutCells(message string) string {
	return quotedText.ReplaceAllStringFunc(message, func(quoted string) string {
		text, _ := strconv.Unquote(quoted)
		if text == r.Table || slices.ContainsFunc(r.Columns, func(c Column) bool { return c.Name == text }) {
			return quoted
		}
		return `"..."`
	})
}
