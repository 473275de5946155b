package infile

import (
	"bufio"
	"bytes"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// maxFieldBytes bounds the memory for one field without quotes.
const maxFieldBytes = 64 << 20

// unescaper rewrites MySQL's escapes as the quoting that the loader reads:
//
//	a\,b,"say \"hi\"",\N,plain   becomes   "a,b","say ""hi""",,plain
//
// Other fields keep their bytes, so a file without escapes has the same hash as its upload.
type unescaper struct {
	in                       *bufio.Reader
	delimiter, quote, escape byte
	enclosed                 bool // a quote at the start of a field encloses it; otherwise it is text

	inQuotes bool
	field    []byte
	out      bytes.Buffer
	err      error
}

func (u *unescaper) Read(p []byte) (int, error) {
	for u.out.Len() < len(p) && u.err == nil {
		switch {
		case u.inQuotes:
			u.copyQuotedByte()
		case u.enclosed && u.skip(u.quote):
			u.out.WriteByte(u.quote)
			u.inQuotes = true
		default:
			u.copyField()
		}
	}
	if u.out.Len() == 0 {
		return 0, u.err
	}
	return u.out.Read(p)
}

func (u *unescaper) next() (b byte, ok bool) {
	if u.err == nil {
		b, u.err = u.in.ReadByte()
	}
	return b, u.err == nil
}

// skip consumes the next byte if it is want.
func (u *unescaper) skip(want byte) bool {
	b, ok := u.next()
	if ok && b != want {
		u.err = u.in.UnreadByte()
	}
	return ok && b == want
}

// escaped reads what follows an escape character.
func (u *unescaper) escaped() byte {
	b, ok := u.next()
	if !ok {
		return u.escape
	}
	if i := strings.IndexByte("0bnrtZ", b); i >= 0 {
		return "\x00\b\n\r\t\x1a"[i]
	}
	return b
}

func (u *unescaper) copyQuotedByte() {
	switch b, ok := u.next(); {
	case !ok:
	case b == u.quote && !u.skip(u.quote):
		u.out.WriteByte(b)
		u.inQuotes = false
	case b == u.escape && b != u.quote:
		u.writeQuoted(u.escaped())
	default:
		u.writeQuoted(b)
	}
}

func (u *unescaper) writeQuoted(b byte) {
	if u.out.WriteByte(b); b == u.quote {
		u.out.WriteByte(b)
	}
}

// copyField copies a field without quotes and the byte that ends it.
func (u *unescaper) copyField() {
	u.field = u.field[:0]
	hasEscapes := false
	b, ok := u.next()
	for ; ok && b != u.delimiter && b != '\n' && b != '\r'; b, ok = u.next() {
		if b == u.escape {
			b, hasEscapes = u.escaped(), true
		}
		if u.field = append(u.field, b); len(u.field) > maxFieldBytes {
			u.err = errs.New(errs.Limit, "field-too-long", "a field has more than %d bytes", maxFieldBytes)
		}
	}

	switch {
	case hasEscapes && string(u.field) == "N": // NULL
	case hasEscapes || len(u.field) > 0 && u.field[0] == u.quote:
		u.out.WriteByte(u.quote)
		for _, b := range u.field {
			u.writeQuoted(b)
		}
		u.out.WriteByte(u.quote)
	default:
		u.out.Write(u.field)
	}
	if ok {
		u.out.WriteByte(b)
	}
}
