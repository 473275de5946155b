package pollute

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"unicode/utf16"
)

// file holds the content and dialect of a CSV file being built.
type file struct {
	r    *rand.Rand
	cols []column

	delimiter, quote, escape string
	lineEnd                  func(i int) string
	header                   bool
	quoteAll                 bool
	trailingDelimiter        bool
	noFinalEnd               bool
	charset                  string
	bom                      bool
	preamble, trailer        []string
	bad                      map[int]func(text string) string // by row: corrupts the line so that it is rejected
	blanks                   map[int]int                      // blank lines before a row
	declared                 bool
	options                  map[string]string
}

// Case is a file and the expected outcome of loading it.
type Case struct {
	Name     string
	Data     []byte
	Options  map[string]string // parameters of the upload
	Declared string            // columns of the existing table, if any
	Table    string            // columns and types afterwards
	Rows     []string          // cells joined by |, in order
	Bad      []int64           // lines rejected
	Blank    int64
	Header   int64
	Preamble int64
	Trailer  int64
}

// build generates the file and its expected outcome.
func (f *file) build(name string) Case {
	c := Case{Name: name, Options: f.options, Preamble: int64(len(f.preamble)), Trailer: int64(len(f.trailer))}
	var b strings.Builder
	line, ends := int64(1), 0
	end := func() string { ends++; return f.lineEnd(ends) }
	write := func(text, lineEnd string) {
		b.WriteString(text + lineEnd)
		line += 1 + int64(strings.Count(text, "\n"))
	}
	for _, t := range f.preamble {
		write(t, end())
	}

	if f.header {
		c.Header = 1
		write(f.record(f.headers()), end())
	}

	for i := range f.cols[0].cells {
		for range f.blanks[i] {
			c.Blank++
			write("", end())
		}

		fields, wants := f.row(i)
		text := f.record(fields)
		if f.trailingDelimiter {
			text += f.delimiter
		}
		if corrupt := f.bad[i]; corrupt != nil {
			c.Bad = append(c.Bad, line)
			text = corrupt(text)
		} else {
			c.Rows = append(c.Rows, strings.Join(wants, "|"))
		}

		if i < len(f.cols[0].cells)-1 || len(f.trailer) > 0 || !f.noFinalEnd {
			write(text, end())
		} else {
			write(text, "")
		}
	}

	for _, t := range f.trailer {
		write(t, end())
	}

	c.Table = f.table()
	if f.declared {
		f.reorder(&c)
	}
	c.Data = f.encode(b.String())
	return c
}

func (f *file) headers() []field {
	out := make([]field, len(f.cols))
	for i, c := range f.cols {
		out[i] = field{c.header, false}
	}
	return out
}

type field struct {
	text string
	bare bool
}

func (f *file) row(i int) (fields []field, wants []string) {
	for _, c := range f.cols {
		fields = append(fields, field{c.cells[i].text, c.cells[i].bare || c.cells[i].want == "NULL"})
		wants = append(wants, c.cells[i].want)
	}
	return fields, wants
}

func (f *file) table() string {
	var out []string
	for i, c := range f.cols {
		name := c.name
		if !f.header {
			name = fmt.Sprintf("col_%d", i+1)
		}
		out = append(out, name+" "+c.typ)
	}
	return strings.Join(out, ", ")
}

// reorder puts the expected columns in declared order, the reverse of the file's.
func (f *file) reorder(c *Case) {
	flip := func(s, sep string) string {
		parts := strings.Split(s, sep)
		slices.Reverse(parts)
		return strings.Join(parts, sep)
	}
	c.Table = flip(c.Table, ", ")
	c.Declared = c.Table
	for i := range c.Rows {
		c.Rows[i] = flip(c.Rows[i], "|")
	}
}

// record writes fields with as many quotes as they need.
func (f *file) record(fields []field) string {
	out := make([]string, len(fields))
	for i, x := range fields {
		out[i] = f.write(x)
	}
	return strings.Join(out, f.delimiter)
}

func (f *file) write(x field) string {
	if x.bare || f.quote == "" || !f.quoteAll && !strings.ContainsAny(x.text, f.delimiter+"\r\n") &&
		!strings.HasPrefix(x.text, f.quote) {
		return x.text
	}
	text := x.text
	if f.escape != f.quote {
		text = strings.ReplaceAll(text, f.escape, f.escape+f.escape)
	}
	return f.quote + strings.ReplaceAll(text, f.quote, f.escape+f.quote) + f.quote
}

// encode converts text to the file's charset.
func (f *file) encode(text string) (out []byte) {
	if f.bom && f.charset != "windows-1252" {
		text = "\ufeff" + text
	}
	if !strings.HasPrefix(f.charset, "utf-16") && f.charset != "windows-1252" {
		return []byte(text)
	}

	for _, u := range utf16.Encode([]rune(text)) {
		switch f.charset {
		case "utf-16le":
			out = binary.LittleEndian.AppendUint16(out, u)
		case "utf-16be":
			out = binary.BigEndian.AppendUint16(out, u)
		default:
			out = append(out, byte(u)) // the text is Latin-1 only
		}
	}
	return out
}

// Mutate corrupts a file in one to four places by flipping, deleting, duplicating or moving bytes, or misplacing
// structural characters.
func Mutate(data []byte, r *rand.Rand) []byte {
	out := bytes.Clone(data)
	for range 1 + r.IntN(4) {
		if len(out) == 0 {
			return out
		}

		at := r.IntN(len(out))
		n := min(len(out)-at, 1+r.IntN(64))
		switch r.IntN(8) {
		case 0:
			out[at] ^= 1 << r.IntN(8)
		case 1:
			out = slices.Delete(out, at, at+n)
		case 2:
			out = slices.Insert(out, at+n, out[at:at+n]...)
		case 3:
			out = out[:at]
		case 4, 5:
			const structure = "\"\"',;\t|\n\r\\\x00\xff\xfe"
			out = slices.Insert(out, at, structure[r.IntN(len(structure))])
		case 6:
			out = slices.Insert(out, at, bytes.Repeat([]byte{out[at]}, 1+r.IntN(5000))...)
		case 7:
			b := r.IntN(len(out))
			out[at], out[b] = out[b], out[at]
		}
	}
	return out
}
