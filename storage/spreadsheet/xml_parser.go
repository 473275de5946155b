package spreadsheet

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/orisano/gosax"
)

// parser pulls elements from one XML part in constant memory. Its error is sticky.
type parser struct {
	in     tokenLimiter
	events *gosax.Reader
	name   string
	offset int // of the next event
	depth  int
	err    error
	text   []byte // a buffer for the text of a cell

	// The latest start tag. Its name and its attributes point into the copy.
	copied, localName []byte
	attributes        []attribute
	isEmpty           bool // it is also the end tag, which is the next event
}

type attribute struct{ localName, value []byte }

const xmlBufferBytes = 64 << 10

// parse calls visit for each element of a part that visit does not consume itself. It reads to the end, where the
// archive verifies the checksum.
func parse(archive Archive, name string, visit func(*parser) error) error {
	part, err := archive.Open(name)
	if err != nil {
		return err
	}
	defer part.Close()

	p := &parser{in: tokenLimiter{r: part}, name: name}
	p.events = gosax.NewReaderSize(&p.in, xmlBufferBytes)
	for p.nextWithin(0) {
		if err := visit(p); err != nil && p.err == nil {
			return err
		}
	}
	return p.err
}

// next returns the type of the next event, and its character data. At the end or after an error, that is EventEOF.
func (p *parser) next() (kind uint8, text []byte) {
	if p.err != nil {
		return gosax.EventEOF, nil
	}
	if p.isEmpty {
		p.isEmpty = false
		p.depth--
		return gosax.EventEnd, nil
	}

	p.in.used = 0
	event, err := p.events.Event()
	isValid := err == nil && utf8.Valid(event.Bytes) // a cell's annotations rely on that
	switch kind = event.Type(); kind {
	case gosax.EventStart:
		isValid = isValid && p.begin(event.Bytes)
	case gosax.EventEnd:
		p.depth--
	case gosax.EventText:
		text, err = gosax.Unescape(event.Bytes)
	case gosax.EventCData:
		text, isValid = bytes.CutPrefix(event.Bytes, []byte("<![CDATA["))
		text = []byte(lineEnds.Replace(strings.TrimSuffix(string(text), "]]>")))
		isValid = isValid && utf8.Valid(text)
	case gosax.EventEOF:
		isValid = p.depth == 0
	}

	switch {
	case p.in.err != nil:
		p.err = p.in.err
	case !isValid || err != nil || p.depth < 0:
		p.err = damaged("%s is not valid XML near byte %d", p.name, p.offset)
	default:
		p.offset += len(event.Bytes)
		return kind, text
	}
	return gosax.EventEOF, nil
}

// lineEnds normalizes them as XML prescribes. gosax.Unescape does so in other text.
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// begin enters an element, and reports whether its start tag is well formed.
func (p *parser) begin(tag []byte) bool {
	p.depth++
	p.copied, p.attributes = append(p.copied[:0], tag...), p.attributes[:0]
	p.isEmpty = bytes.HasSuffix(tag, []byte("/>"))
	name, rest := gosax.Name(p.copied)
	p.localName = withoutPrefix(name)

	isEscaped := len(rest) > 0 && (bytes.IndexByte(rest, '&') >= 0 || bytes.IndexByte(rest, '\r') >= 0)
	for len(rest) > 0 {
		a, after, err := gosax.NextAttribute(rest)
		if err == nil && a.Key == nil { // only spaces were left
			break
		}
		if err != nil || len(a.Value) < len(`""`) {
			return false
		}
		value := a.Value[1 : len(a.Value)-1]
		if isEscaped {
			if value, err = gosax.Unescape(value); err != nil {
				return false
			}
		}
		if rest = after; !bytes.HasPrefix(a.Key, []byte("xmlns:")) {
			p.attributes = append(p.attributes, attribute{withoutPrefix(a.Key), value})
		}
	}
	return len(name) > 0
}

func withoutPrefix(name []byte) []byte { return name[slices.Index(name, ':')+1:] }

// nextWithin advances to the next descendant of the open element at depth.
func (p *parser) nextWithin(depth int) bool {
	for p.depth >= depth {
		switch kind, _ := p.next(); kind {
		case gosax.EventEOF:
			return false
		case gosax.EventStart:
			return true
		}
	}
	return false
}

func (p *parser) tag() string { return string(p.localName) }

func (p *parser) attr(name string) string {
	for _, a := range p.attributes {
		if string(a.localName) == name {
			return string(a.value)
		}
	}
	return ""
}

func (p *parser) flag(name string) bool { return isTrue(p.attr(name)) }

func isTrue(s string) bool { return s == "1" || strings.EqualFold(s, "true") }

// appendText consumes the current element and appends its character data.
func (p *parser) appendText(dst []byte) []byte {
	for depth := p.depth; p.depth >= depth && p.err == nil; {
		_, text := p.next()
		if dst = append(dst, text...); len(dst) > maxTokenBytes {
			p.err = tooLarge("a cell of the workbook is longer than %d bytes", maxTokenBytes)
		}
	}
	return dst
}

// tokenLimiter bounds the bytes read for one token, all of which the tokenizer buffers.
type tokenLimiter struct {
	r    io.Reader
	used int
	err  error // other than io.EOF
}

func (l *tokenLimiter) Read(p []byte) (int, error) {
	// The tokenizer takes a read of no bytes for the end, and a long read would count the next tokens too.
	n, err := io.ReadAtLeast(l.r, p[:min(len(p), xmlBufferBytes)], 1)
	if l.used += n; l.used > maxTokenBytes {
		err = tooLarge("an element of the workbook is longer than %d bytes", maxTokenBytes)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		l.err = err
	}
	return n, err
}
