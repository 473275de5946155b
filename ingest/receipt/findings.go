package receipt

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Find reports a finding, which holds the file for a steward, and warns of it.
func (r *Receipt) Find(kind finding.Kind, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.Warnings = append(r.Warnings, text)
	r.Findings = append(r.Findings, finding.Finding{Kind: kind, Text: text})
}

// Comparison compares a delivery with its source's previous period.
type Comparison struct {
	Delivery    schema.ID    `json:"delivery_id"` // the earlier delivery; zero if that was only rehearsed
	Period      string       `json:"period"`
	Rows        int64        `json:"rows"`
	Differences []Difference `json:"differences"` // breaches of the table's checks
}

// Difference is one breach of a check.
type Difference struct {
	Check  string `json:"check"` // rows, nulls, codes, range, scale, zeros; unit, median; replaced_...
	Column string `json:"column,omitempty"`
	Test   string `json:"test,omitempty"`   // of a unit or median
	Period string `json:"period,omitempty"` // with which that test was compared
	Before string `json:"before"`
	Now    string `json:"now"`
	Text   string `json:"text"`
}

// Breaches returns the findings for which a table may hold the delivery: its losses, then its differences.
func (r *Receipt) Breaches() []Difference {
	return slices.Concat(r.Losses, cmp.Or(r.Comparison, &Comparison{}).Differences)
}

// AddLoss records a breach by which some rows stop counting, or count twice, and warns of it.
func (r *Receipt) AddLoss(check string, rows int64, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.Warnings = append(r.Warnings, text)
	r.Losses = append(r.Losses, Difference{Check: check, Before: "0", Now: strconv.FormatInt(rows, 10), Text: text})
}

// MarkBreaches adds the side file by which package coverage knows an unusual delivery, if r has any breach.
func MarkBreaches(draft *storage.Draft, r *Receipt) error {
	if len(r.Breaches()) == 0 {
		return nil
	}

	var checks []string
	for _, d := range r.Breaches() {
		if !slices.Contains(checks, d.Check) {
			checks = append(checks, d.Check)
		}
	}
	return draft.File(coverage.BreachFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(checks) })
}

// Results is what a delivery did to the results of its source when it was loaded into a table with a key.
type Results struct {
	supersede.Counts
	Reach   int      `json:"reach"`                 // in periods; -1 for all
	From    string   `json:"looked_from,omitempty"` // it also looked at the periods of its dates
	To      string   `json:"looked_to,omitempty"`
	Periods []string `json:"periods"` // with whose deliveries it was compared
}

// Seen records that a steward has looked at a delivery's breaches or notation, and found nothing to do.
type Seen struct {
	By string    `json:"by,omitempty"`
	At time.Time `json:"at"`
}

// SeenOf returns a steward's mark on a delivery, or nil.
func SeenOf(snap *catalog.Snapshot, d *catalog.Delivery) (seen *Seen, _ error) {
	doc, _ := snap.Document(catalog.SeenKind, d.Table, d.ID.String())
	if err := storedjson.Decode(doc.Body, &seen, "the steward's mark on delivery %s", d.ID); err != nil {
		return nil, errs.As(err).WithHint("have a steward mark it again: assay delivery seen %s", d.ID)
	}
	return seen, nil
}

// DescribeExcluded says that n rows or records of erased people were not stored.
func DescribeExcluded(n int64, noun string) string {
	return plural.Count(n, noun) + " of erased people " + plural.Pick(n, "is", "are") + " left out"
}

// DescribeStillDeleted says that a file repeats n deleted results, and how to bring them back.
func DescribeStillDeleted(n int64) string {
	return fmt.Sprintf("this file repeats %s, which %s deleted; to bring a result back, send its line in a file of "+
		"its own, for the latest period, with force=1 and mode=append; if the DELETE was a mistake, a steward can "+
		"revert it, or the delivery in the state deletions if there is one",
		plural.Count(n, "deleted result"), plural.Pick(n, "stays", "stay"))
}
