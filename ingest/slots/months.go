package slots

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// Months counts the rows of a file without a period by their month. A nil Months ignores its input.
type Months struct {
	column int // or -1
	dater  Dater
	rows   map[calendar.Period]int64
}

// NewMonths takes the dates from the likeliest of the DatingColumns.
func NewMonths(table *schema.Table, fields []int, zone *time.Location) *Months {
	m := &Months{column: -1, dater: Dater{Unit: calendar.Month, Zone: zone}, rows: map[calendar.Period]int64{}}
	if columns := DatingColumns(table, fields); len(columns) > 0 {
		m.column = columns[0]
	}
	return m
}

// Add counts the rows of a batch.
func (m *Months) Add(b *batch.Batch) {
	if m == nil || m.column < 0 {
		return
	}
	for row := range b.Len {
		if month, ok := m.dater.PeriodOf(b.Cols[m.column], row); ok {
			m.rows[month]++
		}
	}
}

// Span returns the first and the last month, which are the same if nearly all rows lie in one. Both are empty if no row
// has a date.
func (m *Months) Span() (first, last string) {
	var dated int64
	for month, n := range m.rows {
		dated += n
		first = min(cmp.Or(first, month.String()), month.String())
		last = max(last, month.String())
	}
	for month, n := range m.rows {
		if IsTolerated(dated-n, dated) {
			return month.String(), month.String()
		}
	}
	return first, last
}
