package convert

import (
	"bytes"
	"math"
	"strconv"
	"unsafe"
)

// pow10 holds the powers of ten that a double holds exactly.
var pow10 = [...]float64{
	1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
	1e20, 1e21, 1e22,
}

// ParseDouble parses [+-]digits[.digits][e[+-]digits], or NaN, inf or infinity in any case. The result is bit-identical
// to strconv's, except that underflow to 0 is rejected. Up to 2^53 and 10^±22 it takes one exact operation (Clinger
// 1990).
func ParseDouble(b []byte, point byte) (float64, Reason) {
	neg, rest := sign(b)
	var m uint64
	i, digits, exp, frac := 0, 0, 0, false
	for ; i < len(rest); i++ {
		c := rest[i]
		if d := c - '0'; d <= 9 {
			if m < 1e18 {
				m = m*10 + uint64(d)
			} else {
				m = 1 << 63 // too long for the fast path
			}
			digits++
			if frac {
				exp--
			}
			continue
		}

		if c != point || frac {
			break
		}
		frac = true
	}

	if digits == 0 {
		return doubleWord(neg, rest)
	}
	if i < len(rest) {
		e, ok := exponent(rest[i:])
		if !ok {
			return 0, NotDouble
		}
		exp += e
	}

	if m <= 1<<53 && exp >= -22 && exp <= 22 {
		f := float64(m)
		if exp < 0 {
			f /= pow10[-exp]
		} else {
			f *= pow10[exp]
		}
		if neg {
			f = -f
		}
		return f, OK
	}
	return doubleSlow(b, point)
}

// exponent reads e[+-]digits; beyond 9999 the size does not matter.
func exponent(b []byte) (int, bool) {
	if b[0] != 'e' && b[0] != 'E' {
		return 0, false
	}

	neg, b := sign(b[1:])
	if len(b) == 0 {
		return 0, false
	}

	e := 0
	for _, c := range b {
		d := c - '0'
		if d > 9 {
			return 0, false
		}
		e = min(e*10+int(d), 9999)
	}

	if neg {
		e = -e
	}
	return e, true
}

func doubleWord(neg bool, b []byte) (float64, Reason) {
	switch {
	case foldEqual(b, "nan"):
		return math.NaN(), OK
	case foldEqual(b, "inf") || foldEqual(b, "infinity"):
		if neg {
			return math.Inf(-1), OK
		}
		return math.Inf(1), OK
	}
	return 0, NotDouble
}

func doubleSlow(b []byte, point byte) (float64, Reason) {
	if point != '.' {
		b = bytes.Replace(b, []byte{point}, []byte{'.'}, 1)
	}

	f, err := strconv.ParseFloat(unsafe.String(unsafe.SliceData(b), len(b)), 64)
	switch {
	case err == nil && f == 0 && !isZero(b): // 1e-400 is not 0
		return 0, DoubleRange
	case err == nil:
		return f, OK
	case math.IsInf(f, 0):
		return 0, DoubleRange
	}
	return 0, NotDouble
}

// isZero reports whether a number's digits before the exponent are all zeros.
func isZero(b []byte) bool {
	rest := bytes.TrimLeft(b, "+-0.")
	return len(rest) == 0 || rest[0]|0x20 == 'e'
}

// foldEqual compares a cell with an ASCII word, regardless of case.
func foldEqual(b []byte, word string) bool {
	return len(b) == len(word) && bytes.EqualFold(b, []byte(word))
}

// ParseBool reads true, false, t, f, yes, no, y, n, 1 and 0 in any case.
func ParseBool(b []byte) (int64, Reason) {
	switch {
	case len(b) == 1:
		switch b[0] {
		case '1', 't', 'T', 'y', 'Y':
			return 1, OK
		case '0', 'f', 'F', 'n', 'N':
			return 0, OK
		}
	case foldEqual(b, "true") || foldEqual(b, "yes"):
		return 1, OK
	case foldEqual(b, "false") || foldEqual(b, "no"):
		return 0, OK
	}
	return 0, NotBoolean
}
