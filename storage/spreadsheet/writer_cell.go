package spreadsheet

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// columnForm is how all cells of a column are written.
type columnForm struct {
	text   bool // Excel cannot hold one of its values exactly
	millis bool // one of its times has a fraction of a second
}

// holdsDecimal reports whether a number survives as a double. Excel shows zeros beyond the 15th digit, which does no
// harm to a fraction, but does to an identifier.
func holdsDecimal(number string) bool {
	whole, fraction, _ := strings.Cut(number, ".")
	fraction = strings.TrimRight(fraction, "0")
	if len(strings.TrimLeft(whole+fraction, "-0")) <= exactDigits {
		return true
	}
	v, err := strconv.ParseFloat(number, 64)
	return err == nil && math.Abs(v) < 1e15 && strconv.FormatFloat(v, 'f', -1, 64) == whole+"."+fraction
}

func parseTime(text string) (time.Time, error) {
	if len(text) == len(time.DateOnly) {
		return time.Parse(time.DateOnly, text)
	}
	return time.Parse(time.RFC3339, text)
}

// serialOf returns the serial date of a time's wall clock.
func serialOf(t time.Time) float64 {
	_, offset := t.Zone()
	return float64(t.UnixMilli()+int64(offset)*1000+unixEpochSerial*millisPerDay) / millisPerDay
}

// style returns the cell style of a format code.
func (w *Writer) style(code string) int {
	i := slices.Index(w.formats, code)
	if i < 0 {
		i = len(w.formats)
		w.formats = append(w.formats, code)
	}
	return firstCustomStyle + i
}

func (w *Writer) appendCell(dst []byte, c cell) []byte {
	form, kind, style := w.columns[c.column], "n", generalStyle
	switch {
	case c.row == 1:
		return appendTextCell(dst, c, headerStyle)
	case c.kind == textCell:
		return appendTextCell(dst, c, textStyle)
	case form.text: // not formatted as Text, so that a load still sees a number or a time
		return appendTextCell(dst, c, generalStyle)
	case c.kind == boolCell:
		kind = "b"
	case c.kind == decimalCell:
		if _, fraction, _ := strings.Cut(c.text, "."); len(fraction) <= maxPlaces {
			style = w.style(strings.TrimSuffix("0."+strings.Repeat("0", len(fraction)), "."))
		}
	case c.kind == timeCell:
		t, _ := parseTime(c.text) // Writer.Time has checked it
		style = w.style(form.timeFormat(t, len(c.text) > len(time.DateOnly)))
		c.text = strconv.FormatFloat(serialOf(t), 'f', -1, 64)
	}
	return fmt.Appendf(dst, `<c r="%s" t="%s" s="%d"><v>%s</v></c>`, c.position, kind, style, c.text)
}

// timeFormat returns a format code. Excel has no time zones, so the code names the offset.
func (f columnForm) timeFormat(t time.Time, clock bool) string {
	if !clock {
		return "yyyy-mm-dd"
	}
	code := "yyyy-mm-dd hh:mm:ss"
	if f.millis {
		code += ".000"
	}
	return code + "&quot; UTC" + strings.TrimPrefix(t.Format("Z07:00"), "Z") + "&quot;"
}

func appendTextCell(dst []byte, c cell, style int) []byte {
	dst = fmt.Appendf(dst, `<c r="%s" t="inlineStr" s="%d"><is><t xml:space="preserve">`, c.position, style)
	return append(appendEscaped(dst, c.text), "</t></is></c>"...)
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
