package spreadsheet

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/assaydb/assay/storage/errs"
)

// Limits of a workbook. The first three are Excel's own.
const (
	MaxRows       = 1 << 20
	maxColumns    = 1 << 14
	maxCellChars  = 32767
	maxTokenBytes = 1 << 20 // one XML tag, or the text of one cell
	maxListItems  = 200_000 // sheets, relationships or cell formats
	maxListBytes  = 8 << 20 // their attributes
	maxGridCells  = 250_000_000
)

func damaged(format string, args ...any) error {
	return errs.New(errs.Invalid, "bad-workbook", "the workbook is damaged: %s", fmt.Sprintf(format, args...)).
		WithHint("open it in a spreadsheet program and save it again")
}

func tooLarge(format string, args ...any) error {
	return errs.New(errs.TooLarge, "workbook-too-large", format, args...).WithHint("save the table as CSV")
}

// ornament matches raised text that means the same on the line.
var ornament = regexp.MustCompile(`^\s*(st|nd|rd|th|TM|[®™°¹²³]*)\s*$`)

// richText consumes a string item and joins its runs, without the phonetic guides. It marks superscripts.
func (p *parser) richText() string {
	text := p.text[:0]
	var raised, marked bool // the current run; the text just before it
	for depth := p.depth; p.nextWithin(depth); {
		switch p.tag() {
		case "r":
			raised = false
		case "vertAlign":
			raised = p.attr("val") == "superscript"
		case "t":
			start := len(text)
			text = p.appendText(text)
			if raised && !marked && !ornament.Match(text[start:]) {
				text = slices.Insert(text, start, superscriptMark[0])
				marked = true
			}
			marked = marked && raised
		case "rPh":
			p.appendText(nil)
		}
	}
	p.text = text
	return unescape(string(text))
}

// escapedUnits matches UTF-16 code units written as _x000D_, which is how a workbook stores what XML cannot.
var escapedUnits = regexp.MustCompile(`(_x[0-9A-Fa-f]{4}_)+`)

func unescape(s string) string {
	if !strings.Contains(s, "_x") {
		return s
	}
	return escapedUnits.ReplaceAllStringFunc(s, func(run string) string {
		var units []uint16
		for ; run != ""; run = run[7:] {
			unit, _ := strconv.ParseUint(run[2:6], 16, 16)
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}
