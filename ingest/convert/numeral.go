package convert

import (
	"bytes"

	"github.com/assaydb/assay/storage/decimal"
)

// numeral is a number as written, before it is known which separator is which:
//
//	1.234,5     group '.', point ','
//	1.234.567   group '.'
//	0.123       point '.'
//	1.234       point '.', but ambiguous: it could be the group separator
type numeral struct {
	mantissa     []byte // digits and separators
	exponent     []byte // from the e
	whole, scale int    // digits before and after point
	point, group byte   // 0 if absent
	ambiguous    bool
	lakhs        bool // grouped as in India: 2,50,000

	negative, plus bool
	unusualMinus   bool // U+2212, a dash or a trailing minus
}

// scan splits a trimmed cell and reports whether it is a number in some convention.
func (n *numeral) scan(b []byte) bool {
	b = n.cutSign(b)
	var last byte // the latest separator, whose role depends on what follows
	i, run := 0, 0
	for i < len(b) {
		if b[i]-'0' <= 9 {
			i++
			run++
			continue
		}

		separator, size := separatorAt(b[i:])
		if size == 0 {
			break
		}
		if last == ',' && separator == ',' && run == 2 && (n.lakhs || n.whole <= 2 && n.startsWithGroup(b)) {
			n.group, n.lakhs = ',', true
		} else if last != 0 && !n.addGroup(b, last, run) {
			return false
		}

		n.whole += run
		last, run = separator, 0
		i += size
	}

	n.mantissa, n.exponent = b[:i], b[i:]
	if i < len(b) {
		if _, ok := exponent(n.exponent); !ok {
			return false
		}
	}

	if (last == '.' || last == ',') && last != n.group {
		n.point, n.scale = last, run
		n.ambiguous = run == 3 && n.group == 0 && i == len(b) && n.startsWithGroup(b)
		return run > 0 || last == '.' && n.whole > 0
	}
	ok := run > 0 && (last == 0 || n.addGroup(b, last, run))
	n.whole += run
	return ok
}

// addGroup accepts a separator and the digits after it as a group of thousands.
func (n *numeral) addGroup(b []byte, separator byte, digits int) bool {
	if n.group == 0 && n.startsWithGroup(b) {
		n.group = separator
	}
	return n.group == separator && digits == 3
}

func (n *numeral) startsWithGroup(b []byte) bool { return n.whole >= 1 && n.whole <= 3 && b[0] != '0' }

func (n *numeral) cutSign(b []byte) []byte {
	switch {
	case len(b) == 0:
	case b[0] == '-':
		n.negative = true
		return b[1:]
	case b[0] == '+':
		n.plus = true
		return b[1:]
	case b[0] == 0xe2 && (hasPrefix(b, "\u2212") || hasPrefix(b, "\u2013")):
		n.negative, n.unusualMinus = true, true
		return b[3:]
	case b[len(b)-1] == '-':
		n.negative, n.unusualMinus = true, true
		return b[:len(b)-1]
	}
	return b
}

// separatorAt returns the ASCII equivalent and the size of the separator that starts b, if any.
func separatorAt(b []byte) (separator byte, size int) {
	switch b[0] {
	case '.', ',', ' ', '\'', '_':
		return b[0], 1
	}

	switch {
	case hasPrefix(b, "\u00a0"):
		return ' ', 2
	case hasPrefix(b, "\u202f"), hasPrefix(b, "\u2009"):
		return ' ', 3
	case hasPrefix(b, "\u2019"):
		return '\'', 3
	}
	return 0, 0
}

func hasPrefix(b []byte, prefix string) bool {
	return len(b) >= len(prefix) && string(b[:len(prefix)]) == prefix
}

func (n *numeral) zeroPadded() bool { return n.whole > 1 && n.mantissa[0] == '0' }

func (n *numeral) isInteger() bool { return n.point == 0 && len(n.exponent) == 0 }

// looksTruncated recognizes the way spreadsheets display integers of 12 digits or more: 2.40117E+15.
func (n *numeral) looksTruncated() bool {
	if n.whole != 1 || n.negative || !hasPrefix(n.exponent, "E+") {
		return false
	}
	power, _ := exponent(n.exponent)
	return power >= 11 && power < 40 && n.scale < power
}

// fits reports whether the numeral is valid with the given separators.
func (n *numeral) fits(point, thousands byte) bool {
	switch {
	case n.point != 0 && n.point != point:
		return n.ambiguous && n.point == thousands
	case n.group == ' ' || n.group == '\'': // never a decimal separator
		return thousands != 0
	}
	return n.group == 0 || n.group == thousands
}

// appendPlain appends the numeral with a leading ASCII sign and no separator other than point.
func (n *numeral) appendPlain(dst []byte, point byte) []byte {
	if n.negative {
		dst = append(dst, '-')
	}
	for _, c := range n.mantissa {
		if c-'0' <= 9 || c == point {
			dst = append(dst, c)
		}
	}
	return append(dst, n.exponent...)
}

// comparators lists each spelling before its prefixes. An equals sign marks a measured value, which has no comparator.
var comparators = [...]struct{ written, canonical string }{
	{"<=", "<="},
	{">=", ">="},
	{"<", "<"},
	{">", ">"},
	{"≤", "<="},
	{"≥", ">="},
	{"=<", "<="},
	{"=>", ">="},
	{"=", ""},
	{"less than or equal to", "<="},
	{"less than", "<"},
	{"greater than or equal to", ">="},
	{"greater than", ">"},
	{"more than", ">"},
}

// cutComparator splits "≤ 5" into "<=" and "5". The comparator is empty if the cell has none.
func cutComparator(cell []byte) (comparator string, rest []byte) {
	if len(cell) < 2 || cell[0] < '<' {
		return "", cell
	}
	for i := range comparators {
		c := &comparators[i]
		n := len(c.written)
		if len(cell) >= n && cell[0]|0x20 == c.written[0] && bytes.EqualFold(cell[:n], []byte(c.written)) {
			return c.canonical, trim(cell[n:])
		}
	}
	return "", cell
}

// unwrap removes the marks that stop a spreadsheet from reading a code as a number: ="00123" and '00123.
func unwrap(cell []byte) []byte {
	switch n := len(cell); {
	case n >= 3 && hasPrefix(cell, `="`) && bytes.IndexByte(cell[2:], '"') == n-3:
		return cell[2 : n-1]
	case n >= 2 && cell[0] == '\'' && len(bytes.TrimLeft(cell[1:], "0123456789")) == 0:
		return cell[1:]
	}
	return cell
}

// storable reports whether some numeric type can hold the numeral.
func (n *numeral) storable() bool {
	if len(n.exponent) == 0 {
		return n.point != 0 || n.whole <= decimal.MaxDigits
	}
	if power, _ := exponent(n.exponent); max(power, -power)+len(n.mantissa) < 300 { // far from a double's limits
		return true
	}
	var buf [32]byte
	_, why := ParseDouble(n.appendPlain(buf[:0], n.point), n.point)
	return why == OK
}
