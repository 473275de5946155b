package spreadsheet

import (
	"slices"
	"strings"
)

// Merged ranges follow the cells in any order, so those that matter are held in memory.
const (
	maxHeaderRow    = 1024
	maxHeaderRanges = 4096
	maxFilledRanges = 2 << 20
	maxFilledBytes  = 16 << 20 // of the values that are being filled at one time
)

// area is a merged range.
type area struct {
	top, bottom int32
	left, right int16
}

func (a area) first() position { return position{int(a.top), int(a.left)} }

func (s *scanner) addMerged(ref string) error {
	first, last, _ := strings.Cut(ref, ":")
	from, to, sheet := parsePosition(first), parsePosition(last), s.sheet
	if !from.valid() || from.row > s.last.row {
		return nil
	}

	a := area{int32(from.row), int32(to.row), int16(from.column), int16(to.column)}
	if a.right > a.left && a.top <= maxHeaderRow && len(sheet.across) < maxHeaderRanges {
		sheet.across = append(sheet.across, a)
	}
	switch down := a.bottom > a.top; {
	case down && s.book.opts.FillMerged && len(sheet.down) == maxFilledRanges:
		return tooLarge("sheet %q has more than %d merged ranges to fill", sheet.Name, maxFilledRanges)
	case down && s.book.opts.FillMerged:
		sheet.down = append(sheet.down, a)
	case from.row < s.tableStart || to.row < s.firstNumber && from.row == s.tableStart: // title or header
	case down:
		s.found[mergedDown].add(from)
	default:
		s.found[mergedAcross].add(from)
	}
	return nil
}

// labelsField reports whether a cell of an omitted column is merged across to a field, where the sender sees it.
func (s *Sheet) labelsField(at position, field int) bool {
	return at.row <= maxHeaderRow && field < len(s.fields) && slices.ContainsFunc(s.across, func(a area) bool {
		return a.first() == at && int(a.right) >= s.fields[field]
	})
}

// filler repeats the values of ranges that are merged down. It must see the cells in order.
type filler struct {
	ahead []area
	open  map[int]cell // by column; the row is the last of the range
	bytes int
}

func (f *filler) observe(c cell) error {
	for len(f.ahead) > 0 && c.after(f.ahead[0].first()) {
		f.ahead = f.ahead[1:]
	}
	if len(f.ahead) == 0 || f.ahead[0].first() != c.position {
		return nil
	}

	if f.open == nil {
		f.open = map[int]cell{}
	}
	f.bytes += len(c.text) - len(f.open[c.column].text)
	if f.bytes > maxFilledBytes {
		return tooLarge("the merged values of row %d are longer than %d bytes", c.row, maxFilledBytes)
	}
	c.row = int(f.ahead[0].bottom)
	f.open[c.column] = c
	return nil
}

func (f *filler) at(p position) (cell, bool) {
	c := f.open[p.column]
	return c, c.row >= p.row
}
