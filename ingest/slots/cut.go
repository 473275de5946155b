package slots

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

var (
	// samplingDate matches the columns that date a result best.
	samplingDate = regexp.MustCompile(`(?i)collect|sampl|taken|drawn|specimen|effective|nahme|pr[ée]l[èe]v`)
	// periodName matches the columns that hold a period as text or as a number.
	periodName = regexp.MustCompile(`(?i)^((year|report\w*)[ _]?)?(month|period|monat|mois|mes)$`)
)

// DatingColumns lists the columns that can tell the period of a row, the likeliest first: one by which the table is
// partitioned, the time of sampling, other dates, and last a column such as "month". Only those with a field count.
func DatingColumns(table *schema.Table, fields []int) (columns []int) {
	rank := func(i int) int {
		c := table.Columns[i]
		switch {
		case !c.Type.IsTemporal():
			return 3
		case slices.ContainsFunc(table.PartitionBy, func(p schema.Transform) bool { return p.Column == c.ID }):
			return 0
		case samplingDate.MatchString(c.Name):
			return 1
		}
		return 2
	}

	for i, c := range table.Columns {
		if fields[i] >= 0 && (c.Type.IsTemporal() && !birthDate.MatchString(c.Name) || periodName.MatchString(c.Name)) {
			columns = append(columns, i)
		}
	}
	slices.SortStableFunc(columns, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	return columns
}

// Dater finds the periods of the values of a column.
type Dater struct {
	Unit calendar.Unit
	Zone *time.Location // in which periods begin; nil is UTC

	text   string // the last one parsed; rows come in runs
	period calendar.Period
	ok     bool
}

// PeriodOf reads a date, a timestamp, or a text that spells a period of at most the unit's length.
func (d *Dater) PeriodOf(v *batch.Vector, row int) (_ calendar.Period, ok bool) {
	switch {
	case v.IsNull(row):
		return calendar.Period{}, false
	case v.Type.Kind == schema.Date:
		return calendar.Containing(time.Unix(v.Int64(row)*24*60*60, 0), d.Unit), true
	case v.Type.IsTemporal():
		year, month, day := time.UnixMicro(v.Int64(row)).In(cmp.Or(d.Zone, time.UTC)).Date()
		return calendar.Containing(time.Date(year, month, day, 0, 0, 0, 0, time.UTC), d.Unit), true
	}

	if text := v.Value(row).String(); text != d.text {
		p, ok := calendar.Parse(text)
		d.text, d.period = text, calendar.Containing(p.First(), d.Unit)
		d.ok = ok && !p.End().After(d.period.End())
	}
	return d.period, d.ok
}

// IsTolerated reports whether so few rows are dated outside a period that they may be delivered with it.
func IsTolerated(outside, dated int64) bool { return float64(outside) <= toleratedShare*float64(dated) }
