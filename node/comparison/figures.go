package comparison

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// ofNumbersOnly accepts that a hospital's figures leave out its words, and the tests that are mapped only in part.
// Otherwise one odd cell would stop the comparison for all.
const ofNumbersOnly = "words-as-null,unmapped-results"

// The figures.
const (
	Median      = "median"
	Abnormal    = "abnormal_percent"
	Punctuality = "punctual_percent"
)

// punctualPeriods is how far punctuality looks back.
const punctualPeriods = 12

// Key names a cell.
type Key struct {
	Figure string `json:"figure"`
	Test   string `json:"test,omitempty"`
	Unit   string `json:"unit,omitempty"`
}

// figure is one hospital's value in a cell.
type figure struct {
	Key
	name     string // of the test
	value    float64
	sign     string // "<=", ">=" or "?" if results such as <5 make a median a mere bound
	patients int64
}

// figures returns those of one source, or of all if that is empty. It leaves out what rests on too few patients.
func (c Comparer) figures(ctx context.Context, period calendar.Period, source string) ([]figure, error) {
	all, err := c.punctuality(period, source)
	if err != nil {
		return nil, err
	}
	results, err := cohort.Reader{Snap: c.Snap, Rights: c.Access.Rights(ctx)}.Results(c.Table)
	if err != nil {
		return nil, err
	}

	whose := "_source <> ''"
	if source != "" {
		whose = "_source = " + schema.QuoteText(source)
	}
	low, high := results.OutOfRange()
	rows, _, err := c.Run.Rows(ctx, &planner.Request{ReadOnly: true, Accept: ofNumbersOnly, SQL: fmt.Sprintf(`
SELECT test, unit, MAX(name), CAST(MEDIAN(value) AS DOUBLE), COUNT(DISTINCT person),
  CAST(AVG(abnormal) AS DOUBLE), COUNT(DISTINCT IF(abnormal IS NULL, NULL, person)),
  NULLIF(PERCENTILE_SIGN(value, 0.5), '=')
FROM (
  SELECT _source AS source, _subject AS person, %s AS test, %s AS unit, %s AS name, %s AS value,
    CASE WHEN %s OR %s THEN 100 WHEN NOT %[5]s OR NOT %[6]s THEN 0 END AS abnormal
  FROM %s WHERE _period = %s AND %s
) AS results WHERE value IS NOT NULL GROUP BY source, test, unit`,
		cohort.Text(results.Test), cohort.Text(results.Unit), cohort.Text(results.Name),
		schema.QuoteName(results.Value), low, high, results.From, schema.QuoteText(period.String()), whose)})

	for _, row := range rows {
		for name, at := range map[string]int{Median: 3, Abnormal: 5} {
			f := figure{Key: Key{name, row[0].S, row[1].S}, name: row[2].S, value: row[at].F, patients: row[at+1].I}
			if name == Median {
				f.sign = row[7].S
			}
			if f.patients >= minPatients {
				all = append(all, f)
			}
		}
	}
	return all, err
}

// punctuality is the share of a source's expected files, up to a period, that came in time.
func (c Comparer) punctuality(last calendar.Period, source string) (all []figure, _ error) {
	expected, err := coverage.Of(c.Snap, c.Table)
	if expected == nil {
		return nil, err
	}
	selects := func(code string) bool { return source == "" || code == source }
	slots, err := coverage.ReportOf(c.Snap, c.Table, expected, selects, time.Now())
	if err != nil {
		return nil, err
	}

	due, inTime := map[string]float64{}, map[string]float64{}
	for s := range slots {
		isRecent := s.Period > last.Add(-punctualPeriods).String() && s.Period <= last.String()
		if !isRecent || s.Due == nil || s.Is(coverage.Unexpected) {
			continue
		}
		due[s.Source]++
		if s.State != coverage.Missing && !s.Is(coverage.Late) {
			inTime[s.Source]++
		}
	}
	for code, n := range due {
		all = append(all, figure{Key: Key{Figure: Punctuality}, value: 100 * inTime[code] / n})
	}
	return all, nil
}
