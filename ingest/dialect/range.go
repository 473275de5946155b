package dialect

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/schema"
)

// A mapping may send one field to both limits of a reference range. That field stays as it was sent and is ignored, and
// every record gains two fields after its own:
//
//	3.5-5.1    ->  3.5       | 5.1
//	<5         ->            | 5
//	negative   ->  negative  |

// RangeTarget returns what a mapping names for a heading that has both limits of a reference range in one cell.
func RangeTarget(low, high string) string { return low + schema.RangeSeparator + high }

// HasRanges reports whether a mapping sends a heading to two columns of a table, which may be nil.
func HasRanges(mapping map[string]*string, table *schema.Table) bool {
	for _, to := range mapping {
		if to == nil {
			continue
		}
		if _, _, ok := table.RangeColumns(*to); ok {
			return true
		}
	}
	return false
}

// rangeFields is what a File knows of its reference ranges.
type rangeFields struct {
	table *schema.Table // decides which of the mapping's targets are ranges; may be nil
	whole bool          // see Config.WholeRanges

	fields []int // those with a range
	unit   int   // the field with the result's unit, or -1
}

// ranges returns the initial state for a file. Later passes must find the fields of the first, whatever has become of
// the table.
func (c *Config) ranges() rangeFields {
	if c.pinnedRanges != nil {
		return *c.pinnedRanges
	}
	return rangeFields{table: c.Table, whole: c.WholeRanges}
}

// addLimits finds the ranges among the fields, and returns names with those of their limits added. own has the headings
// of the fields, and names their columns.
func (f *File) addLimits(own, names []string) []string {
	r := &f.ranges
	r.fields, f.merges = nil, nil
	for field, heading := range own {
		low, high, isRange := r.table.RangeColumns(names[field])
		isMapped := !SameName(heading, names[field]) && !f.Ignores(field)
		if isRange && isMapped && !r.whole && len(names)+2 < csvscan.MaxFields {
			r.fields = append(r.fields, field)
			names = append(names, low, high)
		}
	}
	f.Width = len(names)
	if f.SplitsRanges() {
		r.unit = f.onlyUnitField(names[:len(own)])
	}
	return names
}

func (f *File) onlyUnitField(names []string) int {
	found := -1
	for field, name := range names {
		if f.Ignores(field) || !meaning.Names(name, meaning.Unit) {
			continue
		}
		if found >= 0 {
			return -1
		}
		found = field
	}
	return found
}

// SplitsRanges reports whether a field of the file fills two columns.
func (f *File) SplitsRanges() bool { return len(f.ranges.fields) > 0 }

// LimitFields returns the number of fields that each record has beyond those that were sent.
func (f *File) LimitFields() int { return 2 * len(f.ranges.fields) }

// SentWidth is Width without the LimitFields.
func (f *File) SentWidth() int { return f.Width - f.LimitFields() }

// IsRange reports whether a field has reference ranges. Its name is then the mapping's target.
func (f *File) IsRange(field int) bool { return slices.Contains(f.ranges.fields, field) }

// IsLimit reports whether a field is one of the LimitFields.
func (f *File) IsLimit(field int) bool { return f.SplitsRanges() && field >= f.SentWidth() }

// IsLimitOf reports whether a column is one of the two in a RangeTarget.
func IsLimitOf(target, column string) bool {
	target, column = strings.ToLower(target), strings.ToLower(column)
	return strings.HasPrefix(target, RangeTarget(column, "")) || strings.HasSuffix(target, RangeTarget("", column))
}

// SplitRanges adds the LimitFields to the records of a chunk. A record with too few or too many fields gains them too,
// so that it misses Width by as many as before.
func (f *File) SplitRanges(ch *csvscan.Chunk) {
	if !f.SplitsRanges() {
		return
	}
	ch.Contiguous = false
	width, splitter := f.SentWidth(), rangeSplitter{ch: ch, file: f, known: map[string]limits{}}
	for i := range ch.Records {
		rec := &ch.Records[i]
		if rec.Fault != csvscan.NoFault {
			continue
		}

		row := ch.Row(rec)
		own := min(len(row), width)
		rec.First = uint32(len(ch.Fields))
		rec.Fields += uint32(f.LimitFields())
		ch.Fields = append(ch.Fields, row[:own]...)
		for _, field := range f.ranges.fields {
			var l limits
			if own == width {
				l = splitter.split(row, field)
			}
			ch.Fields = append(ch.Fields, l.low, l.high)
		}
		ch.Fields = append(ch.Fields, row[own:]...)
	}
}

type limits struct{ low, high csvscan.Field }

// rangeSplitter splits the cells of one chunk.
type rangeSplitter struct {
	ch    *csvscan.Chunk
	file  *File
	known map[string]limits // a file has few different ranges, and parsing them is slow
}

// loneNumber matches what a numeric column would read as a value, such as 5, 1e3 or 60-.
var loneNumber = regexp.MustCompile(`^[-+−=(.,\s]*\d[\d.,'’\s\p{Zs}]*([eE][-+]?\d+)?[-−)\s]*$`)

func (s *rangeSplitter) split(row []csvscan.Field, field int) limits {
	cell := bytes.TrimSpace(s.ch.Bytes(row[field]))
	if len(cell) == 0 || slices.Contains(s.file.Dialect.Null, string(cell)) {
		return limits{}
	}

	text := s.withoutUnit(cell, row)
	l, isKnown := s.known[string(text)]
	if !isKnown {
		low, high := parseRange(text)
		l = limits{s.newCell("", low), s.newCell("", high)}
		s.known[string(text)] = l
	}

	if l != (limits{}) {
		return l
	}
	if _, rest := cutSign(cell); loneNumber.Match(rest) { // it need not be the lower limit, so it must stay text
		return limits{low: s.newCell("range ", cell)}
	}
	return limits{low: row[field]}
}

// withoutUnit removes the record's own unit from the end of a cell. Limits in any other unit could not be compared
// with the result.
func (s *rangeSplitter) withoutUnit(cell []byte, row []csvscan.Field) []byte {
	if s.file.ranges.unit < 0 {
		return cell
	}
	unit := bytes.TrimSpace(s.ch.Bytes(row[s.file.ranges.unit]))
	at := len(cell) - len(unit)
	if len(unit) == 0 || at <= 0 || !bytes.EqualFold(cell[at:], unit) {
		return cell
	}
	if isDigit(rune(unit[0])) && cell[at-1] != ' ' { // 0-11 does not end with the unit 1
		return cell
	}
	return cell[:at]
}

// parseRange also knows the signs in words, such as LT 5.
func parseRange(cell []byte) (low, high []byte) {
	low, high, ok := convert.SplitRange(cell)
	if sign, rest := cutSign(cell); !ok && sign != "" {
		low, high, _ = convert.SplitRange(append([]byte(sign), rest...))
	}
	return low, high
}

// cutSign splits off the comparator that precedes a number, if there is one.
func cutSign(cell []byte) (sign string, rest []byte) {
	at := max(0, bytes.IndexAny(cell, "0123456789.,-+−"))
	if sign, _ = convert.SignOf(cell[:at]); sign == "" {
		return "", cell
	}
	return sign, cell[at:]
}

func (s *rangeSplitter) newCell(prefix string, text []byte) csvscan.Field {
	if len(text) == 0 {
		return csvscan.Field{}
	}
	start := len(s.ch.Data)
	s.ch.Data = append(append(s.ch.Data, prefix...), text...)
	// In JSON, a number without quotes is known to have a decimal point.
	return csvscan.NewField(start, len(s.ch.Data), s.file.Dialect.Format != "")
}
