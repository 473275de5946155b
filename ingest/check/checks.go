package check

import (
	"encoding/json"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

// ChecksKind is the kind of catalog document that stores a table's Checks.
const ChecksKind = catalog.ChecksKind

// Checks are what a steward adds to the closed list of findings. Each compares a delivery with its source's previous
// period, and holds a file that fails it. The zero value declares none.
type Checks struct {
	// RowsChange is the allowed relative change in the number of rows, and 0 allows any. It replaces the rules by which
	// a month's size shows that it is half or doubled.
	RowsChange *float64 `json:"rows_change,omitempty"`

	NullsChange float64 `json:"nulls_change,omitempty"` // allowed change in a column's NULL fraction; 0 allows any
	NewCodes    bool    `json:"new_codes,omitempty"`    // hold new values in text columns with up to 100 distinct ones
	Ranges      bool    `json:"ranges,omitempty"`       // hold numbers outside the old range by more than its width
}

func (c *Checks) areDeclared() bool {
	return c.RowsChange != nil && *c.RowsChange > 0 || c.NullsChange > 0 || c.NewCodes || c.Ranges
}

// Validate rejects out-of-range settings.
func (c *Checks) Validate() error {
	switch {
	case c.RowsChange != nil && !(0 <= *c.RowsChange && *c.RowsChange <= 1000):
		return errs.New(errs.Meaning, "bad-checks", "rows_change=%v is not 0 to 1000", *c.RowsChange)
	case !(0 <= c.NullsChange && c.NullsChange <= 1):
		return errs.New(errs.Meaning, "bad-checks", "nulls_change=%v is not 0 to 1", c.NullsChange)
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

// storedChecks is the document of any release. Those before 0.7 wrote every member, also where it had its default.
type storedChecks struct {
	Checks
	OnBreach     string `json:"on_breach"`
	HoldWarnings bool   `json:"hold_warnings"`
}

// declared returns what a steward has chosen. A former default counts as a choice only if the steward has had the table
// hold files for it, as opposed to a table that only warned, or that got its checks from a sample's set-up.
func (s *storedChecks) declared() Checks {
	c := s.Checks
	if s.OnBreach == "" || s.OnBreach == "hold" && !s.HoldWarnings {
		return c
	}
	if c.RowsChange != nil && *c.RowsChange == 0.5 {
		c.RowsChange = nil
	}
	if c.NullsChange == 0.2 {
		c.NullsChange = 0
	}
	c.NewCodes, c.Ranges = false, false
	return c
}

// Of returns the checks that a steward has declared for a table. own is false if there are none.
func Of(snap *catalog.Snapshot, table uint32) (c Checks, own bool, err error) {
	var stored storedChecks
	doc, _ := snap.Document(ChecksKind, table, "")
	if err := storedjson.Decode(doc.Body, &stored, "the table's checks"); err != nil {
		return Checks{}, true, errs.As(err).WithHint("have a steward set the table's checks again")
	}
	c = stored.declared()
	return c, c != Checks{}, nil
}
