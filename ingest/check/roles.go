package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Roles follows the rows of a file, and finds those that contradict what their columns mean. It needs no earlier file.
// A nil Roles finds nothing.
type Roles struct {
	table *schema.Table
	lines lineIndex
	rows  int64

	patient, test, value, unit, time, low, high int // ordinals, or -1

	earliest int64 // the first value of the time that is plausible
	horizon  int64 // the latest value of the time that is not in the future

	ranges         int64 // rows with both limits
	inverted       rowSet
	invertedRanges map[string]bool // with their tests; up to maxSubjects
	future         rowSet
	ancient        rowSet

	required    []*required
	pairs       pairs
	identifiers []*identifiers
	cells       cellChecks
	lookalikes  []*lookalike
	repeated    *lineCounts // nil if repeated lines count once, or prove nothing
}

// rowSet counts some rows, and has the lines of the first few.
type rowSet struct {
	Count int64
	Lines []int64
}

const (
	maxLines    = 5  // that a warning lists
	maxSubjects = 32 // different ranges or statuses that are followed
)

func (s *rowSet) add(line int64) {
	s.Count++
	if len(s.Lines) < maxLines && !slices.Contains(s.Lines, line) { // a line of a wide file has several rows
		s.Lines = append(s.Lines, line)
	}
}

// addRow takes the index of an accepted row.
func (s *rowSet) addRow(row int64, lines *lineIndex) {
	s.Count++
	if s.Count <= maxLines {
		s.Lines = slices.Compact(append(s.Lines, lines.of([]int64{row})...))
	}
}

func (s *rowSet) describe() string { return describeRows(s.Count, s.Lines) }

// NewRoles returns nil if nothing suggests that a file has results: its table has no measure, subject or key, and it
// comes from no source. fields has the field of each column, or -1.
func NewRoles(snap *catalog.Snapshot, t *schema.Table, source string, file *dialect.File, fields []int) *Roles {
	m, hasMeasure := measure.Of(snap, t)
	if t.Reference || !hasMeasure && !t.HasSubject() && !t.HasKey() && source == "" {
		return nil
	}

	r := &Roles{
		table: t, lines: lineIndex{base: file.BaseLine}, invertedRanges: map[string]bool{},
		test: t.Column(m.Test), value: t.Column(m.Value), time: t.Column(m.Time),
		low: t.Column(m.RefLow), high: t.Column(m.RefHigh), unit: t.Column(m.Unit), patient: -1,
	}
	if at := t.ColumnByID(t.Subject.Column); t.HasSubject() && !t.Columns[at].IsCarried() { // no file fills that
		r.patient = at
	}
	r.required = r.requiredColumns(fields)
	if r.time >= 0 {
		// Programs write an empty date as 1899-12-30, 1900-01-01 or 0001-01-01.
		r.earliest = time.Date(1901, time.January, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
		r.horizon = time.Now().AddDate(0, 0, 1).UnixMicro() // a file that is read in the wrong zone is less far ahead
		if t.Columns[r.time].Type.Kind == schema.Date {
			r.earliest, r.horizon = schema.DayOf(r.earliest), schema.DayOf(r.horizon)
		}
	}

	for i, c := range t.Columns {
		isPatient := i == r.patient
		isCode := i == r.test || c.Name == m.Unit || c.Name == m.Name
		isKey := slices.Contains(t.KeyOrdinals(), i) && !isCode && !meaning.Names(c.Name, meaning.Test)
		if (isPatient || isKey) && c.Type.IsText() && fields[i] >= 0 {
			r.identifiers = append(r.identifiers, &identifiers{
				ordinal: i, column: c.Name, isPatient: isPatient, lines: &r.lines, Patterns: map[string]int{},
			})
		}
	}
	r.cells = r.newCellChecks(file, fields)
	r.lookalikes = r.newLookalikes(fields)
	isKeyed := t.HasKey() && !slices.ContainsFunc(t.KeyOrdinals(), func(at int) bool { return fields[at] < 0 })
	// Without a patient or a time, equal lines may well be different results.
	isTime := func(c schema.Column) bool { return c.Type.IsTemporal() }
	linesDiffer := t.HasSubject() || slices.ContainsFunc(t.Columns, isTime)
	if linesDiffer && !isKeyed && file.Wide == nil {
		r.repeated = &lineCounts{}
	}
	return r
}

// Add takes a chunk and its converted rows, from which erased patients have been removed.
func (r *Roles) Add(ch *csvscan.Chunk, converted *convert.Result) {
	if r == nil {
		return
	}
	b := converted.Batch
	r.lines.add(ch, converted, r.rows)
	r.cells.add(ch)
	r.repeated.add(ch)
	if r.low >= 0 && r.high >= 0 {
		r.addLimits(b)
	}
	if r.time >= 0 {
		times := b.Cols[r.time]
		for row := range b.Len {
			if times.IsNull(row) {
				continue
			}
			if at := times.Int64(row); at > r.horizon {
				r.future.addRow(r.rows+int64(row), &r.lines)
			} else if at < r.earliest {
				r.ancient.addRow(r.rows+int64(row), &r.lines)
			}
		}
	}
	r.addMissing(converted)
	r.addPairs(b)
	r.addLookalikes(b)
	for _, ids := range r.identifiers {
		ids.add(b.Cols[ids.ordinal], b.Len, r.rows)
	}
	r.rows += int64(b.Len)
}

func (r *Roles) addLimits(b *batch.Batch) {
	low, high := b.Cols[r.low], b.Cols[r.high]
	areAlike := low.Type == high.Type && low.Type.Class() == schema.ClassInt64
	for row := range b.Len {
		if low.IsNull(row) || high.IsNull(row) {
			continue
		}
		r.ranges++
		if areAlike && low.Int64(row) <= high.Int64(row) {
			continue
		}
		if from, to := approximate(low, row), approximate(high, row); from > to {
			r.inverted.addRow(r.rows+int64(row), &r.lines)
			if len(r.invertedRanges) < maxSubjects {
				r.invertedRanges[fmt.Sprintln("limits", b.Cols[r.test].Value(row), from, to)] = true
			}
		}
	}
}

func approximate(v *batch.Vector, row int) float64 {
	if v.Type.Kind == schema.Double {
		return v.Float64(row)
	}
	return v.Value(row).Wide().ScaledFloat64(int(v.Type.Scale))
}

// Describe returns "3 rows (lines 2, 7, 9)" for a number of rows, and the indexes of the first ones among the accepted.
func (r *Roles) Describe(count int64, first []int64) string {
	var lines []int64
	if r != nil {
		lines = r.lines.of(first)
	}
	return describeRows(count, lines)
}

// WarnOfRoles adds what the Roles have found to the file's receipt, and what later files are compared with to its
// record.
func (f *File) WarnOfRoles(r *receipt.Receipt) {
	roles := f.Roles
	if roles == nil {
		return
	}
	name := func(ordinal int) string { return f.Table.Columns[ordinal].Name }

	// A laboratory may write 40 to 0 for a range without an end. Swapped columns are never a habit.
	areSwapped := 2*roles.inverted.Count > roles.ranges
	mayBeHabit := !areSwapped && len(roles.invertedRanges) < maxSubjects
	if !mayBeHabit || !f.Approvals.Cover(slices.Sorted(maps.Keys(roles.invertedRanges))...) {
		r.Find(finding.MisreadNumber, "the lower limit in column %q is above the upper limit in column %q in %s; "+
			"check whether the two are swapped", name(roles.low), name(roles.high), roles.inverted.describe())
	}
	if roles.time >= 0 {
		f.findShare(r, finding.MisreadDate, "future", roles.future.Count, "column %q has a time in the future in %s; "+
			"check the year, and the order of day and month", name(roles.time), roles.future.describe())
	}
	for _, ids := range roles.identifiers {
		f.warnOfIdentifiers(r, ids)
	}
	f.warnOfCells(r)
	f.warnOfMissing(r)
	if roles.time >= 0 {
		f.warnOfMissingDays(r, name(roles.time))
		f.warnOfTimesOutside(r, name(roles.time))
	}
	if roles.repeated.areDoubled() {
		r.Find(finding.DoubledMonth, "the file seems to have each line twice, and both would count")
	}
}
