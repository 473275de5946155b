package convert

import (
	"bytes"
	"slices"
)

// cellInfo is the classification of one cell. It depends only on the cell and the Rules. Four fields are the most that
// the compiler keeps in registers.
type cellInfo struct {
	classes classSet // empty for a blank cell
	digits  struct{ whole, scale uint8 }
	marker  uint8 // 1 + index in markers, or 0
	date    dateReading
}

// markers are the words that commonly replace a result. Receipts quote only these, never a file's own text, which may
// be personal data. The order is part of the protocol of distributed loads.
var markers = [...]string{
	// NULL as R and databases write it.
	"NA", "NULL", `\N`,
	// No result. Any number of these leaves a column numeric.
	"N/A", "n.a.", "None", "?", "-", "--", "---", ".", "*", "#N/A", "#NV", "#DIV/0!", "#VALUE!", "#REF!",
	"#NUM!", "#NULL!",
	"pending", "missing", "unknown", "Not Available", "not done", "cancelled", "QNS", "TNP", "folgt", "k.A.",
	"0000-00-00", "0000-00-00 00:00:00",
	// Qualitative results. Many of these make a column text.
	"neg", "pos", "negative", "positive", "TNTC", "trace", "ND", "n.d.", "hemolyzed", "see comment",
}

// The sections of markers.
const (
	firstMissingMarker     = 3
	firstQualitativeMarker = 30
)

// markerIndex returns the index in markers, ignoring case, or -1.
func markerIndex(cell []byte) int {
	for i, m := range &markers {
		if len(m) == len(cell) && m[0]|0x20 == cell[0]|0x20 && bytes.EqualFold(cell, []byte(m)) {
			return i
		}
	}
	return -1
}

func isNullWord(cell []byte) bool {
	switch string(cell) {
	case "NA", "NULL", "null", `\N`:
		return true
	}
	return false
}

// classifier classifies the cells of one field.
type classifier struct {
	rules    *Rules
	declared dateParser
	layout   int // index of the date layout that matched last
	sawDate  bool
}

func (k *classifier) classify(cell []byte, quoted bool) cellInfo {
	if cell = trim(cell); len(cell) == 0 || k.rules.isNull(cell) {
		return cellInfo{}
	}

	info, ok := k.knownDate(cell)
	if ok {
		return info
	}
	if k.sawDate { // no cell is both a date and a number, so try the likelier one first
		if date, ok := dateIn(k.layout, cell); ok {
			date.classes |= info.classes
			return date
		}
	}
	if number, ok := k.number(cell, k.rules.Typed && !quoted); ok {
		return number
	}
	if date, ok := k.localDate(cell); ok {
		date.classes |= info.classes
		return date
	}
	return k.word(cell)
}

// knownDate recognizes declared patterns and ISO 8601. Otherwise it returns the traits that the cell has if it is a
// date in another layout.
func (k *classifier) knownDate(cell []byte) (info cellInfo, ok bool) {
	if k.declared.hasPatterns() {
		var m moment
		switch k.declared.byPattern(cell, &m) {
		case OK:
			return dateInfo(classDeclaredDate, m.hasTime), true
		case NoSuchDate:
			return cellInfo{classes: 1 << traitContradiction}, false
		}
	}
	if len(cell) >= dateBytes && cell[4] == '-' {
		if _, why := ParseTimestamp(cell); why == OK {
			return dateInfo(classISODate, len(cell) > dateBytes), true
		}
	}
	return info, false
}

func dateInfo(c class, hasTime bool) cellInfo {
	info := cellInfo{classes: 1 << c}
	info.classes.addIf(traitTime, hasTime)
	return info
}

// number classifies a numeral. typed means that the file format guarantees a number with a decimal point.
func (k *classifier) number(cell []byte, typed bool) (cellInfo, bool) {
	var n numeral
	comparator, cell := cutComparator(cell)
	if !n.scan(cell) || !k.accepts(&n) {
		return cellInfo{}, false
	}
	if n.zeroPadded() && n.point == 0 {
		return cellInfo{classes: 1 << classCode}, true
	}

	n.ambiguous = n.ambiguous && !typed
	set := 1<<classNumber | separatorTraits(&n)
	set.addIf(traitCensored, comparator != "")
	set.addIf(traitNegative, n.negative)
	set.addIf(traitUnusualMinus, n.unusualMinus)
	set.addIf(traitPlusInteger, n.plus && n.isInteger())
	set.addIf(traitZeroPadded, n.zeroPadded())

	if len(n.exponent) > 0 {
		bare := n.point == 0 && n.exponent[1]-'0' <= 9 && !typed
		set.addIf(traitBareExponent, bare)
		set.addIf(traitExponent, !bare)
		set.addIf(traitTruncated, !typed && n.looksTruncated())
		return cellInfo{classes: set}, true
	}

	if n.whole > exactDigits {
		var buf [48]byte
		v, why := ParseInt64(n.appendPlain(buf[:0], n.point))
		set.addIf(traitBeyondInt64, why == IntegerRange)
		set.addIf(traitBeyondDouble, why != OK || max(v, -v) >= 1<<62 || int64(float64(v)) != v)
	}
	info := cellInfo{classes: set}
	if n.mantissa[0] != '0' || n.whole > 1 {
		info.digits.whole = uint8(min(n.whole, 255))
	}
	if !n.ambiguous {
		info.digits.scale = uint8(min(n.scale, 255))
	}
	return info, true
}

// exactDigits is the number of digits that a DOUBLE always preserves.
const exactDigits = 15

// accepts reports whether a numeral can be stored and agrees with a declared thousands separator.
func (k *classifier) accepts(n *numeral) bool {
	switch r := k.rules; {
	case !n.storable():
		return false
	case r.Thousands != 0, r.NoThousands && r.Point != 0:
		return n.fits(r.point(), r.Thousands)
	case r.NoThousands:
		n.ambiguous = false
		return n.group == 0
	}
	return n.group != '_'
}

func separatorTraits(n *numeral) (set classSet) {
	if n.group == 0 && n.isInteger() {
		return 1 << traitInteger
	}

	set.addIf(traitPoint, n.point == '.' && !n.ambiguous)
	set.addIf(traitComma, n.point == ',' && !n.ambiguous)
	set.addIf(traitPointOrGroup, n.point == '.' && n.ambiguous)
	set.addIf(traitCommaOrGroup, n.point == ',' && n.ambiguous)
	set.addIf(traitPointGroups, n.group == '.')
	set.addIf(traitCommaGroups, n.group == ',')
	set.addIf(traitPointGroupsOnly, n.group == '.' && n.point == 0)
	set.addIf(traitCommaGroupsOnly, n.group == ',' && n.point == 0)
	set.addIf(traitSpaceGroups, n.group == ' ')
	set.addIf(traitApostropheGroups, n.group == '\'')
	return set
}

func (k *classifier) word(cell []byte) cellInfo {
	c, marker := classWord, markerIndex(cell)
	switch {
	case isBoolWord(cell):
		c = classBoolean
	case isDoubleWord(cell):
		return cellInfo{classes: 1<<classNumber | 1<<traitNonFinite}
	case isNullWord(cell):
		c = classNullWord
	case marker >= firstMissingMarker && marker < firstQualitativeMarker:
		c = classMissing
	case !k.rules.Typed && len(unwrap(cell)) < len(cell):
		c = classWrapped
	case isIdentifier(cell):
		c = classIdentifier
	}
	return cellInfo{classes: 1 << c, marker: uint8(marker + 1)}
}

// isIdentifier recognizes codes such as A123, V58.6, 12B and 2+. They suggest that the digits around them are codes
// too.
func isIdentifier(cell []byte) bool {
	isDigit := func(c byte) bool { return c-'0' <= 9 }
	isLetter := func(c byte) bool { return (c|0x20)-'a' < 26 }
	if isLetter(cell[0]) {
		return slices.ContainsFunc(cell, isDigit) && !bytes.ContainsAny(cell, " /")
	}
	suffix := bytes.TrimLeft(cell, "0123456789")
	if len(suffix) == 0 || len(suffix) == len(cell) {
		return len(suffix) == 0
	}
	return string(suffix) == "+" || isLetter(suffix[0]) && (len(suffix) == 1 || slices.ContainsFunc(suffix, isDigit))
}

func isBoolWord(b []byte) bool {
	switch string(b) {
	case "true", "false", "TRUE", "FALSE", "True", "False":
		return true
	}
	return false
}

func isDoubleWord(b []byte) bool {
	switch string(b) {
	case "NaN", "nan", "inf", "Inf", "-inf", "-Inf", "Infinity", "-Infinity":
		return true
	}
	return false
}
