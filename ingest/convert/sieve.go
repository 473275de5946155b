package convert

import (
	"bytes"

	"github.com/assaydb/assay/ingest/csvscan"
)

// Classifying every cell of a text column would be the main cost of inference. Once a field is mostly words, a chunk
// of it is passed over if a sieve finds no value there. So no number or date is ever missed, and only the counts of
// words are too low. If those counts could matter, the Decision is Partial and the file is examined again in full.

// minSievedWords is the number of words that are examined before a field is sieved.
const minSievedWords = 1000

// sieve says how the chunks of a field may be passed over.
type sieve uint8

const (
	noSieve   sieve = iota
	wordSieve       // if all cells are words
	codeSieve       // or plain digits, because a code such as 01067 has already ruled out a numeric column
)

// mostlyWords reports whether a new column is text, whatever words were passed over.
func (e *Evidence) mostlyWords() bool {
	values := e.dates().Count
	if !e.has(classCode) && !e.has(classWrapped) {
		values += e.count(classNumber)
	}
	return values*wordsPerValue < e.words()
}

func (n *Inference) sieveOf(field int) sieve {
	switch e := &n.evidence[field]; {
	case !n.Sieve || e.words() < minSievedWords || !e.mostlyWords():
		return noSieve
	case e.has(classCode):
		return codeSieve
	}
	return wordSieve
}

// passesAll reports whether a sieve passes all of a chunk's cells of one field.
func (k *classifier) passesAll(s sieve, data []byte, cells []csvscan.Field) bool {
	for _, f := range cells {
		if cell := data[f.Start:f.End()]; !k.passes(s, cell) {
			return false
		}
	}
	return true
}

// passes reports whether a cell, still escaped, is certainly no number, date or spreadsheet mark.
func (k *classifier) passes(s sieve, cell []byte) bool {
	if len(cell) == 0 {
		return true
	}
	if k.declared.hasPatterns() && k.declared.byPattern(k.prepare(cell), &moment{}) != NotTimestamp {
		return false
	}
	if isPlainWord(cell) || s == codeSieve && leadingDigits(cell) == len(cell) {
		return true
	}

	const values = 1<<classNumber | 1<<classISODate | 1<<classDeclaredDate | 1<<classLocalDate | 1<<classWrapped
	return k.classify(cell, false).classes&values == 0 && !hasPrefix(trim(cell), "=")
}

// isPlainWord recognizes most names, phrases, UUIDs, digests and addresses at a glance. It may miss a word, but never
// takes a value for one.
func isPlainWord(cell []byte) bool {
	const uuidBytes = 36
	if len(cell) == uuidBytes && cell[8] == '-' && cell[13] == '-' && cell[18] == '-' {
		return true
	}

	digits := leadingDigits(cell)
	rest := cell[digits:]
	switch {
	case len(rest) < 3:
		return digits == 0 && isLetter(rest[0])
	case digits == 0 && !isLetter(rest[0]): // a path, a list or an object
		return rest[0] == '/' || rest[0] == '[' || rest[0] == '{'
	case digits > 0 && rest[0]|0x20 == 'e':
		_, isExponent := exponent(bytes.TrimRight(trim(rest), "-"))
		return !isExponent
	case !isLetter(rest[0]):
		return isAddress(cell)
	}

	switch string([]byte{rest[0] | 0x20, rest[1] | 0x20, rest[2] | 0x20}) {
	case "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec", "les", "gre", "mor":
		return !bytes.ContainsAny(rest, "0123456789")
	case "inf", "nan":
		return false
	}
	return true
}

// isAddress recognizes 10.20.3.4, unless it could be a number with thousands separators.
func isAddress(cell []byte) bool {
	points, odd := 0, byte(0)
	for _, c := range cell {
		points += int(^c >> 4 & 1) // of '.' to '9', only '.' and '/' lack this bit
		odd |= ('9' - c) | (c - '.')
	}
	return odd < 0x80 && points == 3 && len(cell)-leadingDigits(cell) < len(".000.000.000")
}

func isLetter(c byte) bool { return (c|0x20)-'a' < 26 }

func leadingDigits(b []byte) (n int) {
	for n < len(b) && b[n]-'0' <= 9 {
		n++
	}
	return n
}
