package receipt

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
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
	Differences []Difference `json:"differences"`
}

// Difference is one way in which a delivery differs from earlier ones.
type Difference struct {
	Kind finding.Kind `json:"-"` // of the finding that it amounts to; empty if it is only worth a note

	Check  string `json:"check"` // rows, same_rows, nulls, codes, range; unit, median, tests; replaced_...
	Column string `json:"column,omitempty"`
	Test   string `json:"test,omitempty"`   // of a unit or median
	Period string `json:"period,omitempty"` // with which that test was compared
	Before string `json:"before"`
	Now    string `json:"now"`
	Text   string `json:"text"`
}

// AddLoss reports a finding by which some rows stop counting, or count twice, and records their number.
func (r *Receipt) AddLoss(check string, rows int64, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	kind := finding.DroppedResults
	switch check {
	case "repeated_keys":
		kind = finding.CollidingKeys
	case "also_inserted":
		kind = finding.DoubledMonth
	}
	r.Findings = append(r.Findings, finding.Finding{Kind: kind, Text: text})
	r.recordLoss(check, rows, text)
}

// WarnOfLoss is AddLoss for a replacement that its sender has asked for, and that therefore is not held.
func (r *Receipt) WarnOfLoss(check string, rows int64, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !r.Rehearsal {
		text += "; to get the earlier rows back, run: assay delivery revert " + r.DeliveryID.String()
	}
	r.recordLoss(check, rows, text)
}

func (r *Receipt) recordLoss(check string, rows int64, text string) {
	r.Warnings = append(r.Warnings, text)
	r.Losses = append(r.Losses, Difference{Check: check, Before: "0", Now: strconv.FormatInt(rows, 10), Text: text})
}

// MarkFindings adds the side file by which package coverage knows an unusual delivery, if r has any finding.
func MarkFindings(draft *storage.Draft, r *Receipt) error {
	if len(r.Findings) == 0 {
		return nil
	}

	var kinds []finding.Kind
	for _, f := range r.Findings {
		if !slices.Contains(kinds, f.Kind) {
			kinds = append(kinds, f.Kind)
		}
	}
	return draft.File(coverage.BreachFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(kinds) })
}

// Results is what a delivery did to the results of its source when it was loaded into a table with a key.
type Results struct {
	supersede.Counts
	Reach   int      `json:"reach"`                 // in periods; -1 for all
	From    string   `json:"looked_from,omitempty"` // it also looked at the periods of its dates
	To      string   `json:"looked_to,omitempty"`
	Periods []string `json:"periods"` // with whose deliveries it was compared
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
