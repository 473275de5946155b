package spreadsheet

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Options configures Read.
type Options struct {
	Sheet     string // a name, or a position from 1; by default the first visible sheet with data
	Decimal   string // "." or ","; by default the one used by numbers that were entered as text
	TempDir   string
	CheckSize func(size int64) error // refuses a sheet that expands too far
}

// Sheet reads a worksheet as UTF-8 CSV (RFC 4180) with one record per row. Empty columns on the left are omitted.
type Sheet struct {
	Name     string
	Decimal  string // the separator of its numbers, which never have thousands separators
	Warnings []string

	cells       spool // per cell: row (4 bytes), length (4), column (2), numeric (1), text
	left, right int   // the columns in use
	scratch     []byte

	in  *bufio.Reader
	out bytes.Buffer
	at  position // of the last cell in out
	err error
}

const cellHeaderBytes = 11

// Read scans one sheet of a workbook. The caller must close it.
func Read(archive Archive, opts Options) (*Sheet, error) {
	empty := spool{dir: opts.TempDir}
	book := &workbook{archive: archive, strings: stringTable{empty, empty}}
	defer book.strings.close()
	for _, step := range []func() error{book.readIndex, book.readStyles, book.readStrings} {
		if err := step(); err != nil {
			return nil, err
		}
	}

	s := &Sheet{cells: empty, left: maxColumns}
	if err := s.scan(book, opts); err != nil {
		s.Close()
		return nil, err
	}
	s.in = bufio.NewReaderSize(io.NewSectionReader(&s.cells, 0, s.cells.size), 64<<10)
	s.out.WriteString(ByteOrderMark) // so that no first cell is taken for the magic number of another format
	return s, nil
}

func (s *Sheet) scan(book *workbook, opts Options) error {
	entry, err := s.choose(book, opts.Sheet)
	if err != nil {
		return err
	}

	s.Name = entry.name
	scan := &scanner{book: book, sheet: s, check: opts.CheckSize, columns: map[int]*columnCounts{}}
	if err := parse(book.archive, entry.part, scan.visit); err != nil {
		return err
	}
	if s.Decimal = cmp.Or(opts.Decimal, "."); opts.Decimal == "" && scan.usesDecimalComma() {
		s.Decimal = ","
		s.Warnings = append(s.Warnings, "numbers entered as text were read with a decimal comma; declare decimal=. "+
			"if that is wrong")
	}
	return scan.finish()
}

func (s *Sheet) choose(book *workbook, name string) (sheetEntry, error) {
	if name != "" {
		return book.findSheet(name)
	}
	entry, others, err := book.defaultSheet()
	if len(others) > 0 {
		s.Warnings = append(s.Warnings, fmt.Sprintf(
			"only sheet %q was read, but there is also data in %s; choose with sheet=", entry.name, listSheets(others)))
	}
	return entry, err
}

func (s *Sheet) add(c cell) error {
	s.left, s.right = min(s.left, c.column), max(s.right, c.column)

	b := binary.LittleEndian.AppendUint32(s.scratch[:0], uint32(c.row))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.text)))
	b = append(binary.LittleEndian.AppendUint16(b, uint16(c.column)), 0)
	if c.numeric {
		b[10] = 1
	}
	s.scratch = append(b, c.text...)
	return s.cells.write(s.scratch)
}

func (s *Sheet) next() (cell, error) {
	header := s.scratch[:cellHeaderBytes]
	if _, err := io.ReadFull(s.in, header); err != nil {
		return cell{}, err
	}
	at := position{int(binary.LittleEndian.Uint32(header)), int(binary.LittleEndian.Uint16(header[8:]))}
	numeric := header[10] == 1

	text := s.scratch[:binary.LittleEndian.Uint32(header[4:])] // add grew scratch to the longest cell
	_, err := io.ReadFull(s.in, text)
	return cell{at, string(text), numeric}, err
}

// Read implements io.Reader.
func (s *Sheet) Read(p []byte) (int, error) {
	for s.out.Len() < len(p) && s.err == nil {
		var c cell
		if c, s.err = s.next(); s.err == nil {
			s.writeCell(c)
		} else if errors.Is(s.err, io.EOF) {
			s.endRow()
		}
	}
	if s.out.Len() == 0 {
		return 0, s.err
	}
	return s.out.Read(p)
}

func (s *Sheet) writeCell(c cell) {
	if c.row > s.at.row {
		s.endRow()
		s.out.WriteString(strings.Repeat("\n", c.row-s.at.row-1))
		s.at.column = s.left
	}
	s.out.WriteString(strings.Repeat(",", c.column-s.at.column))
	s.at = c.position

	if c.numeric {
		c.text = strings.Replace(c.text, ".", s.Decimal, 1)
	}
	if strings.ContainsAny(c.text, ",\"\r\n") {
		c.text = `"` + strings.ReplaceAll(c.text, `"`, `""`) + `"`
	}
	s.out.WriteString(c.text)
}

func (s *Sheet) endRow() {
	if s.at.row > 0 {
		s.out.WriteString(strings.Repeat(",", s.right-s.at.column) + "\n")
	}
}

// Close removes the sheet's temporary file.
func (s *Sheet) Close() { s.cells.close() }
