package convert

import (
	"slices"

	"github.com/zeebo/xxh3"
)

// class is a kind of cell.
type class uint8

// Every non-NULL cell has exactly one of the classes before firstTrait.
const (
	classNumber class = iota
	classISODate
	classDeclaredDate // matches a declared pattern
	classLocalDate    // matches one of dateLayouts
	classBoolean
	classCode       // 01067
	classWrapped    // ="00123"
	classNullWord   // NA
	classMissing    // #N/A, pending
	classIdentifier // A123
	classWord       // anything else

	traitInteger          // 12
	traitPoint            // 1.5, 1,234.5
	traitComma            // 1,5, 1.234,5
	traitPointOrGroup     // 1.234
	traitCommaOrGroup     // 1,234
	traitPointGroups      // 1.234.567, 1.234,5
	traitCommaGroups      // 1,234,567, 1,234.5
	traitPointGroupsOnly  // 1.234.567
	traitCommaGroupsOnly  // 1,234,567
	traitSpaceGroups      // 1 234
	traitApostropheGroups // 1'234
	traitExponent         // 1.5e3, 1e-3
	traitBareExponent     // 482e3
	traitTruncated        // 2.40117E+15
	traitNonFinite        // Inf
	traitNegative
	traitUnusualMinus // 2.5-
	traitPlusInteger  // +49
	traitZeroPadded   // 01.50
	traitCensored     // <0.5
	traitBeyondInt64
	traitBeyondDouble  // DOUBLE would round its integer part
	traitTime          // a date with a time of day
	traitContradiction // impossible under the declared pattern, valid under another
	traitFraction      // 7.5 and 7.000, which may be 7000, but not 7.0
	traitResult        // negative, 1+
	traitMisspelt      // a word that resembles a value: 5 mg, 01/01/25
	traitUnderWhole    // <18
	traitOverWhole     // >65
	traitFlagged       // 5.9 H, which is a number if the field's flags are cut, and otherwise a word
	classCount

	firstTrait = traitInteger
)

// Occurrence counts cells of one kind and locates the first.
type Occurrence struct {
	Count int64
	Line  int64
}

func (o *Occurrence) add(other Occurrence) {
	if other.Count > 0 && (o.Count == 0 || other.Line < o.Line) {
		o.Line = other.Line
	}
	o.Count += other.Count
}

// Evidence summarizes the cells of one field. The counts of classes are exact unless Sieved is set. The traits of plain
// numbers and ISO dates are undercounted, so decisions may depend only on their presence, or on tally.
type Evidence struct {
	Classes     [classCount]Occurrence
	Dates       []Occurrence // by dateReading; nil if there are none
	Markers     []int64      // by index in markers; nil if there are none
	Whole       int          // most digits before the decimal separator
	Scale       [2]int       // most digits after a certain point, and comma
	Hint        Hint         // of the first classWord cell
	Places      uint64       // bit n: a number has n decimal places
	PowerWhole  int          // like Whole, of the numbers with an exponent
	Identifiers variety
	Limits      variety
	Sieved      bool // some words were not counted; see sieve.go

	TwoWay  Sample // the first cell that has two readings
	Witness Sample // the first that proves a decimal comma, or the day first
	Rounded Sample // the first that Rules.RoundPlaces changes
	Bare    bool   // some number has no quotes
	Precise bool   // some fraction has digits that a DOUBLE would lose

	Lists Occurrence // words like 16,18,45

	TwoWayWhole int       // like Whole, of examined cells like 1.234
	Hundreds    bool      // some examined number is like 987 or 987,5
	DateParts   [2]uint16 // bits for the numbers in dates with two readings

	nulls       int64
	example     string // the latest cell that widened the evidence
	exampleLine int64
	shortDates  []string // some different dates with two-digit years
	padded      bool     // one of the examined numbers ends like 1.10
}

// Sample is a cell that a Question can show.
type Sample struct {
	Cell string
	Line int64
}

// exactTally is the count up to which plain numbers are examined one by one, so that a few can be told from many.
const exactTally = 256

// tally counts traitInteger, traitPoint or traitPointOrGroup. From exactTally on, it returns an upper bound.
func (e *Evidence) tally(c class) int64 {
	if n := e.count(c); n < exactTally {
		return n
	}
	most := e.count(classNumber) - e.sum(traitComma, traitCommaOrGroup, traitPointGroupsOnly).Count
	if e.has(traitComma) { // from the first one on, every cell was counted
		most -= e.sum(traitInteger, traitPoint, traitPointOrGroup).Count - e.count(c)
	}
	return most
}

// variety tells one repeated cell from several different ones. It is 0 for none, several, or a hash of the only one.
type variety uint32

const several variety = 1

func varietyOf(cell []byte) variety { return variety(xxh3.Hash(cell)) | 2 }

func (v *variety) add(other variety) {
	if *v == 0 {
		*v = other
	} else if other != 0 && other != *v {
		*v = several
	}
}

// placeBit is the bit of Evidence.Places for a number of decimal places.
func placeBit(scale int) uint64 { return 1 << min(scale, 63) }

func (e *Evidence) has(c class) bool { return e.Classes[c].Count > 0 }

func (e *Evidence) count(c class) int64 { return e.Classes[c].Count }

func (e *Evidence) sum(classes ...class) (o Occurrence) {
	for _, c := range classes {
		o.add(e.Classes[c])
	}
	return o
}

// except sums all non-NULL cells outside the given classes.
func (e *Evidence) except(classes ...class) (o Occurrence) {
	for c := range firstTrait {
		if !slices.Contains(classes, c) {
			o.add(e.Classes[c])
		}
	}
	return o
}

func (e *Evidence) words() int64 {
	return e.count(classWord) + e.count(classIdentifier) + e.count(classCode) + e.count(classWrapped)
}

func (e *Evidence) dates() Occurrence { return e.sum(classISODate, classDeclaredDate, classLocalDate) }

// present returns the set of classes and traits that occur.
func (e *Evidence) present() (set classSet) {
	for c := range classCount {
		set.addIf(c, e.has(c))
	}
	return set
}

func (e *Evidence) addDate(r dateReading, line int64) {
	if e.Dates == nil {
		e.Dates = make([]Occurrence, dateReadings)
	}
	e.Dates[r].add(Occurrence{1, line})
}

func (e *Evidence) addMarker(i int) {
	if e.Markers == nil {
		e.Markers = make([]int64, len(markers))
	}
	e.Markers[i]++
}

type classSet uint64

func (s classSet) has(c class) bool { return s&(1<<c) != 0 }

func (s *classSet) addIf(c class, condition bool) {
	if condition {
		*s |= 1 << c
	}
}
