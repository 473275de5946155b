package spreadsheet

import (
	"regexp"
	"strings"
	"unicode"
)

// columnCounts is what the cells of a column show about it.
type columnCounts struct {
	cells, numbers int
	commas, points int // decimal separators of numbers that were entered as text, such as <0,5
	likePoints     int // such numbers whose point could also separate thousands

	values    int         // cells that look like a number, date or boolean
	asText    occurrences // those that are formatted as Text
	linksText bool        // its latest link to another sheet gave text
}

func (n *columnCounts) isText() bool { return n.asText.count > 0 && 2*n.asText.count >= n.values }

// addFormat passes over the first cell, which may be a name such as 2025.
func (n *columnCounts) addFormat(c cell, asText bool) {
	text := strings.TrimLeft(c.text, " +-.,")
	digit := text != "" && text[0]-'0' <= 9
	if n.cells == 0 || !digit && !strings.EqualFold(text, "true") && !strings.EqualFold(text, "false") {
		return
	}
	n.values++
	if asText {
		n.asText.add(c.position)
	}
}

var textNumber = regexp.MustCompile(
	`(?i)^(?:(?:less|greater) than)?[<>=≤≥ ]*[-+−]?(\d+)(?:([.,])(\d+))?(?:e[-+]\d+)? *$`)

// mayBeNumber rules out most names, codes and dates, at a fraction of the cost of textNumber.
func mayBeNumber(text string) bool {
	first := strings.IndexFunc(text, isDigit)
	return first >= 0 && !strings.Contains(text, ":") && (first != 1 || !unicode.IsLetter(rune(text[0])))
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

func (n *columnCounts) add(c cell) {
	n.cells++
	if c.kind == numberCell || allDigits(c.text) {
		n.numbers++
		return
	}
	if !mayBeNumber(c.text) {
		return
	}
	parts := textNumber.FindStringSubmatch(c.text)
	if parts == nil {
		return
	}

	n.numbers++
	switch whole, separator, fraction := parts[1], parts[2], parts[3]; {
	case len(fraction) == 3 && len(whole) <= 3 && whole != "0": // may be thousands
		if separator == "." {
			n.likePoints++
		}
	case separator == ",":
		n.commas++
	case separator == ".":
		n.points++
	}
}
