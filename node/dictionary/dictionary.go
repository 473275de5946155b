package dictionary

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// minPatients is how many must have a test, under one name and unit, before an open entry shows that.
	minPatients = 11
	maxKinds    = 20_000 // combinations of test, name and unit in one table
)

// Table is the entry of a table.
type Table struct {
	Name      string `json:"table"`
	Comment   string `json:"comment,omitempty"`
	Open      bool   `json:"open,omitempty"`
	Readable  bool   `json:"readable"` // by the caller, at least in part
	Protected bool   `json:"protected,omitempty"`
	Subject   string `json:"subject,omitempty"`
	Span
	Columns []Column         `json:"columns"`
	Measure *measure.Columns `json:"measure,omitempty"`

	Standard bool   `json:"standard,omitempty"` // the tests are those of its standard view
	Tests    []Test `json:"tests"`
	Problem  string `json:"problem,omitempty"` // why tests are missing
}

// Span is the first and last period with rows.
type Span struct {
	First string `json:"first_period,omitempty"`
	Last  string `json:"last_period,omitempty"`
}

func (s *Span) add(other Span) {
	s.First, s.Last = min(cmp.Or(s.First, other.First), cmp.Or(other.First, s.First)), max(s.Last, other.Last)
}

// Column describes a column.
type Column struct {
	Name    string `json:"name"`
	Type    string `json:"type"`
	Comment string `json:"comment,omitempty"`
}

// Test describes a test. Names and units begin with the most frequent.
type Test struct {
	Code  string   `json:"test"`
	Names []string `json:"names"`
	Units []string `json:"units"`
	Span
}

// Dictionary serves one request.
type Dictionary struct {
	cohort.Reader
	Run planner.Runner
}

// Search returns the entries in which all words of a text occur, with just the columns and tests that have them, unless
// the table's own name and comment do. table, unless empty, is the only one to search.
func (d Dictionary) Search(ctx context.Context, table, text string) []Table {
	words, found := strings.Fields(strings.ToLower(text)), []Table{}
	lacks := func(texts ...string) bool {
		all := strings.ToLower(strings.Join(texts, " "))
		return slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(all, word) })
	}
	for _, t := range d.Snap.Tables() {
		if table != "" && !strings.EqualFold(table, t.Name) || d.Rights.Policy().IsCohortList(t) {
			continue
		}
		entry, err := d.Entry(ctx, t.Name)
		if err != nil {
			continue
		}
		if lacks(entry.Name, entry.Comment) {
			entry.Columns = slices.DeleteFunc(entry.Columns, func(c Column) bool { return lacks(c.Name, c.Comment) })
			entry.Tests = slices.DeleteFunc(entry.Tests, func(t Test) bool {
				return lacks(slices.Concat(t.Names, t.Units, []string{t.Code})...)
			})
		}
		if len(entry.Columns)+len(entry.Tests) > 0 || entry.Problem != "" {
			found = append(found, entry)
		}
	}
	return found
}

// Entry describes a table that the caller reads, or whose entry is open.
func (d Dictionary) Entry(ctx context.Context, name string) (Table, error) {
	t, hidden, err := d.Table(name)
	if err != nil {
		return Table{}, err
	}
	entry, view := Describe(d.Snap, t, hidden), d.Rights.Table(t)
	entry.Readable = view.Readable

	// Those who read some hospitals or one study's rows must be able to apply for more.
	readsAll := slices.ContainsFunc(view.Parts, func(p access.Part) bool {
		return len(p.Sources) == 0 && !p.Filtered && p.Study == ""
	})
	caller := d // an open entry is read with other rights
	if readsAll || !d.FindsOpen(t) {
		err = d.addTests(ctx, &entry, t, "")
	} else if t.HasSubject() { // without one, nothing says what is rare
		d.Rights = d.Rights.Policy().For(platformPrincipal())
		enough := fmt.Sprintf("HAVING COUNT(DISTINCT _subject) >= %d", minPatients)
		err = d.addTests(asPlatform(ctx), &entry, t, enough)
	}
	if err == nil {
		err = caller.addListedNames(ctx, &entry)
	}
	if err != nil { // its text may be about rows that the caller cannot read
		entry.Problem = "its tests could not be listed: " + cmp.Or(errs.As(err), &errs.Error{Code: "failed"}).Code
	}
	return entry, nil
}

// Describe returns the part of an entry that needs no rows.
func Describe(snap *catalog.Snapshot, t *schema.Table, hidden map[uint32]bool) Table {
	written := tables.ListedEntry(snap, t)
	entry := Table{Name: t.Name, Comment: written.Comment, Open: written.Open, Protected: t.Protected, Tests: []Test{}}
	for _, c := range catalog.Shown(t).WithoutCarried().Columns {
		if hidden[c.ID] || t.IsCompanion(c) {
			continue
		}
		entry.Columns = append(entry.Columns, Column{c.Name, c.Type.String(), written.Columns[c.Name]})
		if c.ID == t.Subject.Column {
			entry.Subject = c.Name
		}
	}
	declared, _ := measure.Of(snap, t)
	if declared, ok := declared.Without(t, hidden); ok {
		entry.Measure = &declared
	}
	return entry
}

func (d Dictionary) addTests(ctx context.Context, entry *Table, t *schema.Table, having string) error {
	periods := "MIN(_period), MAX(_period)"
	if d.Rights.Table(t).Hidden[schema.VirtualPeriodID] {
		periods = "'', ''"
	}
	results, undeclared := d.Results(t)
	if undeclared != nil {
		entry.Span = d.deliveredSpan(t)
		return measure.CheckStored(d.Snap, t) // without a declaration, it has no tests
	}
	if declared, _ := measure.Of(d.Snap, t); results.Standard { // HIV is still found once it is mapped to 7917-8
		results.Name = cmp.Or(results.Name, declared.Test)
	}

	rows, _, err := d.Run.Rows(ctx, &planner.Request{ReadOnly: true, SQL: fmt.Sprintf(
		"SELECT %s, %s, %s, %s FROM %s GROUP BY 1, 2, 3 %s ORDER BY COUNT(*) DESC, 1, 2, 3 LIMIT %d",
		cohort.Text(results.Test), cohort.Text(results.Name), cohort.Text(results.Unit), periods, results.From, having,
		maxKinds)})
	if len(rows) == maxKinds {
		entry.Problem = "it has too many tests, so only the most frequent are listed"
	}

	byCode := map[string]int{}
	for _, row := range rows {
		code, name, unit, span := row[0].S, row[1].S, row[2].S, Span{row[3].S, row[4].S}
		if _, known := byCode[code]; !known {
			byCode[code], entry.Tests = len(entry.Tests), append(entry.Tests, Test{Code: code, Names: []string{}})
		}
		test := &entry.Tests[byCode[code]]
		if name != "" && name != code && !slices.Contains(test.Names, name) {
			test.Names = append(test.Names, name)
		}
		if !slices.Contains(test.Units, unit) {
			test.Units = append(test.Units, unit)
		}
		test.add(span)
		entry.add(span)
	}
	entry.Standard = results.Standard
	entry.Tests = slices.DeleteFunc(entry.Tests, func(t Test) bool { return t.Code == "" })
	return err
}

func (d Dictionary) deliveredSpan(t *schema.Table) (span Span) {
	sees, open := d.Rights.CoverageFilter(t), d.FindsOpen(t)
	for period, hasRows := range d.Snap.LivePeriods(t.ID, func(source string) bool { return open || sees(source) }) {
		if hasRows {
			span.add(Span{period, period})
		}
	}
	return span
}

// CheckOpening refuses to open an entry for anybody but a steward: a study's members manage their own tables too.
func CheckOpening(r cohort.Reader, t *schema.Table, next tables.Entry) error {
	if !next.Open || tables.ListedEntry(r.Snap, t).Open {
		return nil
	}
	return r.Rights.Can(access.Manage)
}
