package expr

import (
	"bytes"
	"math"
	"strconv"

	"github.com/assaydb/assay/storage/schema"
)

func radixFunction(name string, b int) *function {
	return &function{
		Function: Function{
			name, "math",
			[]string{upperSignature(name, "n")},
			"The digits of an integer in base " + strconv.Itoa(b) + ".", NullStrict, Immutable,
		},
		min:  1,
		max:  1,
		bind: bindBase,
		row: stateless(func(r *row) error {
			r.extend(func(dst []byte) []byte { return strconv.AppendUint(dst, uint64(r.i64(0)), b) })
			return nil
		}),
	}
}

// bindBase drops a fraction, as MySQL's BIN and OCT do; other integer arguments are rounded.
func bindBase(f *function, args []Expr) (Expr, error) {
	if t := args[0].Type(); t.IsNumeric() && !t.IsInteger() {
		whole, err := NewCall("truncate", args[0])
		if err != nil {
			return nil, err
		}
		args = []Expr{whole}
	}
	return signature(schema.TypeVarchar, "u")(f, args)
}

func newConvRow(c *Call, env *Env) (rowFunc, error) {
	warn := env.warner(Warning{
		Code: "not-a-number", MySQL: mysqlBadValue, Hint: "check the base",
		Message: abbreviate(Format(c.Operands[0])) + " has text that is not a number of that base, " +
			"which counts as its leading digits or as 0",
	})
	return func(r *row) error { return convRow(r, warn) }, nil
}

func convRow(r *row, warn func()) error {
	from, to := r.i64(1), r.i64(2)
	signed := from < 0 || to < 0
	from, to = max(from, -from), max(to, -to)
	if from < 2 || from > 36 || to < 2 || to > 36 {
		return nil
	}
	if _, err := strconv.ParseUint(string(bytes.Trim(r.text(0), " +-")), int(from), 64); err != nil {
		warn()
	}

	n, neg := leadingInteger(string(r.text(0)), int(from))
	if neg {
		n = -n
	}

	r.extend(func(dst []byte) []byte {
		start := len(dst)
		if signed && r.i64(2) < 0 && int64(n) < 0 {
			dst = strconv.AppendInt(dst, int64(n), int(to))
		} else {
			dst = strconv.AppendUint(dst, n, int(to))
		}
		upperASCII(dst[start:])
		return dst
	})
	return nil
}

// leadingInteger reads the leading digits in a base, saturating at 64 bits.
func leadingInteger(s string, base int) (n uint64, neg bool) {
	i := 0
	for i < len(s) && s[i] == ' ' {
		i++
	}

	if i < len(s) && (s[i] == '-' || s[i] == '+') {
		neg = s[i] == '-'
		i++
	}

	j := i
	for j < len(s) && digitValue(s[j]) < base {
		j++
	}

	if i == j {
		return 0, neg
	}

	n, err := strconv.ParseUint(s[i:j], base, 64)
	if err != nil {
		n = math.MaxUint64
	}
	return n, neg
}

func digitValue(c byte) int {
	switch {
	case c >= '0' && c <= '9':
		return int(c - '0')
	case c >= 'a' && c <= 'z':
		return int(c-'a') + 10
	case c >= 'A' && c <= 'Z':
		return int(c-'A') + 10
	}
	return 99
}

func upperASCII(b []byte) {
	for i, c := range b {
		if c >= 'a' && c <= 'z' {
			b[i] = c - 32
		}
	}
}
