package dialect

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Test says how one heading of a wide file becomes results.
type Test struct {
	Heading string
	Value   string            // the column for its cells
	Fixed   map[string]string // by column: the test's code and unit
	Beside  map[string]string // by column: the heading that has each result's flag, unit or the like
}

// Wide turns each line of a file with one field per test into one record per result. With the tests K and CRP,
//
//	patient,K,K flag,CRP              patient,value,test,flag
//	P1,5.9,H,<3            becomes    P1,5.9,K,H
//	P2,,,12                           P1,<3,CRP,
//	                                  P2,12,CRP,
type Wide struct {
	Sent *File // as its sender wrote it

	shared    []int // the fields of Sent with which every record begins
	tests     []wideTest
	constants []byte
}

// wideTest has a source for each field of the test's records.
type wideTest struct {
	value   int // the field of Sent
	sources []cellSource
}

// cellSource is a field of the line or, if that is -1 or empty, a range of Wide.constants.
type cellSource struct{ field, start, end int }

// AsSent returns the file before Unpivot.
func (f *File) AsSent() *File {
	if f.Wide != nil {
		return f.Wide.Sent
	}
	return f
}

// Unpivot returns a view of the file that has one record per result, or the file itself if it has none of the tests.
func (f *File) Unpivot(tests []Test) (*File, error) {
	found, absent, err := f.locateTests(tests)
	if err != nil || len(found) == 0 {
		return f, err
	}
	used := map[int]bool{}
	for _, t := range found {
		for _, field := range t.fields {
			used[field] = true
		}
	}

	long, w := *f, &Wide{Sent: f}
	long.Wide, long.json, long.TrailingDelimiter = w, nil, false
	long.Names, long.ignored = nil, nil
	long.merges, long.ranges.fields, long.specimen = nil, nil, nil
	for field, name := range f.Names {
		if f.isSpecimen(field) {
			long.specimen = new(*f.specimen)
			long.specimen.field = len(w.shared)
		}
		if f.isSpecimen(field) || !used[field] && !f.Ignores(field) {
			w.shared, long.Names = append(w.shared, field), append(long.Names, name)
		}
	}
	for _, t := range found {
		for _, column := range slices.Concat(slices.Sorted(maps.Keys(t.Fixed)), slices.Sorted(maps.Keys(t.fields))) {
			if long.fieldNamed(column) < 0 {
				long.Names = append(long.Names, column)
			}
		}
	}
	long.Width = len(long.Names)
	for _, t := range found {
		w.add(&long, t)
	}

	long.Warnings = slices.Clone(f.Warnings)
	long.Renames = nil // the names that were made for the tests' headings are of no column
	for _, heading := range absent {
		long.warn("the file has no column %q, which the mapping names", heading)
	}
	return &long, nil
}

func (f *File) fieldNamed(name string) int {
	return slices.IndexFunc(f.Names, func(other string) bool { return strings.EqualFold(name, other) })
}

func (w *Wide) add(long *File, t locatedTest) {
	sources := slices.Repeat([]cellSource{{field: -1}}, long.Width)
	for i, field := range w.shared {
		sources[i].field = field
	}
	for column, text := range t.Fixed {
		sources[long.fieldNamed(column)] = cellSource{-1, len(w.constants), len(w.constants) + len(text)}
		w.constants = append(w.constants, text...)
	}
	for column, field := range t.fields {
		sources[long.fieldNamed(column)].field = field
	}
	w.tests = append(w.tests, wideTest{t.fields[t.Value], sources})
}

type locatedTest struct {
	Test
	fields map[string]int // by column
}

// locateTests returns the file's tests from left to right, and the headings that it lacks.
func (f *File) locateTests(tests []Test) (found []locatedTest, absent []string, _ error) {
	byHeading := map[string][]int{}
	for field := range f.SentWidth() {
		key := HeadingKey(f.heading(field))
		byHeading[key] = append(byHeading[key], field)
	}
	for _, t := range tests {
		switch fields := byHeading[HeadingKey(t.Heading)]; {
		case len(fields) == 0:
			absent = append(absent, t.Heading)
		case len(fields) > 1:
			return nil, nil, errs.New(errs.Meaning, "bad-header", "the test %q heads several columns", t.Heading).
				WithHint("give each its own heading, and name both in the mapping")
		case !f.Ignores(fields[0]):
			found = append(found, locatedTest{t, map[string]int{t.Value: fields[0]}})
		}
	}
	slices.SortFunc(found, func(a, b locatedTest) int { return a.fields[a.Value] - b.fields[b.Value] })

	for i, t := range found {
		next := f.Width
		if i+1 < len(found) {
			next = found[i+1].fields[t.Value]
		}
		for _, column := range slices.Sorted(maps.Keys(t.Beside)) {
			fields := byHeading[HeadingKey(t.Beside[column])]
			if isRepeated(tests, t.Beside[column]) || len(fields) > 1 { // it belongs to the test on its left
				fields = slices.DeleteFunc(slices.Clone(fields), func(n int) bool {
					return n < t.fields[t.Value] || n > next
				})
			}
			if len(fields) == 0 {
				absent = append(absent, t.Heading+": "+t.Beside[column])
			} else {
				t.fields[column] = fields[0]
			}
		}
	}
	return found, absent, nil
}

// isRepeated reports whether several tests have a heading beside them.
func isRepeated(tests []Test, heading string) bool {
	uses := 0
	for _, t := range tests {
		for _, other := range t.Beside {
			if strings.EqualFold(other, heading) {
				uses++
			}
		}
	}
	return uses > 1
}

// HeadingKey is equal for the spellings of one test's heading.
func HeadingKey(heading string) string {
	return strings.ToLower(strings.Join(strings.Fields(strings.TrimPrefix(heading, "\ufeff")), " "))
}

func (f *File) heading(field int) string {
	if field < len(f.Headings) {
		return strings.TrimSpace(f.Headings[field])
	}
	return f.Names[field]
}

// Shared returns the names of the fields that belong to no test.
func (w *Wide) Shared() (names []string) {
	for _, field := range w.shared {
		if !w.Sent.Ignores(field) {
			names = append(names, w.Sent.Names[field])
		}
	}
	return names
}

// IsValue reports whether a field of the sender's file holds a test's results.
func (w *Wide) IsValue(field int) bool {
	return slices.ContainsFunc(w.tests, func(t wideTest) bool { return t.value == field })
}

// FieldsAsSent translates fields into those of AsSent. One that differs from test to test becomes -1.
func (f *File) FieldsAsSent(fields []int) []int {
	if f.Wide == nil {
		return fields
	}
	sent := slices.Repeat([]int{-1}, len(fields))
	for i, field := range fields {
		if field >= 0 && field < len(f.Wide.shared) {
			sent[i] = f.Wide.shared[field]
		}
	}
	return sent
}

// HeadingOf returns the heading of the test's own cell with which a record fills a column, or "".
func (f *File) HeadingOf(ch *csvscan.Chunk, rec *csvscan.Record, column string) string {
	field := f.fieldNamed(column)
	if field < len(f.Wide.shared) {
		return ""
	}
	sent := slices.Index(ch.Origin.Row(&ch.Origin.Records[ch.LineOf(rec)]), ch.Row(rec)[field])
	if sent < 0 {
		return ""
	}
	return f.Wide.Sent.heading(sent)
}

// statedType gives the values a type only if all tests have numbers.
func (w *Wide) statedType(field int) (t schema.Type, stated bool) {
	if field < len(w.shared) {
		return w.Sent.StatedType(w.shared[field])
	}
	for _, test := range w.tests {
		if t, stated = w.Sent.StatedType(test.value); test.sources[field].field != test.value || !t.IsNumeric() {
			return schema.TypeVarchar, false
		}
	}
	return t, stated
}
