package spreadsheet

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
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

func (p position) compare(q position) int { return cmp.Or(p.row-q.row, p.column-q.column) }

func (p position) after(q position) bool { return p.compare(q) > 0 }

func (p position) String() string { return columnLetters(p.column) + strconv.Itoa(p.row) }

func columnLetters(column int) (letters string) {
	for n := column; n > 0; n = (n - 1) / 26 {
		letters = string(rune('A'+(n-1)%26)) + letters
	}
	return letters
}

// cell is a rendered cell.
type cell struct {
	position
	text string
	kind cellKind
}

type cellKind uint8

const (
	textCell   cellKind = iota
	numberCell          // a point in the text is the decimal separator

	// Only a Writer tells these apart.
	decimalCell
	boolCell
	timeCell
)

// These bytes, which UTF-8 never contains, annotate the text of a cell with what only its formatting says.
const (
	superscriptMark = "\xff" // precedes a raised run
	zoneMark        = "\xfe" // precedes the offset of a time
)

func (c cell) plainText() string {
	if utf8.ValidString(c.text) { // it has no mark
		return c.text
	}
	text, _, _ := strings.Cut(c.text, zoneMark)
	return strings.ReplaceAll(text, superscriptMark, "")
}

func (c cell) annotatedText() string {
	if utf8.ValidString(c.text) {
		return c.text
	}
	return strings.ReplaceAll(strings.Replace(c.text, zoneMark, "", 1), superscriptMark, "^")
}

// storedCell is the content of a <c> element.
type storedCell struct {
	kind, value       string
	source, sharedID  string // of the formula
	style             int
	formula, hasValue bool
}

// storedKinds are the types of ECMA-376 18.18.11.
var storedKinds = []string{"", "n", "s", "inlineStr", "str", "b", "d", "e"}

func readStoredCell(p *parser) storedCell {
	var c storedCell
	if i := slices.Index(storedKinds, p.attr("t")); i >= 0 {
		c.kind = storedKinds[i]
	} else {
		c.kind = "unknown"
	}
	c.style, _ = strconv.Atoi(cmp.Or(p.attr("s"), "0"))
	for depth := p.depth; p.nextWithin(depth); {
		switch p.tag() {
		case "f":
			c.formula, c.sharedID = true, p.attr("si")
			c.source = string(p.appendText(nil))
		case "v":
			p.text = p.appendText(p.text[:0])
			c.value = unescape(string(p.text))
			c.hasValue = c.value != "" || c.kind == "str"
		case "is":
			c.kind, c.value, c.hasValue = "inlineStr", p.richText(), true
		}
	}
	return c
}

// render returns the text of a stored cell that is not empty.
func (s *scanner) render(stored storedCell, format numberFormat) (c cell, err error) {
	c = cell{position: s.at, text: stored.value}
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
	case s.book.exact:
		return cell{s.at, stored, numberCell}
	case format.percent:
		s.found[percentage].add(s.at)
	case math.Abs(v) >= 1e15:
		s.found[longNumber].add(s.at)
	}

	text := formatNumber(stored, v)
	switch shown := format.result.of(v); {
	case shown.word != "":
		s.found[resultInFormat].add(s.at)
		return cell{s.at, shown.word, textCell}
	case shown.sign != "":
		s.found[resultInFormat].add(s.at)
		return cell{s.at, shown.sign + text, numberCell}
	case format.result.conditional:
		s.found[conditionalResult].add(s.at)
	}

	switch code, padded := format.pad(text); {
	case !padded:
		return cell{s.at, text, numberCell}
	case format.places > 0:
		return cell{s.at, code, numberCell}
	default:
		return cell{s.at, code, textCell}
	}
}
