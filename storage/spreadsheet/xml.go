package spreadsheet

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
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

// parser pulls elements from one XML part in constant memory. Its error is sticky.
type parser struct {
	in      tokenLimiter
	decoder *xml.Decoder
	name    string
	depth   int
	element xml.StartElement // the latest one
	err     error
}

// parse calls visit for each element of a part that visit does not consume itself. It reads to the end, where the
// archive verifies the checksum.
func parse(archive Archive, name string, visit func(*parser) error) error {
	part, err := archive.Open(name)
	if err != nil {
		return err
	}
	defer part.Close()

	p := &parser{in: tokenLimiter{r: part}, name: name}
	p.decoder = xml.NewDecoder(&p.in)
	for p.nextWithin(0) {
		if err := visit(p); err != nil && p.err == nil {
			return err
		}
	}
	return p.err
}

// token returns the next token, or nil at the end or after an error.
func (p *parser) token() xml.Token {
	if p.err != nil {
		return nil
	}

	p.in.used = 0
	token, err := p.decoder.RawToken()
	switch t := token.(type) {
	case xml.StartElement:
		p.element = t
		p.depth++
	case xml.EndElement:
		p.depth--
	}

	switch {
	case p.in.err != nil:
		p.err = p.in.err
	case errors.Is(err, io.EOF) && p.depth == 0:
	case err != nil || p.depth < 0:
		p.err = damaged("%s is not valid XML near byte %d", p.name, p.decoder.InputOffset())
	default:
		return token
	}
	return nil
}

// nextWithin advances to the next descendant of the open element at depth.
func (p *parser) nextWithin(depth int) bool {
	for p.depth >= depth {
		switch p.token().(type) {
		case nil:
			return false
		case xml.StartElement:
			return true
		}
	}
	return false
}

func (p *parser) tag() string { return p.element.Name.Local }

func (p *parser) attr(name string) string {
	for _, a := range p.element.Attr {
		if a.Name.Local == name && a.Name.Space != "xmlns" {
			return a.Value
		}
	}
	return ""
}

func (p *parser) flag(name string) bool { return isTrue(p.attr(name)) }

func isTrue(s string) bool { return s == "1" || strings.EqualFold(s, "true") }

// appendText consumes the current element and appends its character data.
func (p *parser) appendText(dst []byte) []byte {
	for depth := p.depth; p.depth >= depth && p.err == nil; {
		if data, ok := p.token().(xml.CharData); ok {
			dst = append(dst, data...)
		}
		if len(dst) > maxTokenBytes {
			p.err = tooLarge("a cell of the workbook is longer than %d bytes", maxTokenBytes)
		}
	}
	return dst
}

// ornament matches raised text that means the same on the line.
var ornament = regexp.MustCompile(`^\s*(st|nd|rd|th|TM|[®™°¹²³]*)\s*$`)

// richText consumes a string item and joins its runs, without the phonetic guides. It marks superscripts.
func (p *parser) richText() string {
	var text []byte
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

// tokenLimiter bounds the bytes read for one token, all of which encoding/xml buffers.
type tokenLimiter struct {
	r    io.Reader
	used int
	err  error // other than io.EOF
}

func (l *tokenLimiter) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	if l.used += n; l.used > maxTokenBytes {
		err = tooLarge("an element of the workbook is longer than %d bytes", maxTokenBytes)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		l.err = err
	}
	return n, err
}
