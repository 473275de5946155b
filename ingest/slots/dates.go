package slots

import (
	"fmt"
	"math"
	"regexp"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// DateCheck detects a file in which no row has a date within its period. It stops at the first row that does, so it
// costs a correct file next to nothing.
type DateCheck struct {
	period     calendar.Period
	first, end int64       // the period, in days since 1970
	columns    []dateRange // empty once the check has passed
}

// dateRange is the range of days seen in one column.
type dateRange struct {
	column int
	name   string
	lo, hi int64
}

const secondsPerDay = 24 * 60 * 60

// birthDate matches the columns whose dates are unrelated to the period.
var birthDate = regexp.MustCompile(`(?i)birth|born|^dob|geb|naiss|nacim|nasc`)

// NewDateCheck checks the temporal columns that have a field in the file. A free-form period always passes.
func NewDateCheck(period string, table *schema.Table, fields []int) *DateCheck {
	p, ok := calendar.Parse(period)
	if !ok {
		return &DateCheck{}
	}
	c := &DateCheck{period: p, first: p.First().Unix() / secondsPerDay, end: p.End().Unix() / secondsPerDay}
	for i, column := range table.Columns {
		if column.Type.IsTemporal() && fields[i] >= 0 && !birthDate.MatchString(column.Name) {
			c.columns = append(c.columns, dateRange{column: i, name: column.Name, lo: math.MaxInt64, hi: math.MinInt64})
		}
	}
	return c
}

// Observe examines a batch.
func (c *DateCheck) Observe(b *batch.Batch) {
	for i := range c.columns {
		r := &c.columns[i]
		v := b.Cols[r.column]
		for row := range b.Len {
			if v.IsNull(row) {
				continue
			}
			day := v.Int64(row)
			if v.Type.Kind == schema.Timestamp {
				day = schema.DayOf(day)
			}
			if c.first <= day && day < c.end {
				c.columns = nil
				return
			}
			r.lo, r.hi = min(r.lo, day), max(r.hi, day)
		}
	}
}

// Warning returns "" if a row was within the period, or if there were no dates.
func (c *DateCheck) Warning() string {
	for _, r := range c.columns {
		if r.lo <= r.hi {
			return fmt.Sprintf("no row has a date in period %s: column %q ranges from %s to %s; check the file "+
				"and period=", c.period, r.name, schema.IntValue(schema.TypeDate, r.lo),
				schema.IntValue(schema.TypeDate, r.hi))
		}
	}
	return ""
}
