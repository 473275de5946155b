package convert

import "cmp"

// Reason says why a cell does not fit its column.
type Reason uint8

// The reasons.
const (
	OK Reason = iota
	NotBoolean
	NotInteger
	IntegerRange
	NotDecimal
	DecimalScale
	DecimalRange
	NotDouble
	DoubleRange
	NotDate
	NoSuchDate
	NotTimestamp
	TooFine
	YearRange
	NotJSON
	FieldsFew
	FieldsMany
	InvalidUTF8
	HoldsNUL
	HasUnit
	HasMark
	HasGroups
	HasComma
	DateUnclear
	NotNullWord
	CellTooLong
	IsCode
	Truncated
	HasTime
	SkippedTime
	ShortYear
	NotSign
	OtherNotation
	NoKey
	NotTime

	storeNull // not an error: the cell is NULL
)

var reasonText = [...]string{
	OK:           "",
	NotBoolean:   "is not a boolean (true or false)",
	NotInteger:   "is not a whole number",
	IntegerRange: "is out of the range of the column's type",
	NotDecimal:   "is not a decimal number",
	DecimalScale: "has more fraction digits than the column's type",
	DecimalRange: "has more digits than the column's type",
	NotDouble:    "is not a number",
	DoubleRange:  "is too large or too small for a DOUBLE",
	NotDate:      "is not a date written YYYY-MM-DD",
	NoSuchDate:   "names a day or time that does not exist",
	NotTimestamp: "is not a time written YYYY-MM-DD HH:MM:SS",
	TooFine:      "is finer than microseconds",
	YearRange:    "is outside the years 1 to 9999",
	NoKey:        "is empty or no value, but the table's key needs one",
	NotTime:      "is not a time written HH:MM or HH:MM:SS",
	NotJSON:      "is not JSON",
	FieldsFew:    "the record has fewer fields than the header",
	FieldsMany:   "the record has more fields than the header",
	InvalidUTF8:  "the record holds bytes that are not valid in the file's encoding",
	HoldsNUL:     "the record holds a NUL byte",
	HasUnit:      "carries a unit or a currency sign: the cell must hold only the number",
	HasMark: "carries a comparison sign, which a number cannot hold: add a VARCHAR column named like this one " +
		"plus __comparator to keep it",
	HasGroups:   "is a number with thousands marks: declare thousands= to remove them",
	HasComma:    "is a number with a comma: declare decimal=, if it is the decimal point, or thousands=,",
	DateUnclear: "is a date in a form that was not declared: declare date_format, for example %d/%m/%Y or %m/%d/%Y",
	CellTooLong: "the record holds a field that is longer than the limit",
	IsCode:      "is a code: a number would lose its leading zero or plus sign; change the column's type to VARCHAR",
	Truncated: "looks like an identifier that a spreadsheet cut to a few digits and an exponent; export the " +
		"column again as text",
	HasTime:       "is not a date: it has a time of day",
	SkippedTime:   "names a time that the zone given by tz= skips when its clocks change",
	ShortYear:     "is a date with a two-digit year: declare date_format with %y, for example %d/%m/%y",
	NotNullWord:   "is a word that often stands for NULL: declare null= if it does",
	NotSign:       "is not a comparison sign: write <, <=, >, >=, = or nothing",
	OtherNotation: "is written in another notation than the rest of its column",
}

// String returns a phrase that follows "the cell", or a full sentence for a malformed record.
func (r Reason) String() string { return reasonText[r] }

// refine replaces a generic reason with one that tells the sender what to fix.
func refine(why Reason, cell []byte) Reason {
	wantsNumber := why == NotInteger || why == NotDecimal || why == NotDouble
	wantsDate := why == NotDate || why == NotTimestamp
	if !wantsNumber && !wantsDate && why != NotBoolean {
		return why
	}

	switch hint := hintOf(cell); {
	case wantsNumber && len(unwrap(cell)) < len(cell):
		return IsCode
	case hint == LooksSpelled:
		return NotNullWord
	case wantsNumber:
		return cmp.Or(numberReasons[hint], why)
	case wantsDate:
		return cmp.Or(dateReasons[hint], why)
	}
	return why
}

// The reasons for a cell that resembles what its column wants.
var (
	numberReasons = map[Hint]Reason{
		LooksUnit: HasUnit, LooksMark: HasMark, LooksGrouped: HasGroups, LooksComma: HasComma,
	}
	dateReasons = map[Hint]Reason{LooksShortYear: ShortYear, LooksDate: DateUnclear}
)
