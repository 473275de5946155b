package lex

import (
	"strconv"
	"strings"
)

// MySQL runs the contents of a conditional comment unless it names a later version:
//
//	SHOW /*!50002 FULL*/ TABLES /*!90100 LATER */ /*M! MARIADB */
//	SHOW          FULL   TABLES /* 90100 LATER */ /*M! MARIADB */
//
// The second line is the text after tokenizing. Markers become spaces, so every position stays valid.

const (
	serverVersion = 80400

	// OwnVersion marks a comment that only Assay runs. It is later than any version of MySQL or MariaDB, and their
	// clients keep it where they would strip an ordinary comment.
	OwnVersion = 999990
)

// conditionals tracks the conditional comments of one statement.
type conditionals struct {
	markers []Pos
	open    bool
	seen    bool
}

// skip returns the length of the marker or inactive comment at an offset, or 0 if there is none.
func (c *conditionals) skip(text string, at int) int {
	rest := text[min(at, len(text)):]
	if c.open && strings.HasPrefix(rest, "*/") {
		c.open = false
		return c.mark(at, len("*/"))
	}

	body, ok := strings.CutPrefix(rest, "/*!")
	c.seen = c.seen || ok || strings.HasPrefix(rest, "/*M!")
	if !ok {
		return 0
	}

	version, digits := leadingVersion(body)
	if version <= serverVersion || version == OwnVersion {
		c.open = true
		return c.mark(at, len("/*!")+digits)
	}

	c.mark(at+len("/*"), 1)
	_, after, closed := strings.Cut(body, "*/")
	c.open = c.open || !closed
	return len(rest) - len(after)
}

// leadingVersion reads a word of five or six digits. Any other number is part of the statement.
func leadingVersion(body string) (version, digits int) {
	after := strings.TrimLeft(body, "0123456789")
	digits = len(body) - len(after)
	if digits < 5 || digits > 6 || after != "" && isNameByte(after[0]) {
		return 0, 0
	}
	version, _ = strconv.Atoi(body[:digits])
	return version, digits
}

func (c *conditionals) mark(at, length int) int {
	c.markers = append(c.markers, Pos{Offset: at, Length: length})
	return length
}

// blanked replaces ranges of text with spaces.
func blanked(text string, ranges []Pos) string {
	if len(ranges) == 0 {
		return text
	}
	out := []byte(text)
	for _, p := range ranges {
		copy(out[p.Offset:], strings.Repeat(" ", p.Length))
	}
	return string(out)
}
