package spreadsheet

import (
	"archive/zip"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/klauspost/compress/flate"

	"github.com/assaydb/assay/storage/errs"
)

// Writer streams a workbook with one sheet. Call one method per cell, then EndRow. A value that Excel cannot hold
// exactly is written as text, and text is never a formula.
type Writer struct {
	archive *zip.Writer
	sheet   io.Writer
	buf     []byte
	at      position // the last cell written
	err     error
}

// NewWriter starts a workbook with a frozen header row.
func NewWriter(to io.Writer, header []string) (*Writer, error) {
	w := &Writer{archive: zip.NewWriter(to), at: position{row: 1}}
	w.archive.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(out, flate.DefaultCompression)
	})
	for _, part := range workbookParts(header) {
		var err error
		if w.sheet, err = w.archive.Create(part.name); err != nil {
			return nil, err
		}
		if _, err := io.WriteString(w.sheet, xmlDeclaration+part.content); err != nil {
			return nil, err
		}
	}

	for _, name := range header {
		w.text(name, headerStyle)
	}
	return w, w.EndRow()
}

func (w *Writer) refuse(format string, args ...any) {
	w.err = errs.New(errs.Limit, "xlsx-limit", format, args...).WithHint("use format=csv or format=parquet")
}

func (w *Writer) beginCell(kind string, style int) {
	w.at.column++
	w.buf = fmt.Appendf(w.buf, `<c r="%s" t="%s" s="%d">`, w.at, kind, style)
}

func (w *Writer) value(kind string, style int, v string) {
	w.beginCell(kind, style)
	w.buf = append(w.buf, "<v>"+v+"</v></c>"...)
}

// Null leaves a cell empty.
func (w *Writer) Null() { w.at.column++ }

// Bool writes TRUE or FALSE.
func (w *Writer) Bool(v bool) {
	if v {
		w.value("b", generalStyle, "1")
	} else {
		w.value("b", generalStyle, "0")
	}
}

// Decimal writes an exact number such as -12.50, shown with all its places.
func (w *Writer) Decimal(number string) {
	whole, fraction, _ := strings.Cut(number, ".")
	if digits := strings.TrimLeft(whole+strings.TrimRight(fraction, "0"), "-0"); len(digits) > exactDigits {
		w.Text(number)
	} else if len(fraction) > maxPlaces {
		w.value("n", generalStyle, number)
	} else {
		w.value("n", integerStyle+len(fraction), number)
	}
}

// Float writes a floating-point number.
func (w *Writer) Float(v float64) {
	const smallestNormal = 0x1p-1022
	text := strconv.FormatFloat(v, 'g', -1, 64)
	if size := math.Abs(v); size == 0 || size >= smallestNormal && size <= math.MaxFloat64 {
		w.value("n", generalStyle, text)
	} else {
		w.Text(text)
	}
}

// Time writes a date or timestamp given as 2025-01-31 or 2025-01-31T12:00:00.5Z. Excel has no time zones, so the
// format of a timestamp says UTC.
func (w *Writer) Time(text string) {
	layout, style := time.RFC3339, timestampStyle
	if len(text) == len(time.DateOnly) {
		layout, style = time.DateOnly, dateStyle
	}

	t, err := time.Parse(layout, text)
	serial := float64(t.UnixMilli()+unixEpochSerial*millisPerDay) / millisPerDay
	if err != nil || serial < falseLeapDay+1 || t.Nanosecond()%1e6 != 0 {
		w.Text(text)
		return
	}
	if t.Nanosecond() != 0 {
		style = millisecondStyle
	}
	w.value("n", style, strconv.FormatFloat(serial, 'f', -1, 64))
}

// Text writes a string.
func (w *Writer) Text(s string) { w.text(s, generalStyle) }

func (w *Writer) text(s string, style int) {
	w.beginCell("inlineStr", style)
	switch {
	case len(s) > 3*maxCellChars || len(s) > maxCellChars && len(utf16.Encode([]rune(s))) > maxCellChars:
		w.refuse("cell %s is longer than the %d characters that Excel allows", w.at, maxCellChars)
	case !utf8.ValidString(s):
		w.refuse("cell %s holds binary data, which Excel cannot store", w.at)
	default:
		w.buf = appendEscaped(append(w.buf, `<is><t xml:space="preserve">`...), s)
		w.buf = append(w.buf, "</t></is></c>"...)
	}
}

func appendEscaped(dst []byte, s string) []byte {
	for i, r := range s {
		switch {
		case r == '<' || r == '>' || r == '&' || r == '\r':
			dst = fmt.Appendf(dst, "&#%d;", r)
		case r < ' ' && r != '\t' && r != '\n', r == 0xfffe, r == 0xffff,
			r == '_' && len(s) > i+6 && escapedUnits.MatchString(s[i:i+6]+"_"):
			dst = fmt.Appendf(dst, "_x%04X_", r)
		default:
			dst = utf8.AppendRune(dst, r)
		}
	}
	return dst
}

// EndRow writes the row, and reports any error of its cells.
func (w *Writer) EndRow() error {
	if w.at.row > MaxRows || w.at.column > maxColumns {
		w.refuse("the result does not fit a sheet, which holds a header and %d rows of %d columns",
			MaxRows-1, maxColumns)
	}
	if w.err == nil {
		_, w.err = fmt.Fprintf(w.sheet, `<row r="%d">%s</row>`, w.at.row, w.buf)
	}
	w.buf, w.at = w.buf[:0], position{row: w.at.row + 1}
	return w.err
}

// Close completes the workbook.
func (w *Writer) Close() error {
	if _, err := io.WriteString(w.sheet, "</sheetData></worksheet>"); err != nil {
		return err
	}
	return w.archive.Close()
}
