package dialect

import (
	"regexp"
	"strings"
	"unicode"
)

// cellKind is a coarse class of cell. Unlike a type, it does not depend on the file's number and date conventions,
// which are not known until the table has been found.
type cellKind uint8

const (
	kindBlank       cellKind = iota
	kindPlaceholder          // NA, ?, pending: may stand in any column
	kindNumber               // 12, -1.234,5, <0.5
	kindDate                 // 2025-03, 17.03.2025 08:15, 17 Mar 2025
	kindCode                 // P0042, E11.9
	kindWord
	cellKinds
)

func (k cellKind) isValue() bool { return k == kindNumber || k == kindDate }
func (k cellKind) isText() bool  { return k == kindCode || k == kindWord }

var spelledDate = regexp.MustCompile(`^(\d\d?[-. ]+\pL{3,9}|\pL{3,9}\.? \d\d?,)[-. ]+\d\d(\d\d)?( [\d:]+)?$`)

func kindOf(cell string) cellKind {
	cell = strings.TrimFunc(cell, invisible)
	switch {
	case cell == "":
		return kindBlank
	case !strings.ContainsFunc(cell, isDigit):
		if isPlaceholder(cell) {
			return kindPlaceholder
		}
		return kindWord
	}

	digits := cell
	if !isDigit(rune(cell[0])) {
		digits = strings.TrimLeft(cell, "<>=≤≥+-−., ")
	}
	switch numeric := isDigit(rune(digits[0])); {
	case numeric && digits == cell && consistsOf(digits, "0123456789-/.:+ TZUCAPM") && hasDateSeparators(digits):
		return kindDate
	case numeric && (consistsOf(digits, "0123456789.,' eE+-%") || consistsOf(digits, "0123456789.,’\u00a0\u202f")):
		return kindNumber
	case isSpelledDate(cell):
		return kindDate
	case strings.Contains(cell, " "):
		return kindWord
	}
	return kindCode
}

// isSpelledDate spares most cells the regular expression.
func isSpelledDate(cell string) bool {
	if len(cell) < len("1-Jan-25") || !isDigit(rune(cell[len(cell)-1])) {
		return false
	}
	mayBeDate := strings.Contains(cell, " ") // after the month
	if isDigit(rune(cell[0])) {
		mayBeDate = strings.ContainsAny(cell[1:3], "-. ") // after the day
	}
	return mayBeDate && spelledDate.MatchString(cell)
}

// hasDateSeparators distinguishes 2025-03 and 17.03.2025 from 2.5- and 1.234.567.
func hasDateSeparators(s string) bool {
	if strings.ContainsAny(s[:len(s)-1], "-/:") {
		return true
	}
	return strings.Count(s, ".") == 2 && strings.LastIndexByte(s, '.')-strings.IndexByte(s, '.') <= 3
}

func isPlaceholder(cell string) bool {
	if cell == "Na" { // sodium
		return false
	}
	switch strings.ToLower(cell) {
	case "na", "n/a", "#n/a", "n.a.", "n.d.", "k.a.", "null", `\n`, "nan", "inf", "-inf", "none", "missing", "unknown",
		"pending", "qns", "tntc", "n/d", "n/s":
		return true
	}
	return consistsOf(cell, "-?.*")
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

func consistsOf(s, chars string) bool { return strings.TrimLeft(s, chars) == "" }

// invisible matches white space, the zero-width space, the byte order mark and Ctrl-Z.
func invisible(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' || r == 0x1a }

// columnProfile summarizes the sampled cells of a column.
type columnProfile struct {
	kind   cellKind // of most cells; kindWord if they are mixed, kindBlank if there are none
	counts [cellKinds]int32
	spaces bool // most cells contain a space
}

// profile describes what the records of a table look like.
type profile []columnProfile

func newProfile(records []record, width int) profile {
	p, spaces := make(profile, width), make([]int32, width)
	for _, r := range records {
		for j, kind := range r.kinds[:min(width, len(r.kinds))] {
			p[j].counts[kind]++
			if kind == kindWord && strings.Contains(strings.TrimSpace(r.cells[j]), " ") {
				spaces[j]++
			}
		}
	}

	for j := range p {
		c := &p[j]
		total := c.counts[kindNumber] + c.counts[kindDate] + c.counts[kindCode] + c.counts[kindWord]
		c.spaces = 4*spaces[j] > total
		for c.kind = kindNumber; c.kind < kindWord && 4*c.counts[c.kind] < 3*total; {
			c.kind++
		}
		if total == 0 {
			c.kind = kindBlank
		}
	}
	return p
}

// typed returns the number of columns that hold numbers or dates.
func (p profile) typed() int {
	return count(p, func(c columnProfile) bool { return c.kind.isValue() })
}

// compare counts the cells in number and date columns that are of their column's kind, and those that are of another.
func (p profile) compare(r record) (matches, conflicts int) {
	for j, kind := range r.kinds[:min(len(p), len(r.kinds))] {
		switch {
		case !p[j].kind.isValue() || kind <= kindPlaceholder:
		case kind == p[j].kind:
			matches++
		default:
			conflicts++
		}
	}
	return matches, conflicts
}

// admits reports whether a column could hold a cell. A cell that has slipped into another column usually fails.
func (c *columnProfile) admits(cell []byte) bool {
	if !c.kind.isValue() {
		return true
	}
	kind := kindOf(string(cell))
	return kind <= kindPlaceholder || kind == c.kind
}
