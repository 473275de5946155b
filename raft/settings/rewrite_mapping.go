package settings

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// columnMap maps the headings of a file to columns. nil leaves a field out.
type columnMap map[string]*string

// headingOf returns the heading that is mapped to a column of t.
func (c columnMap) headingOf(t *schema.Table, column string) (string, bool) {
	isColumn := func(name string) bool { return strings.EqualFold(name, column) }
	for heading, to := range c {
		if to != nil && slices.ContainsFunc(t.FilledColumns(*to), isColumn) {
			return heading, true
		}
	}
	return "", false
}

func (c columnMap) has(heading string) bool {
	headings := slices.Collect(maps.Keys(c))
	return slices.ContainsFunc(headings, func(h string) bool { return strings.EqualFold(h, heading) })
}

// target is rename for a column that a load fills. That may be one which a later load is going to add, unless another
// column has taken its name.
func (m *Move) target(name string) (string, bool) {
	if next, ok := m.rename(name); ok {
		return next, true
	}
	if m.goesBack() {
		return name, m.To.Column(name) < 0
	}
	return name, m.From.Column(name) < 0 && !m.isSuccessor(name)
}

// addDisplaced lists the headings that have found their column by its name, if a mapped column takes that name. When si
// becomes glu, the heading glu would otherwise compete with the one that is mapped to si.
func (m *Move) addDisplaced(columns columnMap, occurs func(heading string) bool) {
	var filled []string
	for _, to := range columns {
		if to != nil {
			filled = append(filled, m.From.FilledColumns(*to)...)
		}
	}

	for _, column := range filled {
		for {
			name, ok := m.rename(column)
			_, mapped := columns.headingOf(m.From, name)
			filledByName := ok && !mapped && !columns.has(name) && m.From.Column(name) >= 0
			if !filledByName || !occurs(name) {
				break
			}
			columns[name] = &name
			column = name // its own column may displace the next
		}
	}
}

// rewriteTarget returns the next target of a mapping's entry, or else the column that is gone. A reference range needs
// both of its columns, since the other one alone would get the whole cell.
func (m *Move) rewriteTarget(to string) (next, gone string) {
	if s, ok := m.From.ParseSpecimenTarget(to); ok { // the tests stay apart even if the specimen's column goes
		test, exists := m.target(s.Test)
		if !exists {
			return "", s.Test
		}
		column, isKept := m.rename(s.Column)
		if !isKept {
			column = ""
		}
		return schema.SpecimenTarget{Test: test, Column: column, NamesBlood: s.NamesBlood}.String(), ""
	}

	columns := m.From.FilledColumns(to)
	for i, column := range columns {
		var ok bool
		if columns[i], ok = m.target(column); !ok {
			return "", column
		}
	}

	next = strings.Join(columns, schema.RangeSeparator)
	if !slices.Equal(m.To.FilledColumns(next), columns) { // the new names would be read in another way
		return "", to
	}
	return next, ""
}

// rewriteColumnMap forgets a heading whose column is gone, so that the table's policy on unknown columns decides.
func (m *Move) rewriteColumnMap(columns columnMap) (lost []string) {
	for _, heading := range slices.Sorted(maps.Keys(columns)) {
		to := columns[heading]
		if to == nil {
			continue
		}
		next, gone := m.rewriteTarget(*to)
		if gone == "" {
			columns[heading] = &next
			continue
		}

		lost = append(lost, "column "+gone)
		delete(columns, heading)
		if m.To.Column(heading) >= 0 { // it would fill that other column
			columns[heading] = nil
		}
	}
	return lost
}

func rewriteMapping(m *rewriting, body object) (lost []string) {
	columns, options := columnMap{}, member[map[string]string](m, body, "options")
	maps.Copy(columns, member[columnMap](m, body, "columns"))

	for _, option := range []string{"date_formats", "decimals"} { // both list columns in the same way
		if list := options[option]; list != "" {
			options[option] = m.rewriteDateFormats(list, columns)
		}
	}
	if len(columns) > 0 {
		m.addDisplaced(columns, func(string) bool { return true })
		lost = m.rewriteColumnMap(columns)
		setMember(m, body, "columns", columns)
	}

	for _, option := range []string{"source_column", "period_column"} {
		if options[option] == "" {
			continue
		}
		if next, ok := m.target(options[option]); ok {
			options[option] = next
		} else {
			lost = append(lost, option+" "+options[option])
			delete(options, option)
		}
	}
	setMember(m, body, "options", options)

	return append(lost, m.rewriteTests(body)...)
}

// rewriteTests rewrites the columns beside the tests of a mapping or of a remembered header.
func (m *rewriting) rewriteTests(body object) (lost []string) {
	if tests := member[map[string]object](m, body, "tests"); len(tests) > 0 {
		for _, heading := range slices.Sorted(maps.Keys(tests)) {
			beside := member[columnMap](m, tests[heading], "columns")
			lost = append(lost, m.rewriteColumnMap(beside)...)
			maps.DeleteFunc(beside, func(_ string, to *string) bool { return to == nil })
			setMember(m, tests[heading], "columns", beside)
		}
		setMember(m, body, "tests", tests)
	}
	return lost
}

// rewriteDateFormats rewrites a list such as born:%d/%m/%y|seen:%Y%m%d, which names fields as they are called after the
// mapping. So that a renamed field is still found, it adds its heading to columns, which is yet to be rewritten.
func (m *Move) rewriteDateFormats(list string, columns columnMap) string {
	var items []string
	for item := range strings.SplitSeq(list, "|") {
		name, pattern, _ := strings.Cut(item, ":")
		name = strings.TrimSpace(name)
		heading, mapped := columns.headingOf(m.From, name)

		switch next, ok := m.target(name); {
		case !ok && mapped:
			item = heading + ":" + pattern
		case !ok, next == name:
		case mapped:
			item = next + ":" + pattern
		case !columns.has(name):
			columns[name] = &name
			item = next + ":" + pattern
		}
		items = append(items, item)
	}
	return strings.Join(items, "|")
}

// rewriteRemembered forgets a header as a whole, since its sender has confirmed it as a whole.
func rewriteRemembered(m *rewriting, body object) (lost []string) {
	var kept []object
	for _, header := range member[[]object](m, body, "headers") {
		columns, nextColumn := member[columnMap](m, header, "columns"), member[uint32](m, header, "next_column")
		m.addDisplaced(columns, func(name string) bool {
			is := func(heading string) bool { return strings.EqualFold(strings.TrimSpace(heading), name) }
			return slices.ContainsFunc(member[[]string](m, header, "header"), is)
		})

		missing := append(m.rewriteColumnMap(columns), m.rewriteTests(header)...)
		if m.replaces() {
			missing = append(missing, m.gainedColumns(columns, nextColumn)...)
			nextColumn = m.To.NextColumn
		}
		if lost = append(lost, missing...); len(missing) == 0 {
			setMember(m, header, "columns", columns)
			setMember(m, header, "next_column", min(nextColumn, m.To.NextColumn))
			kept = append(kept, header)
		}
	}

	if setMember(m, body, "headers", kept); kept == nil {
		clear(body)
	}
	slices.Sort(lost)
	return slices.Compact(lost)
}

// gainedColumns names the columns of To that are called like a heading, and that the sender could not choose when
// nextColumn was the first unused ID of From.
func (m *Move) gainedColumns(columns columnMap, nextColumn uint32) (gained []string) {
	known := map[int]bool{}
	for id, at := range m.successors {
		known[at] = id < nextColumn
	}
	for heading := range columns {
		if at := m.To.Column(heading); at >= 0 && !known[at] {
			gained = append(gained, "new column "+m.To.Columns[at].Name)
		}
	}
	return gained
}

// rewriteSourceRecord moves the notation of each column to its successor.
func rewriteSourceRecord(m *rewriting, body object) (lost []string) {
	notation := member[object](m, body, "notation")
	lost = rewriteUnits(m, notation) // both are keyed by column
	setMember(m, body, "notation", notation)
	if kept := member[object](m, body, "kept"); kept != nil {
		rewriteSourceRecord(m, kept) // nobody has set it, so nobody is told what it loses
		setMember(m, body, "kept", kept)
	}
	return lost
}
