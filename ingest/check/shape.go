package check

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/subject"
)

// Identifiers are text, and text takes anything. A spreadsheet turns the patient 004400 into 4400, 4400.0 or 4.4E+03,
// who is somebody else to counts, keys, opt-outs and erasures.

// manyCodes is the number of values from which a column shows its habits.
const manyCodes = 20

// identifiers describes the cells of the subject column, or of a column of the key.
type identifiers struct {
	ordinal   int
	column    string
	isPatient bool

	lines    *lineIndex
	previous []byte // the cell that was last examined

	Placeholders rowSet
	Exponents    rowSet
	Fractions    rowSet

	Examined int
	Patterns map[string]int // see patternOf
	Shortest int            // of the cells that are all digits
	Longest  int
	Zeros    int // those of them that begin with a zero
}

var exponentCell = regexp.MustCompile(`^\d([.,]\d+[eE]\+?|[eE]\+)\d\d?$`)

// add takes the rows of a batch, of which the first has the given index. It runs in the serial part of a load, so the
// shape comes from a sample, and only cells that fail a quick test are compared with the known faults.
func (ids *identifiers) add(v *batch.Vector, rows int, first int64) {
	const allRows, step = 4096, 64
	for row := range rows {
		if v.IsNull(row) {
			continue
		}
		cell, index := v.Bytes(row), first+int64(row)
		if len(cell) == 0 || mayBeFaulty(cell) && ids.addFault(bytes.TrimSpace(cell), index) {
			continue
		}
		if (index < allRows || index%step == 0) && !bytes.Equal(cell, ids.previous) {
			ids.previous = append(ids.previous[:0], cell...)
			ids.addShape(subject.Canonical(cell))
		}
	}
}

// mayBeFaulty is false for a cell that ends with three digits, as most identifiers do and no known fault does.
func mayBeFaulty(cell []byte) bool {
	const longestFault = len("1.2345678901234567E+19")
	n := len(cell)
	return n < 3 || n <= longestFault && (cell[n-1]-'0' > 9 || cell[n-2]-'0' > 9 || cell[n-3]-'0' > 9)
}

func (ids *identifiers) addFault(cell []byte, row int64) (isFaulty bool) {
	whole, fraction, _ := bytes.Cut(cell, []byte("."))
	switch {
	case len(cell) <= len("undefined") && meaning.IsPlaceholder(string(cell)):
		ids.Placeholders.addRow(row, ids.lines)
	case bytes.ContainsAny(cell, "+.,") && exponentCell.Match(cell):
		ids.Exponents.addRow(row, ids.lines)
	case (string(fraction) == "0" || string(fraction) == "00") && subject.IsNumeral(whole):
		ids.Fractions.addRow(row, ids.lines)
		ids.addShape(cell)
	default:
		return false
	}
	return true
}

func (ids *identifiers) addShape(cell []byte) {
	pattern := patternOf(cell)
	ids.Examined++
	if len(ids.Patterns) < maxSubjects || ids.Patterns[pattern] > 0 {
		ids.Patterns[pattern]++
	}
	if pattern != "9" {
		return
	}
	ids.Shortest = min(cmp.Or(ids.Shortest, len(cell)), len(cell))
	ids.Longest = max(ids.Longest, len(cell))
	if cell[0] == '0' && len(cell) > 1 {
		ids.Zeros++
	}
}

// patternOf writes each run of digits as 9, and of letters as A or a, so PAT-0017 is A-9. Hashes and UUIDs would each
// have their own pattern, so they get a * and the kinds of characters that they have.
func patternOf(cell []byte) string {
	var runs []byte
	for _, c := range cell {
		switch {
		case c-'0' <= 9:
			c = '9'
		case c-'a' < 26:
			c = 'a'
		case c-'A' < 26 || c >= 0x80:
			c = 'A'
		}
		if len(runs) == 0 || runs[len(runs)-1] != c {
			runs = append(runs, c)
		}
	}
	const maxRuns = 10
	if len(runs) > maxRuns || bytes.Contains(runs, []byte("9a")) || bytes.Contains(runs, []byte("9A")) {
		slices.Sort(runs)
		return "*" + string(slices.Compact(runs))
	}
	return string(runs)
}

// paddedTo returns the number of digits to which leading zeros fill all numbers, or 0.
func (ids *identifiers) paddedTo() int {
	if ids.Zeros > 0 && ids.Shortest == ids.Longest {
		return ids.Longest
	}
	return 0
}

func (r *Roles) patients() *identifiers {
	for i := 0; r != nil && i < len(r.identifiers); i++ {
		if r.identifiers[i].isPatient {
			return r.identifiers[i]
		}
	}
	return &identifiers{}
}

const exportAgain = "export the file again, and do not save it from a spreadsheet"

// shape returns what later files are compared with. The source's earlier patterns stay known.
func (ids *identifiers) shape(before receipt.Shape) receipt.Shape {
	s := before
	s.Patterns = slices.Sorted(maps.Keys(ids.Patterns))
	for _, pattern := range before.Patterns {
		if ids.Patterns[pattern] == 0 && len(s.Patterns) < maxSubjects {
			s.Patterns = append(s.Patterns, pattern)
		}
	}
	if numbers := ids.Patterns["9"]; numbers > 0 {
		s.Shortest, s.Longest = ids.Shortest, ids.Longest
		staysPadded := before.Zeros && s.Shortest == before.Longest // 0999 is followed by 1000
		s.Zeros = ids.Zeros > 0 || staysPadded
		s.MostlyZeros = 2*ids.Zeros > numbers
	}
	return s
}

// changeFrom says how the identifiers differ from the source's earlier ones, or returns "".
func (ids *identifiers) changeFrom(before receipt.Shape) string {
	var commonest string
	unknown := 0
	for _, pattern := range slices.Sorted(maps.Keys(ids.Patterns)) {
		if !slices.Contains(before.Patterns, pattern) {
			unknown += ids.Patterns[pattern]
			if ids.Patterns[pattern] > ids.Patterns[commonest] {
				commonest = pattern
			}
		}
	}
	wasUniform := len(before.Patterns) == 1 && !strings.HasPrefix(before.Patterns[0], "*")
	wasFixed := before.Shortest == before.Longest
	isMany := ids.Patterns["9"] >= manyCodes
	mayBeCounter := !ids.isPatient && before.Longest < 6 // which grows, and is shorter in the files of past years

	switch {
	case len(before.Patterns) == 0:
	case unknown > 2 && (2*unknown > ids.Examined || wasUniform && 10*unknown > ids.Examined):
		return fmt.Sprintf("have changed their shape from %s to %s (9 stands for digits, A and a for letters)",
			before.Patterns[0], commonest)
	case ids.Longest == 0 || before.Longest == 0:
	case before.Zeros && wasFixed && ids.Shortest < before.Shortest,
		before.MostlyZeros && !wasFixed && ids.Zeros == 0 && isMany:
		return "have lost leading zeros"
	case ids.paddedTo() > before.Shortest && (!before.Zeros || wasFixed):
		return "have gained leading zeros"
	case wasFixed && isMany && !mayBeCounter && (ids.Longest < before.Shortest-1 || ids.Shortest > before.Longest+1):
		return fmt.Sprintf("had %d digits and now have %d", before.Longest, ids.Longest)
	}
	return ""
}

func (f *File) lacksAllPatients(ids *identifiers) bool {
	return ids.isPatient && f.Roles.rows >= manyCodes && f.Totals.Nulls[ids.ordinal] == f.Roles.rows
}

func (f *File) warnOfIdentifiers(r *receipt.Receipt, ids *identifiers) {
	noun := "result"
	if ids.isPatient {
		noun = "patient"
	}
	if f.lacksAllPatients(ids) {
		r.Find(finding.MissingIdentifiers, "column %q is empty in every row, so no opt-out or erasure can reach "+
			"these rows", ids.column)
	}
	f.findShare(r, finding.MissingIdentifiers, "placeholder in "+ids.column, ids.Placeholders.Count,
		"column %q has a placeholder such as NULL or NA in %s, and each such word counts as one %s",
		ids.column, ids.Placeholders.describe(), noun)
	if f.IsNews("exponent in "+ids.column, ids.Exponents.Count) {
		r.Find(finding.DamagedIdentifiers, "column %q has identifiers with an exponent, like 1.23457E+11, in %s, so "+
			"digits are lost and different %ss become one; %s", ids.column, ids.Exponents.describe(), noun, exportAgain)
	}

	before := f.Record.Shapes[ids.column]
	switch change := ids.changeFrom(before); {
	case ids.Fractions.Count > 0 && !f.Approvals.Cover("fraction in "+ids.column):
		r.Find(finding.DamagedIdentifiers, "column %q has identifiers that end in .0 in %s, which name other %ss "+
			"than the digits alone; %s", ids.column, ids.Fractions.describe(), noun, exportAgain)
	case change != "" && f.IsNews(ids.column+change, 1):
		r.Find(finding.DamagedIdentifiers, "the identifiers in column %q %s, so a known %s counts twice; unless the "+
			"source has changed its numbers, %s", ids.column, change, noun, exportAgain)
	}

	if r.Record != nil {
		if r.Record.Shapes == nil {
			r.Record.Shapes = map[string]receipt.Shape{}
		}
		r.Record.Shapes[ids.column] = ids.shape(before)
	}
}
