package spreadsheet

import (
	"cmp"
	"crypto/sha256"
	"io"
	"slices"
)

// Sheet is a scanned worksheet. It is valid until its Workbook is closed.
//
// Its methods count fields from 0, as they appear in CSV: without the empty columns on the left and the omitted ones.
type Sheet struct {
	Name     string
	Warnings []string

	book        *Workbook
	start, end  int64 // of its cells in the workbook's spool
	left, right int   // the columns in use
	fields      []int // the column of each field
	columns     map[int]*columnCounts
	hidden      bitset // columns
	unused      bitset // rows
	across      []area // merged ranges that may belong to the header
	down        []area // merged ranges to fill, in the order of their first cells
	annotated   bool   // some cell has a superscript or a zone
}

// Scan reads a sheet, given its name or its position from 1.
func (w *Workbook) Scan(name string) (*Sheet, error) {
	entry, err := w.findSheet(name)
	if err != nil {
		return nil, err
	}

	s := &Sheet{Name: entry.name, book: w, start: w.cells.size, left: maxColumns, columns: map[int]*columnCounts{}}
	scan := &scanner{book: w, sheet: s, shared: map[string]formula{}}
	if err := parse(w.archive, entry.part, scan.visit); err != nil {
		return nil, err
	}
	if err := scan.finish(); err != nil {
		return nil, err
	}
	s.end, s.fields = w.cells.size, s.allColumns()
	return s, nil
}

func (s *Sheet) allColumns() (columns []int) {
	for column := s.left; column <= s.right; column++ {
		columns = append(columns, column)
	}
	return columns
}

func (s *Sheet) fieldsWhere(test func(column int, counts *columnCounts) bool) (fields []int) {
	for field, column := range s.fields {
		if counts := s.columns[column]; counts != nil && test(column, counts) {
			fields = append(fields, field)
		}
	}
	return fields
}

// Width returns the number of fields.
func (s *Sheet) Width() int { return len(s.fields) }

// Values counts the cells that look like a number, date or boolean. A sheet of notes has few.
func (s *Sheet) Values() (n int) {
	for _, counts := range s.columns {
		n += counts.values
	}
	return n
}

// Letter returns a field's column as a spreadsheet program names it.
func (s *Sheet) Letter(field int) string { return columnLetters(s.fields[field]) }

// HiddenFields lists the hidden columns that are not empty.
func (s *Sheet) HiddenFields() []int {
	return s.fieldsWhere(func(column int, _ *columnCounts) bool { return s.hidden.has(column) })
}

// TextFields lists the columns in which at least half of what looks like a value is formatted as Text.
func (s *Sheet) TextFields() []int {
	return s.fieldsWhere(func(_ int, n *columnCounts) bool { return n.isText() })
}

// Omit removes a field from the CSV. Later fields move up.
func (s *Sheet) Omit(field int) { s.fields = slices.Delete(s.fields, field, field+1) }

// Span is a range of cells near the top of a sheet that is merged across the fields First to Last.
type Span struct{ Row, First, Last int }

// Spans lists the ranges that may name a group of columns.
func (s *Sheet) Spans() (spans []Span) {
	for _, a := range s.across {
		first, _ := slices.BinarySearch(s.fields, int(a.left))
		end, _ := slices.BinarySearch(s.fields, int(a.right)+1)
		if first < end {
			spans = append(spans, Span{int(a.top), first, end - 1})
		}
	}
	return spans
}

// CSV returns the sheet as UTF-8 CSV (RFC 4180) with one record per row. Its numbers have the given decimal separator,
// and no thousands separators.
func (s *Sheet) CSV(decimal string) io.Reader { return newRenderer(s, decimal, false) }

// Identity returns the SHA-256 of the sheet's plain CSV, or nil if that is what CSV returns.
func (s *Sheet) Identity(decimal string) ([]byte, error) {
	if !s.annotated && len(s.unused)+len(s.down) == 0 && len(s.fields) == s.right-s.left+1 {
		return nil, nil
	}
	sum := sha256.New()
	_, err := io.Copy(sum, newRenderer(s, decimal, true))
	return sum.Sum(nil), err
}

// UseDecimalComma reports whether the numbers that were entered as text mostly have a decimal comma. It polls the
// columns that hold mostly numbers and, if those are silent, the columns of results where words prevail.
func UseDecimalComma(sheets ...*Sheet) bool {
	return cmp.Or(commaBalance(sheets, 2), commaBalance(sheets, 21)) > 0
}

func commaBalance(sheets []*Sheet, cellsPerNumber int) (balance int) {
	for _, s := range sheets {
		for _, n := range s.columns {
			if cellsPerNumber*n.numbers >= n.cells && !s.book.exact {
				balance += n.commas - n.points
				if n.likePoints > n.commas { // one 7,41 does not outvote a column of 7.385
					balance -= n.commas
				}
			}
		}
	}
	return balance
}

// bitset is a set of rows or columns.
type bitset []uint64

func (b bitset) has(i int) bool { return i/64 < len(b) && b[i/64]>>(i%64)&1 != 0 }

func (b *bitset) add(i int) {
	for len(*b) <= i/64 {
		*b = append(*b, 0)
	}
	(*b)[i/64] |= 1 << (i % 64)
}
