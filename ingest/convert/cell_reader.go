package convert

import (
	"math"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// cellReader holds the state for parsing one column. The parsers accept only the plain notation, and retry handles
// everything else, so unusual cells do not slow down usual ones.
type cellReader struct {
	typ   schema.Type
	form  Form
	rules *Rules
	dates dateParser
	buf   []byte

	// summary is set while all cells of the current chunk match it; see Watch.
	summary *summary

	classifier classifier
	sawValue   bool // some cell in the dictionary of a text column does not pass the word sieve
}

func newCellReader(p *Plan, column int) cellReader {
	r := cellReader{typ: p.Types[column], form: p.form(column), rules: &p.Rules}
	r.classifier = newClassifier(r.rules, p.Fields[column])
	r.dates = dateParser{date: r.form.Date, stamp: r.form.Stamp}
	if p.Rules.Zone != nil && r.typ.Kind == schema.Timestamp {
		r.dates.zone = timefmt.NewZone(p.Rules.Zone)
	}
	return r
}

// watch compares a successfully parsed cell with the summary.
func (r *cellReader) watch(cell []byte) {
	if r.summary != nil && !r.summary.covers(cell) {
		r.summary = nil
	}
}

// retry reads a cell that parse did not accept as it is. The reason is storeNull if the cell is NULL.
func retry[T any](r *cellReader, cell []byte, parse func([]byte) (T, Reason), why Reason) (x T, _ Reason) {
	if trimmed := r.classifier.prepare(cell); len(trimmed) < len(cell) {
		if cell = trimmed; len(cell) == 0 || r.rules.isNull(cell) {
			return x, storeNull
		}
		if x, why = parse(cell); why == OK {
			r.watch(cell)
			return x, OK
		}
	}
	r.summary = nil
	if r.classifier.cutsFlags && r.typ.IsNumeric() {
		if number := cutFlag(cell); number != nil {
			cell = number
		}
	}
	places := max(int(r.typ.Scale), maxWidenedScale)
	if rounded := r.classifier.round(cell, places); rounded != nil && r.typ.IsExact() {
		cell = rounded
	}

	var n numeral
	comparator, digits := cutComparator(cell)
	if r.typ.IsNumeric() && n.scan(digits) && r.reads(&n) {
		switch {
		case r.form.RejectCodes && r.isCode(&n):
			return x, IsCode
		case n.looksTruncated() && r.typ.Kind != schema.Double && !r.rules.Typed:
			return x, Truncated
		case comparator == "" || r.form.Comparator:
			r.buf = r.appendNumber(r.buf[:0], &n)
			if x, why = parse(r.buf); why == OK || n.storable() {
				return x, why
			}
		case !r.form.KeepText:
			return x, HasMark
		}
	}

	if r.form.RejectStrays && r.isStray(cell) {
		return x, OtherNotation
	}
	validDate := why == HasTime || why == SkippedTime
	if r.form.KeepText && !validDate || r.form.NullWords && IsNullWord(cell) {
		return x, storeNull
	}
	return x, refine(why, cell)
}

// reads reports whether a numeral is in the column's notation. Lakhs need a declared thousands mark.
func (r *cellReader) reads(n *numeral) bool {
	return n.fits(r.form.Point, r.form.Thousands) && (!n.lakhs || r.rules.Thousands == ',')
}

// isStray reports whether a cell that the column cannot read is a value in some other notation.
func (r *cellReader) isStray(cell []byte) bool {
	if r.typ.IsTemporal() {
		_, isDate := r.classifier.localDate(cell)
		return isDate && r.dates.parse(cell, &moment{}) != OK
	}
	var n numeral
	_, digits := cutComparator(cell)
	return n.scan(digits) && !n.lakhs && !n.fits(r.form.Point, r.form.Thousands)
}

func (r *cellReader) isCode(n *numeral) bool {
	return n.zeroPadded() || n.plus && n.isInteger() && holdsIntegers(r.typ) ||
		n.hasBareExponent() && n.whole > 1 && r.typ.IsExact()
}

// appendNumber appends a numeral in the notation of the column's parser. 7.0 is a whole number, but 250.000 is one only
// if the point is known to be the decimal separator.
func (r *cellReader) appendNumber(dst []byte, n *numeral) []byte {
	known := n.point == r.form.Point && (r.rules.Point != 0 || r.rules.Typed)
	if r.typ.IsExact() && (len(n.exponent) > 0 || r.typ.IsInteger() && (!n.ambiguous || known)) {
		return n.appendExact(dst, r.form.Point)
	}
	return n.appendPlain(dst, r.form.Point)
}

// guardCodes makes a number parser leave 01067 and +49 to retry, if the column rejects codes.
func guardCodes[T any](r *cellReader, parse func([]byte) (T, Reason)) func([]byte) (T, Reason) {
	if !r.form.RejectCodes {
		return parse
	}
	return func(cell []byte) (x T, _ Reason) {
		var n numeral
		if n.scan(cell) && r.isCode(&n) {
			return x, IsCode
		}
		return parse(cell)
	}
}

func (r *cellReader) isPlainTimestamp() bool {
	return r.typ.Kind == schema.Timestamp && r.dates == dateParser{}
}

func (r *cellReader) doubleParser() func([]byte) (float64, Reason) {
	point := r.form.Point
	return guardCodes(r, func(b []byte) (float64, Reason) {
		x, why := ParseDouble(b, point)
		if math.IsNaN(x) && r.form.NullWords {
			return 0, NotDouble // retry makes it NULL
		}
		return x, why
	})
}

func (r *cellReader) int128Parser() func([]byte) (decimal.Int128, Reason) {
	point, precision, scale := r.form.Point, int(r.typ.Precision), int(r.typ.Scale)
	return guardCodes(r, func(b []byte) (decimal.Int128, Reason) { return ParseDecimal128(b, point, precision, scale) })
}

func (r *cellReader) int64Parser() func([]byte) (int64, Reason) {
	switch r.typ.Kind {
	case schema.Boolean:
		return ParseBool
	case schema.Date:
		if !r.dates.hasPatterns() {
			return r.dates.isoDays
		}
		return r.dates.days
	case schema.Timestamp:
		if r.isPlainTimestamp() {
			return ParseTimestamp
		}
		return r.dates.micros
	case schema.Decimal:
		point, precision, scale := r.form.Point, int(r.typ.Precision), int(r.typ.Scale)
		return guardCodes(r, func(b []byte) (int64, Reason) { return ParseDecimal64(b, point, precision, scale) })
	}
	return guardCodes(r, integerParser(r.typ.Kind))
}

func integerParser(kind schema.Kind) func([]byte) (int64, Reason) {
	switch kind {
	case schema.Int64:
		return ParseInt64
	case schema.Uint64:
		return func(b []byte) (int64, Reason) { u, why := ParseUint64(b); return int64(u), why }
	}

	lo, hi := intRange(kind)
	return func(b []byte) (int64, Reason) {
		v, why := ParseInt64(b)
		if why == OK && (v < lo || v > hi) {
			why = IntegerRange
		}
		return v, why
	}
}

// intRange returns the range of an integer kind of at most 32 bits.
func intRange(k schema.Kind) (lo, hi int64) {
	if k >= schema.Uint8 {
		return 0, 1<<(8<<(k-schema.Uint8)) - 1
	}
	half := int64(1) << (8<<(k-schema.Int8) - 1)
	return -half, half - 1
}

func holdsIntegers(t schema.Type) bool { return t.IsExact() && t.Scale == 0 }
