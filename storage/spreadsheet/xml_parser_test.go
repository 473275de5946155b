package spreadsheet

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"github.com/orisano/gosax"

	"github.com/assaydb/assay/storage/errs"
)

type onePart struct{ io.Reader }

func (p onePart) Open(string) (io.ReadCloser, error) { return io.NopCloser(p), nil }

// outline prints the elements, attributes and text of the first element, as the parser finds them.
func outline(in io.Reader) (string, error) {
	var out strings.Builder
	err := parse(onePart{in}, "part", func(p *parser) error {
		for kind, text := uint8(gosax.EventStart), []byte(nil); kind != gosax.EventEOF; kind, text = p.next() {
			switch out.Write(text); kind {
			case gosax.EventStart:
				fmt.Fprintf(&out, "{%s", p.tag())
				for _, a := range p.attributes {
					fmt.Fprintf(&out, " %s=%s;", a.localName, a.value)
				}
			case gosax.EventEnd:
				out.WriteString("}")
			}
		}
		return nil
	})
	return out.String(), err
}

// standardOutline is outline with the standard library.
func standardOutline(document string) (string, error) {
	var out strings.Builder
	for decoder := xml.NewDecoder(strings.NewReader(document)); ; {
		token, err := decoder.RawToken()
		if errors.Is(err, io.EOF) {
			return out.String(), nil
		} else if err != nil {
			return "", err
		}
		switch t := token.(type) {
		case xml.StartElement:
			fmt.Fprintf(&out, "{%s", t.Name.Local)
			for _, a := range t.Attr {
				if a.Name.Space != "xmlns" {
					fmt.Fprintf(&out, " %s=%s;", a.Name.Local, a.Value)
				}
			}
		case xml.EndElement:
			out.WriteString("}")
		case xml.CharData:
			if out.Len() > 0 {
				out.Write(t)
			}
		}
	}
}

func randomElement(r *rand.Rand, depth int) string {
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	text := func() (s string) {
		for range r.IntN(5) {
			s += oneOf("5.4", " ", "µ", "&lt;", "&amp;lt;", "&quot;&apos;", "&#10;", "&#x2264;", "\r\n", "\r", ">", "/", "=")
		}
		return s
	}

	name := oneOf("c", "x:row", "sheetData")
	out := "<" + name
	for i := range r.IntN(4) {
		quote := oneOf(`"`, "'")
		out += oneOf(" ", "\r\n\t") + oneOf("", "r:", "xmlns:") + fmt.Sprint("a", i) + oneOf("=", " = ") + quote + text() + quote
	}
	if out += oneOf("", " "); depth == 0 {
		return out + "/>"
	}
	out += ">"
	for range r.IntN(4) {
		out += oneOf(text(), "<![CDATA["+text()+"<a>]]]>", "<!-- <a> -->", "<?a <b>?>", randomElement(r, r.IntN(depth)))
	}
	return out + "</" + name + oneOf("", "\n") + ">"
}

func TestParserAgreesWithTheStandardLibrary(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		root := randomElement(r, 4)
		document := []string{"", ByteOrderMark + "<?xml version='1.0'?>\r\n"}[r.IntN(2)] + root
		want, err := standardOutline(document)
		if err != nil {
			t.Fatalf("%q: %v", document, err)
		}
		for _, cut := range []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.DataErrReader} {
			if got, err := outline(cut(strings.NewReader(document))); got != want || err != nil {
				t.Fatalf("%q\n got %q, %v\nwant %q", document, got, err, want)
			}
		}

		part := root[:1+r.IntN(len(root)-1)]
		if _, err := outline(strings.NewReader(part)); err == nil {
			t.Fatalf("%q passes, although it is cut short", part)
		}
	}
}

func TestMalformedXMLIsRefused(t *testing.T) {
	long := strings.Repeat("x", 2*maxTokenBytes)
	for document, code := range map[string]string{
		"<a>\xff</a>": "bad-workbook", "<a b='\xfe'/>": "bad-workbook", "<a><![CDATA[\xff]]></a>": "bad-workbook",
		"<a>R&D</a>": "bad-workbook", "<a>&nbsp;</a>": "bad-workbook", "<a b='&'/>": "bad-workbook",
		"<a b/>": "bad-workbook", "<a b=1/>": "bad-workbook", "<a><![x]]></a>": "bad-workbook",
		"<a/></a>": "bad-workbook", "<a>< b/></a>": "bad-workbook",
		"<a>" + long + "</a>": "workbook-too-large", "<a b='" + long + "'/>": "workbook-too-large",
	} {
		if _, err := outline(strings.NewReader(document)); err == nil || errs.As(err).Code != code {
			t.Errorf("%.40q: got %v, want %s", document, err, code)
		}
	}
}

func FuzzParser(f *testing.F) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 20 {
		f.Add(randomElement(r, 3))
	}
	f.Fuzz(func(t *testing.T, document string) {
		got, err := outline(iotest.HalfReader(strings.NewReader(document)))
		if err == nil && !utf8.ValidString(got) || err != nil && errs.As(err) == nil {
			t.Errorf("got %q, %v", got, err)
		}
	})
}
