package spreadsheet

import (
	"cmp"
	"math"
	"strconv"
	"strings"
)

// position is a cell's row and column, both from 1.
type position struct{ row, column int }

// parsePosition reads a reference such as AB12. It returns the zero position if that is malformed.
func parsePosition(ref string) (at position) {
	i := 0
	for ; i < min(len(ref), 3) && (ref[i]|0x20)-'a' < 26; i++ {
		at.column = at.column*26 + int((ref[i]|0x20)-'a') + 1
	}
	at.row, _ = strconv.Atoi(ref[i:])
	if !at.valid() {
		return position{}
	}
	return at
}

func (p position) valid() bool {
	return p.row >= 1 && p.row <= MaxRows && p.column >= 1 && p.column <= maxColumns
}

func (p position) after(q position) bool { return cmp.Or(p.row-q.row, p.column-q.column) > 0 }

func (p position) String() string {
	ref := strconv.Itoa(p.row)
	for n := p.column; n > 0; n = (n - 1) / 26 {
		ref = string(rune('A'+(n-1)%26)) + ref
	}
	return ref
}

// cell is a rendered cell.
type cell struct {
	position
	text    string
	numeric bool // a point in text is the decimal separator
}

// storedCell is the content of a <c> element.
type storedCell struct {
	kind, value       string
	style             int
	formula, hasValue bool
}

func readStoredCell(p *parser) storedCell {
	c := storedCell{kind: p.attr("t")}
	c.style, _ = strconv.Atoi(cmp.Or(p.attr("s"), "0"))
	for depth := p.depth; p.nextWithin(depth); {
		switch p.tag() {
		case "f":
			c.formula = true
		case "v":
			c.value = unescape(string(p.appendText(nil)))
			c.hasValue = c.value != "" || c.kind == "str"
		case "is":
			c.kind, c.value, c.hasValue = "inlineStr", p.richText(), true
		}
	}
	return c
}

// render returns the text of a stored cell that is not empty.
func (s *scanner) render(stored storedCell) (c cell, err error) {
	c = cell{position: s.at, text: stored.value}
	var format numberFormat
	if stored.style >= 0 && stored.style < len(s.book.formats) {
		format = s.book.formats[stored.style]
	}

	switch stored.kind {
	case "", "n":
		return s.renderNumber(strings.TrimSpace(stored.value), format), nil
	case "s":
		c.text, err = s.book.strings.get(strings.TrimSpace(stored.value))
	case "b":
		c.text = strconv.FormatBool(isTrue(stored.value))
	case "e":
		s.found[errorValue].add(s.at)
	case "d":
		if day, clock, _ := strings.Cut(c.text, "T"); !format.clock && day != "" && strings.Trim(clock, "0:.Z") == "" {
			c.text = day
		}
	}
	return c, err
}

func (s *scanner) renderNumber(stored string, format numberFormat) cell {
	v, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil:
		return cell{position: s.at, text: stored}
	case (format.date || format.clock) && v >= minSerial && v < maxSerial:
		return cell{position: s.at, text: format.formatSerial(v, s.book.date1904)}
	case format.percent:
		s.found[percentage].add(s.at)
	case math.Abs(v) >= 1e15:
		s.found[longNumber].add(s.at)
	}

	text := formatNumber(stored, v)
	if code, ok := format.pad(text); ok {
		return cell{s.at, code, format.places > 0}
	}
	return cell{s.at, text, true}
}
