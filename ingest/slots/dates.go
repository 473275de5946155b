package slots

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// DateCheck counts the rows that are dated outside their delivery's period.
type DateCheck struct {
	period  calendar.Period
	zone    *time.Location
	columns []dateColumn
}

// dateColumn summarizes the values of one checked column.
type dateColumn struct {
	schema.Column
	index      int
	first, end int64 // the period, in the column's unit

	dated, inside    int64
	earliest, latest int64 // maintained only while inside is 0
	days             DaySet
}

// Outside is the part of a delivery that is dated outside its period.
type Outside struct {
	Column string  `json:"column"` // of the file's date columns, the one with the most rows inside
	Rows   int64   `json:"rows"`
	Dated  int64   `json:"dated_rows"` // rows in which Column is not NULL
	Share  float64 `json:"share"`      // Rows / Dated
}

// toleratedShare lets a month include the samples of the day before it.
const toleratedShare = 0.05

// birthDate matches the columns whose dates are unrelated to the period.
var birthDate = regexp.MustCompile(`(?i)birth|born|^dob|geb|naiss|nacim|nasc`)

// NewDateCheck checks the temporal columns that have a field in the file. The period begins and ends in the load's time
// zone. A free-form period always passes.
func NewDateCheck(period string, table *schema.Table, fields []int, zone *time.Location) *DateCheck {
	p, ok := calendar.Parse(period)
	if !ok {
		return &DateCheck{}
	}

	c := &DateCheck{period: p, zone: cmp.Or(zone, time.UTC)}
	for i, column := range table.Columns {
		if column.Type.IsTemporal() && fields[i] >= 0 && !birthDate.MatchString(column.Name) {
			c.columns = append(c.columns, dateColumn{
				Column: column, index: i, earliest: math.MaxInt64, latest: math.MinInt64,
				first: c.startOf(p.First(), column.Type), end: c.startOf(p.End(), column.Type),
			})
		}
	}
	return c
}

func (c *DateCheck) startOf(day time.Time, t schema.Type) int64 {
	if t.Kind == schema.Date {
		return schema.DayOf(day.UnixMicro())
	}
	return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, c.zone).UnixMicro()
}

func (c *DateCheck) formatDay(value int64, t schema.Type) string {
	if t.Kind == schema.Date {
		return schema.IntValue(t, value).String()
	}
	return time.UnixMicro(value).In(c.zone).Format(time.DateOnly)
}

// Observe counts the rows of a batch.
func (c *DateCheck) Observe(b *batch.Batch) {
	for i := range c.columns {
		column := &c.columns[i]
		v := b.Cols[column.index]
		if column.inside > 0 && (v.Enc == batch.Flat || v.Enc == batch.Dict) {
			column.count(v)
			continue
		}

		for row := range b.Len {
			if v.IsNull(row) {
				continue
			}
			value := v.Int64(row)
			column.dated++
			column.earliest, column.latest = min(column.earliest, value), max(column.latest, value)
			if column.first <= value && value < column.end {
				column.inside++
				column.days.add(uint64(value-column.first), column.Type.Kind == schema.Timestamp)
			}
		}
	}
}

// count is the loop that nearly all rows pass, in the load's serial part.
func (c *dateColumn) count(v *batch.Vector) {
	first, length, micros := c.first, uint64(c.end-c.first), c.Type.Kind == schema.Timestamp
	values, valid := v.I, v.Valid
	var codes []int32
	if v.Enc == batch.Dict {
		values, codes = v.Dict.Values.I, v.Codes
	}

	var dated, inside int64
	for row := range v.Len {
		if valid != nil && valid[row] == 0 {
			continue
		}
		if codes != nil {
			row = int(codes[row])
		}
		dated++
		if offset := uint64(values[row] - first); offset < length {
			inside++
			c.days.add(offset, micros)
		}
	}
	c.dated += dated
	c.inside += inside
}

// CellsOutside counts the dates outside the period so far, in all columns.
func (c *DateCheck) CellsOutside() (cells int64) {
	for i := range c.columns {
		cells += c.columns[i].dated - c.columns[i].inside
	}
	return cells
}

// named returns a checked column, or else one without dates.
func (c *DateCheck) named(column string) dateColumn {
	if i := slices.IndexFunc(c.columns, func(d dateColumn) bool { return d.Name == column }); i >= 0 {
		return c.columns[i]
	}
	return dateColumn{}
}

// OutsideIn counts the dates of one column that lie outside the period, and all its dates.
func (c *DateCheck) OutsideIn(column string) (outside, dated int64) {
	d := c.named(column)
	return d.dated - d.inside, d.dated
}

// Result returns nil if there were no dates, and a warning if too many were outside. The column that fits best counts,
// because an admission or a report may well be dated in another period than the sample.
func (c *DateCheck) Result() (_ *Outside, warning string) {
	dated := slices.DeleteFunc(slices.Clone(c.columns), func(d dateColumn) bool { return d.dated == 0 })
	if len(dated) == 0 {
		return nil, ""
	}

	column := slices.MaxFunc(dated, func(a, b dateColumn) int { return cmp.Compare(a.inside, b.inside) })
	out := &Outside{Column: column.Name, Rows: column.dated - column.inside, Dated: column.dated}
	out.Share = float64(out.Rows) / float64(out.Dated)
	switch {
	case column.inside == 0:
		warning = fmt.Sprintf("no row has a date in period %s: column %q ranges from %s to %s; check the file "+
			"and period=", c.period, column.Name, c.formatDay(column.earliest, column.Type),
			c.formatDay(column.latest, column.Type))
	case out.Share > toleratedShare:
		warning = fmt.Sprintf("%d of %d rows (%.1f %%) %s dated outside period %s in column %q; check whether day and "+
			"month were swapped, or send each period as a file of its own; split=month divides it for you",
			out.Rows, out.Dated, 100*out.Share, plural.Pick(out.Rows, "is", "are"), c.period, column.Name)
	}
	return out, warning
}
