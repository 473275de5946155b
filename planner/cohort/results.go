package cohort

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Results names a table's results for a query, as they were delivered or in its standard view.
type Results struct {
	measure.Columns
	From     string // as SQL
	Standard bool
}

// Results returns those of a table with a declaration. They are the standard ones if the reader can read them.
func (r Reader) Results(t *schema.Table) (Results, error) {
	view := r.Rights.Table(t)
	s, _ := measure.StandardOf(r.Snap, t)
	mapping, ok := r.Snap.Table(s.Mapping)
	all, _ := measure.Of(r.Snap, t)
	seen, _ := all.Without(t, view.Hidden)
	hidesKey := view.Hidden[schema.VirtualSourceID] || view.Hidden[schema.VirtualPeriodID] || seen.Unit != all.Unit
	return r.results(t, view.Hidden, ok && s.View != "" && r.Rights.Holds(access.Select, mapping) && !hidesKey)
}

func (r Reader) results(t *schema.Table, hidden map[uint32]bool, standard bool) (Results, error) {
	c, _ := measure.Of(r.Snap, t)
	c, ok := c.Without(t, hidden)
	if !ok {
		return Results{}, measure.ErrUndeclared(r.Snap, t)
	}
	if c.Time == "" {
		c.Time = onlyTime(t, hidden)
	}
	if !standard {
		return Results{Columns: c, From: t.SQLName()}, nil
	}

	s, _ := measure.StandardOf(r.Snap, t)
	view, ok := r.Snap.View(s.View)
	if !ok {
		return Results{}, measure.ErrNoStandard(r.Snap, t)
	}
	return Results{c.InStandardView(), view.SQLName(), true}, nil
}

// onlyTime returns the one column of a table that has times, beside any day of birth or death, or ""
// if there is a choice.
func onlyTime(t *schema.Table, hidden map[uint32]bool) string {
	times := slices.DeleteFunc(slices.Clone(t.Columns), func(c schema.Column) bool { return !c.Type.IsTemporal() })
	if len(times) > 1 {
		times = slices.DeleteFunc(times, func(c schema.Column) bool { return measure.IsPersonalDate(c.Name) })
	}
	if len(times) != 1 || hidden[times[0].ID] {
		return ""
	}
	return times[0].Name
}

// Text returns the SQL for a column's text, which is empty for NULL and if there is no such column.
func Text(column string) string {
	if column == "" {
		return "''"
	}
	return "COALESCE(CAST(" + schema.QuoteName(column) + " AS CHAR), '')"
}

// OutOfRange returns the SQL for whether a result is certainly below its reference range, and above. Either is NULL
// without that end of the range.
func (r Results) OutOfRange() (low, high string) {
	beyond := func(function, limit string) string {
		if limit == "" {
			return "NULL"
		}
		return function + "(" + schema.QuoteName(r.Value) + ", " + schema.QuoteName(limit) + ")"
	}
	return beyond("CERTAINLY_BELOW", r.RefLow), beyond("CERTAINLY_ABOVE", r.RefHigh)
}

// History returns the query for the results of the patient whose _subject is :patient, by test and time.
func (r Results) History() string {
	column := func(name string) string {
		if name == "" {
			return "NULL"
		}
		return schema.QuoteName(name)
	}
	taken := column(r.Time)
	if r.Time == "" {
		taken = schema.VirtualPeriod
	}
	low, high := r.OutOfRange()
	return "SELECT " + strings.Join([]string{
		Text(r.Test) + " AS test", Text(r.Name) + " AS name", Text(r.Unit) + " AS unit", taken + " AS taken",
		"AS_REPORTED(" + column(r.Value) + ") AS result", column(r.RefLow) + " AS ref_low",
		column(r.RefHigh) + " AS ref_high",
		"CASE WHEN " + low + " THEN 'low' WHEN " + high + " THEN 'high' END AS flag",
	}, ", ") + " FROM " + r.From + " WHERE _subject = :patient ORDER BY 1, 3, 4, 5"
}

// List returns texts as the list of an IN.
func List(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = schema.QuoteText(text)
	}
	return "(" + strings.Join(quoted, ", ") + ")"
}
