package check

import (
	"encoding/json"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// ChecksKind is the kind of catalog document that stores a table's Checks.
const ChecksKind = catalog.ChecksKind

// Checks configures the comparison of a delivery with its source's previous period.
type Checks struct {
	RowsChange  float64 `json:"rows_change"`  // allowed relative change in row count; 0 disables
	NullsChange float64 `json:"nulls_change"` // allowed change in a column's NULL fraction; 0 disables
	NewCodes    bool    `json:"new_codes"`    // flag new values in text columns with up to 100 distinct ones
	Ranges      bool    `json:"ranges"`       // flag numbers outside the old range by more than its width
	OnBreach    string  `json:"on_breach"`    // "warn", or "hold" for approval

	HoldWarnings bool `json:"hold_warnings,omitempty"` // hold a file for any warning, not only for a breach
}

// Defaults returns the checks for tables that have none. They only warn.
func Defaults() Checks {
	return Checks{RowsChange: 0.5, NullsChange: 0.2, NewCodes: true, Ranges: true, OnBreach: "warn"}
}

// Holds reports whether a finding can hold a delivery for approval.
func (c *Checks) Holds() bool { return c.OnBreach == "hold" || c.HoldWarnings }

// Validate rejects out-of-range settings.
func (c *Checks) Validate() error {
	switch {
	case c.RowsChange < 0 || c.RowsChange > 1000 || c.RowsChange != c.RowsChange:
		return errs.New(errs.Meaning, "bad-checks", "rows_change=%v is not 0 to 1000", c.RowsChange)
	case c.NullsChange < 0 || c.NullsChange > 1 || c.NullsChange != c.NullsChange:
		return errs.New(errs.Meaning, "bad-checks", "nulls_change=%v is not 0 to 1", c.NullsChange)
	case c.OnBreach != "warn" && c.OnBreach != "hold":
		return errs.New(errs.Meaning, "bad-checks", "on_breach=%q is neither warn nor hold", c.OnBreach)
	}
	return nil
}

// Body returns the JSON stored in the catalog.
func (c *Checks) Body() string {
	text, err := json.Marshal(c)
	if err != nil {
		panic("BUG: ingest: checks do not marshal: " + err.Error())
	}
	return string(text)
}

// Of returns a table's checks. own is false if they are the defaults.
func Of(snap *catalog.Snapshot, table uint32) (c Checks, own bool, err error) {
	c = Defaults()
	doc, ok := snap.Document(ChecksKind, table, "")
	if !ok {
		return c, false, nil
	}
	if err := storedjson.Decode(doc.Body, &c, "the table's checks"); err != nil {
		return Defaults(), true, errs.As(err).WithHint("have a steward set the table's checks again")
	}
	return c, true, nil
}

// ReasonsToHold returns the findings on a receipt for which the checks hold a delivery to table t.
func (c *Checks) ReasonsToHold(r *receipt.Receipt, t *schema.Table) (reasons []string) {
	switch {
	case c.HoldWarnings:
		for _, warning := range r.Warnings {
			reasons = append(reasons, r.WithoutCells(warning)) // more people see the reason than the file's lines
		}
	case c.OnBreach == "hold":
		for _, d := range r.Breaches() {
			// These two checks are newer than on_breach=hold, and must not hold files that used to load.
			onlyWarns := d.Check == scaleCheck || d.Check == zerosCheck && !t.Protected
			if !onlyWarns {
				reasons = append(reasons, d.Text)
			}
		}
	}
	return reasons
}
