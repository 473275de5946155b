package measure

import "github.com/assaydb/assay/storage/schema"

// Columns names the columns that make up a result. Only Test and Value are required.
type Columns struct {
	Test    string `json:"test"`
	Value   string `json:"value"`
	Unit    string `json:"unit,omitempty"`
	RefLow  string `json:"ref_low,omitempty"`
	RefHigh string `json:"ref_high,omitempty"`
	Name    string `json:"name,omitempty"` // of the test, as people call it
	Time    string `json:"time,omitempty"` // of sampling

	// TimeZone is the table's own, or "platform" to follow that. Declaring without it changes no zone.
	TimeZone string `json:"time_zone,omitempty"`
}

// Role is one member of Columns.
type Role struct {
	Name     string
	Column   *string
	Required bool
	Numeric  bool
	Temporal bool // if neither, it holds codes
}

// Roles is all that storing, resolving and validating know about the members.
func (c *Columns) Roles() []Role {
	return []Role{
		{Name: "test", Column: &c.Test, Required: true},
		{Name: "value", Column: &c.Value, Required: true, Numeric: true},
		{Name: "unit", Column: &c.Unit},
		{Name: "ref_low", Column: &c.RefLow, Numeric: true},
		{Name: "ref_high", Column: &c.RefHigh, Numeric: true},
		{Name: "name", Column: &c.Name},
		{Name: "time", Column: &c.Time, Temporal: true},
	}
}

// Without leaves out the columns that are hidden, by ID. It reports whether the required ones remain.
func (c Columns) Without(t *schema.Table, hidden map[uint32]bool) (Columns, bool) {
	for _, r := range c.Roles() {
		if i := t.Column(*r.Column); i < 0 || hidden[t.Columns[i].ID] {
			*r.Column = ""
		}
		if r.Required && *r.Column == "" {
			return Columns{}, false
		}
	}
	return c, true
}

// The columns of a standard view that have the standard where a result is mapped, and otherwise what was delivered.
const (
	BestCodeColumn  = "code_best"
	BestValueColumn = "value_best"
	BestUnitColumn  = "unit_best"
)

// InStandardView returns the columns that have the same roles in the table's standard view.
func (c Columns) InStandardView() Columns {
	c.Test, c.Value, c.Unit = BestCodeColumn, BestValueColumn, BestUnitColumn
	if c.RefLow != "" {
		c.RefLow = "ref_low_best"
	}
	if c.RefHigh != "" {
		c.RefHigh = "ref_high_best"
	}
	return c
}
