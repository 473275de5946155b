package convert

import (
	"cmp"
	"math/bits"
	"regexp"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// notation interprets the traits of numerals under one decimal separator.
type notation struct {
	point, group                   byte
	scaleIndex                     int
	fraction, ambiguousFraction    class
	groups, ambiguousGroup         class
	foreignFraction, foreignGroups class
}

func notationOf(point byte) notation {
	if point == ',' {
		return notation{
			point: ',', group: '.', scaleIndex: 1,
			fraction: traitComma, ambiguousFraction: traitCommaOrGroup,
			groups: traitPointGroups, ambiguousGroup: traitPointOrGroup,
			foreignFraction: traitPoint, foreignGroups: traitCommaGroupsOnly,
		}
	}
	return notation{
		point: '.', group: ',',
		fraction: traitPoint, ambiguousFraction: traitPointOrGroup,
		groups: traitCommaGroups, ambiguousGroup: traitCommaOrGroup,
		foreignFraction: traitComma, foreignGroups: traitPointGroupsOnly,
	}
}

// onlyGroups reports whether all numbers look like 732 829 320, which may be an identifier.
func (e *Evidence) onlyGroups() bool {
	grouped := e.sum(traitPointGroups, traitCommaGroups, traitSpaceGroups, traitApostropheGroups)
	return grouped.Count > 0 && !e.has(traitInteger) && !e.hasFractions()
}

func (e *Evidence) hasFractions() bool {
	return e.sum(traitPoint, traitComma, traitPointOrGroup, traitCommaOrGroup, traitExponent).Count > 0
}

// hasIdentifiers reports whether cells such as E10057 or V58.6 show a column of codes, and not typing errors among
// quantities. Beside limits or qualitative results they are results themselves.
func (e *Evidence) hasIdentifiers(column string) bool {
	const digitsOfAnIdentifier = 5
	n, numbers := e.count(classIdentifier), e.count(classNumber)
	switch {
	case n == 0 || e.holdsResults():
		return false
	case n*10 > numbers, e.Identifiers == several && n*100 > numbers:
		return true
	}

	heading := word.Parse(column)
	isNamed := heading.HasAny(word.Patient | word.Sample | word.Order | word.Visit | word.ID | word.Code)
	isQuantity := e.hasFractions() || e.has(traitNegative) || heading.HasAny(word.Value) ||
		heading.HasAny(word.Result) && !heading.HasAny(word.ID)
	return !isQuantity && (isNamed || e.Whole >= digitsOfAnIdentifier)
}

var listCell = regexp.MustCompile(`^\d+(,\d+)+,\d\d?$`)

// holdsLists reports whether cells such as 16,18,45 are too frequent to be mistyped decimal commas.
func (e *Evidence) holdsLists() bool {
	return e.has(traitComma) && !e.holdsResults() && 20*e.Lists.Count > e.count(traitComma)
}

// holdsBands reports whether limits name groups, as <18 and >65 do. A test rarely leaves its range often on both sides.
func (e *Evidence) holdsBands() bool {
	numbers := e.count(classNumber)
	onlyLimits := numbers == e.count(traitCensored) && e.Limits == several && !e.hasFractions()
	bothSides := 4*min(e.count(traitUnderWhole), e.count(traitOverWhole)) >= numbers
	return (onlyLimits || bothSides) && !e.has(traitResult)
}

func (d *decider) decideNumbers() {
	e := &d.e
	if d.isNew() && d.looksLikeCodes() {
		return
	}
	point := d.choosePoint()
	if point.value == 0 {
		words := oddCells{Occurrence: e.except(classNumber, classCode, classNullWord), noun: "number"}
		if words.values = e.count(classNumber); point.doubt != "" && !d.staysTyped(words) {
			return // as text, it needs no answer
		}
		if point.doubt != "" {
			d.ask(point.doubt, Form{Point: '.'}, Form{Point: ','})
			d.unreadable(LooksMixed, cmp.Or(e.Witness, e.TwoWay).Line)
		} else {
			d.unreadable(LooksEither, e.Classes[traitCommaOrGroup].Line)
		}
		d.handleCodes()
		return
	}

	n := notationOf(point.value)
	odd := d.oddNumbers(n)
	if !d.staysTyped(odd) || !d.chooseNumberType(n) {
		return
	}
	d.setSeparators(n, point)
	d.handleCodes()
	d.keepComparators()
	d.noteRounded()
	d.noteFlags()
	d.keepOddCells(odd)

	if bare := e.Classes[traitBareExponent]; bare.Count > 0 && !d.target.Declared && !d.target.Type.IsExact() {
		d.warn("cells", "exponent", bare.Line, "has %s like 8E1 (first in line %d), read with a power of ten; if "+
			"these are codes, the column must be VARCHAR", plural.Count(bare.Count, "cell"), bare.Line)
	}
	if minus := e.Classes[traitUnusualMinus]; minus.Count > 0 {
		d.warn("cells", "negative", minus.Line,
			"has %s with a trailing or typographic minus sign (first in line %d), read as negative",
			plural.Count(minus.Count, "number"), minus.Line)
		if !d.isNew() {
			d.doubt(finding.MisreadNumber) // it may be the dash of a range
		}
	}
	d.warnTruncated()
}

func (d *decider) oddNumbers(n notation) oddCells {
	e := &d.e
	foreign := e.sum(n.foreignFraction, n.foreignGroups)
	if d.groupsAreStrays(n) {
		foreign.add(e.Classes[n.ambiguousGroup])
	}
	var strays int64
	if isException(foreign.Count, e.count(classNumber)-foreign.Count) {
		strays = foreign.Count
	}
	if d.target.Type.IsExact() {
		foreign.add(e.Classes[traitNonFinite])
	}
	if d.target.Comparator == Unavailable {
		foreign.add(e.Classes[traitCensored])
	}
	odd := oddCells{
		Occurrence: e.except(classNumber, classCode, classNullWord),
		values:     e.count(classNumber) - foreign.Count,
		misspelt:   foreign.Count + e.dates().Count + e.count(traitMisspelt) + e.count(classWrapped),
		noun:       "number",
		strays:     strays,
	}
	if !e.holdsResults() {
		odd.misspelt += e.count(classIdentifier)
	}

	odd.add(foreign)
	return odd
}

// codes returns the cells that would lose a leading zero or plus sign as numbers. A plus is only a sign if the column
// also has negative or fractional values.
func (d *decider) codes() Occurrence {
	e, t := &d.e, d.target
	codes := e.sum(classCode, traitZeroPadded)
	signed := e.has(traitNegative) || e.hasFractions() || t.Signed
	if !signed && (d.isNew() || holdsIntegers(t.Type)) {
		codes.add(e.Classes[traitPlusInteger])
	}
	return codes
}

// looksLikeCodes reports whether a new column is text although its cells parse as numbers, and records why.
func (d *decider) looksLikeCodes() bool {
	e := &d.e
	numbers, censored := e.count(classNumber), e.Classes[traitCensored]
	text := func(o Occurrence, what string) {
		// Warn only if the column could be mistaken for a numeric one.
		note := Note{What: "type", Value: "VARCHAR", Line: o.Line, Warn: numbers*4 > d.out.Values}
		d.note(note, "is text because line %d holds %s", o.Line, what)
	}

	switch codes := d.codes(); {
	case codes.Count > 0:
		text(codes, "a code: its leading zero or plus sign would be lost in a number")
	case e.has(traitBareExponent) && !e.hasFractions():
		text(e.Classes[traitBareExponent], "digits around an E, more likely a code than a power of ten")
	case e.hasIdentifiers(d.target.Name):
		text(e.Classes[classIdentifier], "a code that mixes digits with other characters")
	case e.has(traitTruncated) && e.Whole >= 10:
		text(e.Classes[traitTruncated], "an exponent among long identifiers")
		d.warnTruncated()
	case d.isQuotedText():
		text(e.Classes[classNumber], "digits in quotes, while the file's numbers have none; if these are no codes, "+
			"change its type to DECIMAL")
	case e.holdsLists():
		text(e.Lists, "a list such as 16,18,45, so that 16,18 is no fraction")
	case e.holdsBands():
		d.unreadable(LooksMark, censored.Line)
	case e.onlyGroups() && !d.groupsAreThousands():
		d.unreadable(LooksGrouped, e.Classes[classNumber].Line)
	default:
		return false
	}
	return true
}

// isQuotedText recognizes the codes "250.0" and "250.00" in a file that does not quote its numbers. A comma, a limit or
// a word is another reason for the quotes.
func (d *decider) isQuotedText() bool {
	e := &d.e
	explained := e.sum(traitComma, traitCommaOrGroup, traitCommaGroups, traitCensored, traitNegative, traitExponent,
		classMissing, classWord).Count > 0
	if !d.file.bareNumbers || e.Bare || !e.hasFractions() || explained || namesResults.MatchString(d.target.Name) {
		return false
	}

	// JSON often has decimals as strings, to keep their digits. But no program writes both 345.1 and 345.10.
	wouldMerge := e.padded && bits.OnesCount64(e.Places) > 1
	return !d.rules.Typed || wouldMerge || namesCodes.MatchString(d.target.Name)
}

var (
	namesResults = regexp.MustCompile(`(?i)^(value|result|wert|ergebnis)$`)
	namesCodes   = regexp.MustCompile(`(?i)code|icd|diag|^dx|version`)
)

// groupsAreThousands reports whether an option or the rest of the file explains the groups in 1.234.567.
func (d *decider) groupsAreThousands() bool {
	point := cmp.Or(d.target.Point, d.rules.Point, d.file.point.without(d.field).value)
	return d.rules.Thousands != 0 || point != 0 && d.e.has(notationOf(point).groups)
}

func (d *decider) warnTruncated() {
	if cut := d.e.Classes[traitTruncated]; cut.Count > 0 {
		d.warn("cells", "truncated", cut.Line, "has %s like 1.23457E+15 (first in line %d): if these are "+
			"identifiers, a spreadsheet has cut off digits; export the column again as text",
			plural.Count(cut.Count, "value"), cut.Line)
		d.weigh(Serious)
	}
}

// chooseNumberType picks the narrowest numeric type. It returns false if a new column must be text.
func (d *decider) chooseNumberType(n notation) bool {
	e := &d.e
	whole, scale := e.Whole, e.Scale[n.scaleIndex]
	if e.has(n.ambiguousGroup) {
		whole = max(whole, 6)
	}
	if e.has(n.ambiguousFraction) {
		scale = max(scale, 3)
	}
	if !d.isNew() {
		d.chooseExactType(n, max(whole, e.PowerWhole))
		return true
	}

	d.out.Whole = whole

	fractions, inexact := e.sum(n.fraction, n.ambiguousFraction),
		e.sum(traitExponent, traitBareExponent, traitNonFinite)
	tooLong := whole+scale > decimal.MaxDigits
	switch double := inexact.Count > 0 || tooLong; {
	case double && e.has(traitBeyondDouble):
		line := e.Classes[traitBeyondDouble].Line
		d.warn("type", "VARCHAR", line, "is text because DOUBLE would round its whole numbers (line %d)", line)
		return false
	case double && e.has(traitNonFinite):
		d.out.Type = schema.TypeDouble
		d.warn("type", "DOUBLE", e.Classes[traitNonFinite].Line, "is DOUBLE because it holds infinity")
	case double && inexact.Count > 0:
		d.setType(schema.TypeDouble, inexact.Line, "numbers with an exponent")
	case double:
		d.out.Type = schema.TypeDouble
		d.warn("type", "DOUBLE", fractions.Line,
			"is DOUBLE because its numbers need more than 38 digits: they are rounded to about 16")
	case e.holdsDoubles(scale):
		d.setType(schema.TypeDouble, fractions.Line, "computed numbers that are printed in full")
	case fractions.Count > 0:
		d.setType(DecimalFor(whole, scale), fractions.Line, "numbers with up to "+plural.Count(scale, "decimal place"))
	case e.has(traitBeyondInt64):
		d.setType(schema.DecimalType(decimal.MaxDigits, 0), e.Classes[traitBeyondInt64].Line, "integers beyond 64 bits")
	default:
		d.setType(schema.TypeInt64, e.Classes[classNumber].Line, "integers")
	}
	return true
}

// maxWidenedScale is the most decimal places to which a file can widen a column. More are the noise of a double, as in
// 0.30000000000000004, and would make products of everybody's earlier values overflow.
const maxWidenedScale = 10

// computedScale is more decimal places than any analyzer reports. Such values are computed, and may gain digits.
const computedScale = 7

// chooseExactType picks the narrowest type for the numbers that an existing column can be widened to hold.
func (d *decider) chooseExactType(n notation, whole int) {
	e, places := &d.e, d.e.Places
	if e.has(n.ambiguousFraction) {
		places |= placeBit(3)
	}
	limit := maxWidenedScale
	if d.target.Type.Scale >= computedScale { // as many as still let two values be multiplied
		limit = max(limit, decimal.MaxDigits/2-max(whole, 1))
	}
	if most := bits.Len64(places) - 1; most > maxWidenedScale && !e.Precise && d.target.Type.IsExact() {
		d.out.Places = most
	}
	scale := bits.Len64(places&(placeBit(limit+1)-1)|1) - 1

	d.out.Whole = whole
	switch {
	case scale > 0 && e.has(traitFraction):
		d.out.Type = DecimalFor(whole, scale)
	case e.has(traitBeyondInt64):
		d.out.Type = schema.DecimalType(decimal.MaxDigits, 0)
	default:
		d.out.Type = schema.TypeInt64
	}
}

// handleCodes deals with 01067 in a numeric column. An inferred type was probably wrong, so the cell is rejected. A
// declared type is trusted.
func (d *decider) handleCodes() {
	codes := d.codes()
	d.out.Form.RejectCodes = !d.target.Declared &&
		(codes.Count > 0 || d.e.has(traitBareExponent) && d.target.Type.IsExact())
	switch {
	case codes.Count == 0:
	case d.target.Declared:
		d.warn("cells", "codes", codes.Line, "is declared %s, so leading zeros and plus signs are dropped (first in "+
			"line %d); codes need a VARCHAR column", d.target.Type, codes.Line)
	default:
		d.warn("cells", "codes", codes.Line, "was numeric so far, but now holds codes with a leading zero or plus "+
			"sign (first in line %d), which were rejected; change its type to VARCHAR", codes.Line)
		d.weigh(Serious)
	}
}

func (d *decider) keepComparators() {
	censored, t := d.e.Classes[traitCensored], d.target
	d.out.Form.Comparator = t.Comparator == Present || t.Comparator == Addable && censored.Count > 0
	if d.out.Form.Comparator && censored.Count > 0 {
		d.warn("cells", "comparator", censored.Line, "has %s with a comparison sign such as < or > (first in line "+
			"%d): the limit is stored as the value, and the sign in column %q",
			plural.Count(censored.Count, "number"), censored.Line, t.Name+string(schema.ComparatorRole))
		d.routineIfExisting()
	}
}

// DecimalFor returns a DECIMAL with the given digits before and after the point, or DOUBLE if none is wide enough.
func DecimalFor(whole, scale int) schema.Type {
	switch {
	case whole+scale <= schema.MaxInt64Digits:
		return schema.DecimalType(schema.MaxInt64Digits, scale)
	case whole+scale <= decimal.MaxDigits:
		return schema.DecimalType(decimal.MaxDigits, scale)
	}
	return schema.TypeDouble
}
