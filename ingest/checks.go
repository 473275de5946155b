package ingest

import (
	"encoding/json"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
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

// DefaultChecks returns the checks for tables that have none. They only warn.
func DefaultChecks() Checks {
	return Checks{RowsChange: 0.5, NullsChange: 0.2, NewCodes: true, Ranges: true, OnBreach: "warn"}
}

func (c *Checks) holds() bool { return c.OnBreach == "hold" || c.HoldWarnings }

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

// ChecksOf returns a table's checks. own is false if they are the defaults.
func ChecksOf(snap *catalog.Snapshot, table uint32) (c Checks, own bool, err error) {
	c = DefaultChecks()
	doc, ok := snap.Document(ChecksKind, table, "")
	if !ok {
		return c, false, nil
	}
	if err := json.Unmarshal([]byte(doc.Body), &c); err != nil {
		return c, true, errs.New(errs.Corrupt, "bad-checks", "the table's checks cannot be read: %w", err)
	}
	return c, true, nil
}
