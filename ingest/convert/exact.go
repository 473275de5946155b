package convert

import (
	"bytes"

	"github.com/assaydb/assay/storage/decimal"
)

// significant returns a numeral's digits without leading and trailing zeros, and how many digits stand before the
// point once the exponent is applied: 1.20E+06 gives 12 and 7, and 5.0E-4 gives 5 and -3. It appends to buf.
func (n *numeral) significant(buf []byte) (digits []byte, whole int) {
	for _, c := range n.mantissa {
		if c-'0' <= 9 {
			buf = append(buf, c)
		}
	}
	if digits = bytes.TrimLeft(buf, "0"); len(digits) == 0 {
		return nil, 0
	}

	whole = len(digits) - n.scale
	if len(n.exponent) > 0 {
		power, _ := exponent(n.exponent)
		whole += power
	}
	return bytes.TrimRight(digits, "0"), whole
}

// appendExact appends the numeral without exponent or trailing zeros, for a column of integers or decimals. One that no
// such column can hold is shortened to another that it cannot hold either.
func (n *numeral) appendExact(dst []byte, point byte) []byte {
	var buf [48]byte
	digits, whole := n.significant(buf[:0])
	whole = min(max(whole, -decimal.MaxDigits), decimal.MaxDigits+1)
	if n.negative {
		dst = append(dst, '-')
	}

	for i := min(0, whole-1); i < max(whole, len(digits)); i++ {
		if i == whole {
			dst = append(dst, point)
		}
		if i >= 0 && i < len(digits) {
			dst = append(dst, digits[i])
		} else {
			dst = append(dst, '0')
		}
	}
	return dst
}

// hasFraction reports whether a digit after the point is not zero.
func (n *numeral) hasFraction() bool {
	return len(bytes.TrimRight(n.mantissa[len(n.mantissa)-n.scale:], "0")) > 0
}

// hasBareExponent recognizes 482e3, which may be a code. Programs write a point or a sign.
func (n *numeral) hasBareExponent() bool {
	return len(n.exponent) > 0 && n.point == 0 && n.exponent[1]-'0' <= 9
}
