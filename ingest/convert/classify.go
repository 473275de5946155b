package convert

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// cellInfo is the classification of one cell. It depends only on the cell and the Rules. Four fields are the most that
// the compiler keeps in registers.
type cellInfo struct {
	classes classSet // empty for a blank cell
	digits  struct{ whole, scale uint8 }
	marker  uint8 // 1 + index in markers, or 0
	date    dateReading
	rounded bool
}

// markers are the words that commonly replace a result. Receipts quote only these, never a file's own text, which may
// be personal data.
var markers = [...]string{
	// NULL as R, databases and pandas write it.
	"NA", "NULL", `\N`, "NaN",
	// No result. Any number of these leaves a column numeric.
	"N/A", "n.a.", "None", "?", "-", "--", "---", ".", "*", "#N/A", "#NV", "#DIV/0!", "#VALUE!", "#REF!",
	"#NUM!", "#NULL!",
	"pending", "missing", "unknown", "Not Available", "not done", "cancelled", "QNS", "TNP", "folgt", "k.A.",
	"0000-00-00", "0000-00-00 00:00:00",
	// Qualitative results.
	"neg", "pos", "negative", "positive", "TNTC", "trace", "ND", "n.d.", "hemolyzed", "see comment",
	"negativ", "positiv", "haemolysed", "detected", "not detected", "target not detected", "undetectable", "undetected",
	"nicht nachweisbar", "reactive", "non-reactive", "nonreactive", "equivocal", "indeterminate", "no growth",
	// Results that also mean other things, so they do not show that a new column has results.
	"S", "I", "R", "susceptible", "sensitive", "intermediate", "resistant", "absent", "present",
}

// The sections of markers.
const (
	nanMarker              = 3
	firstMissingMarker     = 4
	firstQualitativeMarker = 31
	firstAmbiguousMarker   = 57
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

// IsNullWord reports whether a cell is NULL as R, pandas and databases write it.
func IsNullWord(cell []byte) bool {
	switch string(cell) {
	case "NA", "NULL", "null", `\N`, "NaN", "nan":
		return true
	}
	return false
}

// classifier classifies the cells of one field.
type classifier struct {
	rules     *Rules
	declared  dateParser
	layout    int // index of the date layout that matched last
	sawDate   bool
	cutsFlags bool
	buf       []byte
}

func newClassifier(rules *Rules, field int) classifier {
	k := classifier{rules: rules, cutsFlags: rules.cutsFlags(field)}
	k.declared.date, k.declared.stamp = rules.formats(field)
	return k
}

// prepare removes what the rules ignore: surrounding blanks and, if asked, digits beyond microseconds. The result is
// valid until the next call.
func (k *classifier) prepare(cell []byte) []byte {
	if cell = trim(cell); !k.rules.CutSubseconds {
		return cell
	}

	const kept = len(":05.000000")
	point := bytes.LastIndexAny(cell, ".,")
	if colon := point - len(":05"); colon >= 0 && cell[colon] == ':' {
		if end := point + 1 + leadingDigits(cell[point+1:]); end > colon+kept {
			k.buf = append(append(k.buf[:0], cell[:colon+kept]...), cell[end:]...)
			return k.buf
		}
	}
	return cell
}

func (k *classifier) classify(cell []byte, quoted bool) cellInfo {
	if cell = k.prepare(cell); len(cell) == 0 || k.rules.isNull(cell) {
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
	if number, ok := k.roundedNumber(cell, k.rules.Typed && !quoted); ok {
		return number
	}
	if date, ok := k.localDate(cell); ok {
		date.classes |= info.classes
		return date
	}

	unflagged := cutFlag(cell)
	if unflagged != nil && k.cutsFlags {
		if number, ok := k.roundedNumber(unflagged, k.rules.Typed && !quoted); ok {
			number.classes |= 1 << traitFlagged
			return number
		}
	}
	info = k.word(cell)
	info.classes.addIf(traitFlagged, unflagged != nil && !k.cutsFlags)
	return info
}

// roundedNumber is number, after any rounding that the rules ask for.
func (k *classifier) roundedNumber(cell []byte, typed bool) (cellInfo, bool) {
	if rounded := k.round(cell, maxWidenedScale); rounded != nil {
		number, _ := k.number(rounded, typed)
		number.rounded = true
		return number, true
	}
	return k.number(cell, typed)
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
	set.addIf(traitUnderWhole, comparator == "<" && n.isInteger())
	set.addIf(traitOverWhole, comparator == ">" && n.isInteger())
	set.addIf(traitNegative, n.negative)
	set.addIf(traitUnusualMinus, n.unusualMinus)
	set.addIf(traitPlusInteger, n.plus && n.isInteger())
	set.addIf(traitZeroPadded, n.zeroPadded())

	if len(n.exponent) > 0 {
		bare := n.hasBareExponent() && !typed
		set.addIf(traitBareExponent, bare)
		set.addIf(traitExponent, !bare)
		set.addIf(traitTruncated, !typed && n.looksTruncated())
		return powerInfo(&n, set), true
	}
	set.addIf(traitFraction, n.ambiguous || n.hasFraction())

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

// powerInfo adds the digits that an exact column needs for a number with an exponent, if it would take it.
func powerInfo(n *numeral, set classSet) cellInfo {
	info := cellInfo{classes: set}
	var buf [48]byte
	digits, whole := n.significant(buf[:0])
	if isCode := set.has(traitBareExponent) && n.whole > 1; isCode || set.has(traitTruncated) {
		return info
	}
	if whole <= schema.MaxInt64Digits {
		info.digits.whole = uint8(max(whole, 0))
	}
	info.digits.scale = uint8(min(max(len(digits)-whole, 0), 255))
	info.classes.addIf(traitFraction, len(digits) > whole)
	return info
}

// exactDigits is the number of digits that a DOUBLE always preserves.
const exactDigits = 15

// accepts reports whether a numeral can be stored and agrees with a declared thousands separator.
func (k *classifier) accepts(n *numeral) bool {
	switch r := k.rules; {
	case !n.storable(), n.lakhs && r.Thousands != ',': // 16,18,145 may be a list
		return false
	case n.group == 0 && !n.ambiguous: // with the other decimal separator it is a stray, not a word
		return true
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
	case IsNullWord(cell):
		c = classNullWord
	case marker >= firstMissingMarker && marker < firstQualitativeMarker:
		c = classMissing
	case !k.rules.Typed && len(unwrap(cell)) < len(cell):
		c = classWrapped
	case isIdentifier(cell) && !isGrade(cell):
		c = classIdentifier
	}

	info := cellInfo{classes: 1 << c, marker: uint8(marker + 1)}
	switch {
	case c != classWord:
	case marker >= firstQualitativeMarker && marker < firstAmbiguousMarker || isGrade(cell):
		info.classes |= 1 << traitResult
	case marker < 0 && !isLetter(cell[0]) && hintOf(cell) != NoHint:
		info.classes |= 1 << traitMisspelt
	}
	return info
}

// isGrade recognizes the semi-quantitative results 1+ to 4+, ++, +/- and (+).
func isGrade(cell []byte) bool {
	if len(cell) == 2 && cell[0]-'1' < 4 && cell[1] == '+' {
		return true
	}
	return (cell[0] == '+' || hasPrefix(cell, "(+")) && len(bytes.Trim(cell, "+-/()")) == 0
}

// isIdentifier recognizes codes such as A123, V58.6, 12B and 65+. They suggest that the digits around them are codes
// too.
func isIdentifier(cell []byte) bool {
	isDigit := func(c byte) bool { return c-'0' <= 9 }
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
	case "inf", "Inf", "-inf", "-Inf", "Infinity", "-Infinity":
		return true
	}
	return false
}
