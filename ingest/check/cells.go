package check

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/schema"
)

// cellChecks looks at cells as they were sent, for what the converted rows no longer show: a status in a field that is
// left out, and a test whose code null= has emptied.
type cellChecks struct {
	file        *dialect.File
	test, value int // fields, or -1
	statuses    []*statusField
	parts       []*statusField // that may change what the value or the time means, and are not joined to it
	emptied     rowSet
}

// statusField counts the values of a field that is named like the status of a result.
type statusField struct {
	field  int
	column *schema.Column // nil if it is left out
	values map[string]*statusCount
	empty  *statusCount // values[""], which most rows of a column of signs have
}

type statusCount struct {
	rowSet
	HasResult bool
}

func (r *Roles) newCellChecks(file *dialect.File, fields []int) cellChecks {
	hasMeasure := r.test >= 0 && r.value >= 0
	c := cellChecks{file: file, test: -1}
	if hasMeasure {
		c.test, c.value = fields[r.test], fields[r.value]
	} else if c.value = slices.IndexFunc(file.Names, namesValue); c.value < 0 {
		return cellChecks{} // in a list of orders or visits, a cancellation is a fact like any other
	}

	for field, name := range file.Names {
		s := &statusField{field: field, values: map[string]*statusCount{}}
		if i := slices.Index(fields, field); i >= 0 {
			s.column = &r.table.Columns[i]
		}
		if s.withdrawsIn(r.table) || meaning.Names(name, meaning.Status) {
			c.statuses = append(c.statuses, s)
		}
		isPart := meridiemName.MatchString(name) || meaning.Names(name, meaning.Sign) && field != c.value
		if isPart && hasMeasure {
			c.parts = append(c.parts, s)
		}
	}
	if len(file.Dialect.Null) == 0 || file.Wide != nil {
		c.test = -1
	}
	return c
}

func (c *cellChecks) headingAsSent(field int) string {
	sent, at := c.file.AsSent(), c.file.FieldsAsSent([]int{field})[0]
	if at < 0 || at >= len(sent.Headings) {
		return c.file.Names[field]
	}
	return strings.TrimSpace(sent.Headings[at])
}

func namesValue(heading string) bool { return meaning.Names(heading, meaning.Value) }

func (s *statusField) withdrawsIn(t *schema.Table) bool {
	return s.column != nil && s.column.ID == t.Key.Status
}

func (c *cellChecks) add(ch *csvscan.Chunk) {
	if c.file == nil || c.test < 0 && len(c.statuses)+len(c.parts) == 0 {
		return
	}
	followed := slices.Concat(c.statuses, c.parts)
	for i := range ch.Records {
		rec := &ch.Records[i]
		if int(rec.Fields) < c.file.Width || rec.Fault != csvscan.NoFault {
			continue
		}
		line, hasResult := rec.Line+c.file.BaseLine, c.value >= 0 && len(ch.Cell(rec, c.value)) > 0
		if c.test >= 0 && hasResult && slices.Contains(c.file.Dialect.Null, string(ch.Cell(rec, c.test))) {
			c.emptied.add(line)
		}
		for _, s := range followed {
			s.add(bytes.TrimSpace(ch.Cell(rec, s.field)), line, hasResult)
		}
	}
}

func (s *statusField) add(cell []byte, line int64, hasResult bool) {
	const maxValues, maxBytes = 1000, 80
	count := s.empty
	if count == nil || len(cell) > 0 {
		count = s.values[string(cell)]
	}
	if count == nil {
		if len(s.values) == maxValues || len(cell) > maxBytes {
			return
		}
		count = &statusCount{}
		s.values[string(cell)] = count
	}
	if len(cell) == 0 {
		s.empty = count
	}
	count.add(line)
	count.HasResult = count.HasResult || hasResult
}

func (f *File) warnOfCells(r *receipt.Receipt) {
	c, t := &f.Roles.cells, f.Table
	if f.IsNews("no test", c.emptied.Count) && f.Totals.Nulls[f.Roles.test] > 0 {
		r.Find(finding.MissingIdentifiers, "the word for a missing value has emptied column %q in %s; if it is the "+
			"code of a test, as NA is of sodium, send the file with another null=",
			t.Columns[f.Roles.test].Name, c.emptied.describe())
	}

	for _, s := range c.parts {
		f.warnOfPart(r, s)
	}
	for _, s := range c.statuses {
		f.warnOfDone(r, s)
		name := c.headingAsSent(s.field) // Y cancels under "Cancelled", even if that fills the column "status"
		cancelling := meaning.Cancelling(name, slices.Sorted(maps.Keys(s.values)))
		for _, value := range cancelling[:min(len(cancelling), maxSubjects)] {
			isListed := func(listed string) bool { return strings.EqualFold(strings.TrimSpace(listed), value) }
			if s.withdrawsIn(t) && slices.ContainsFunc(t.Key.WithdrawnValues(), isListed) {
				continue
			}
			count, fault := s.values[value], "status "+value
			mayBeHabit := !count.HasResult || f.Roles.value < 0 // without a measure, queries may well select by status
			if mayBeHabit && f.Approvals.Cover(fault) || !f.IsNews(fault, count.Count) {
				continue
			}
			needs := "that value in WITHDRAWN WHEN"
			if s.column == nil || !t.HasKey() {
				needs = "a key, that column, and " + needs
			}
			r.Find(finding.CancelledResults, "the status %q in column %q seems to cancel %s, but withdraws nothing; "+
				"for that, the table needs %s", value, name, count.describe(), needs)
		}
	}
}

// warnOfDone questions a letter that withdraws most of a file. In HL7, D means deleted; elsewhere it means done.
func (f *File) warnOfDone(r *receipt.Receipt, s *statusField) {
	if !s.withdrawsIn(f.Table) {
		return
	}
	for _, letter := range f.Table.Key.WithdrawnValues() {
		count := cmp.Or(s.values[letter], s.values[strings.ToLower(letter)], &statusCount{})
		isUsual := count.Count >= manyCodes && 2*count.Count > f.Roles.rows
		if len(letter) == 1 && isUsual && count.HasResult {
			r.Find(finding.DroppedResults, "the status %q in column %q withdraws most of this file, %s; if this "+
				"source means something else by it, take it out of WITHDRAWN WHEN",
				letter, s.column.Name, count.describe())
		}
	}
}

var meridiemName = regexp.MustCompile(`(?i)am[ _./-]?pm$|meridiem`)

// warnOfPart speaks up if a field has a minus or PM, which its value or time is stored without.
func (f *File) warnOfPart(r *receipt.Receipt, s *statusField) {
	name, changing := f.Roles.cells.file.Names[s.field], []string{"PM", "pm"}
	if s.values["+"] != nil { // a dash alone may stand for an empty cell
		changing = append(changing, "-")
	}
	for _, value := range changing {
		if count := s.values[value]; count != nil && f.IsNews("part "+name, count.Count) {
			kind := finding.MisreadDate
			if value == "-" {
				kind = finding.MisreadNumber
			}
			r.Find(kind, "column %q has %q in %s, but the value or time to which it belongs is stored without it; "+
				"export both in one column", name, value, count.describe())
			return
		}
	}
}
