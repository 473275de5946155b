package expr

import (
	"bytes"
	"encoding/hex"
	"strconv"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/schema"
)

func textSearchFunctions() []*function {
	v, n := schema.TypeVarchar, schema.TypeInt64
	custom := func(f *function) *function { f.NullRule = NullCustom; return f }
	field := custom(textFunction("field", "x, a, b, ...",
		"The position of x among a, b, ..., 0 when there is none or it is NULL.", 2, -1, n, "t", fieldRow))
	field.bind = bindField
	return []*function{
		textFunction("instr", "text, find", "The position of the first occurrence, 0 when there is none.",
			2, 2, n, "t", func(r *row) error { return r.locate(r.text(0), r.text(1), 1) }, "strpos"),
		textFunction("locate", "find, text, from",
			"The position of the first occurrence at or after a position, 0 when there is none.",
			2, 3, n, "tti", locateRow, "position", "charindex"),
		textFunction("ascii", "text", "The first byte, 0 for the empty text.", 1, 1, n, "t", asciiRow),
		textFunction("ord", "text", "The bytes of the first character as a number.", 1, 1, n, "t", ordRow),
		{
			Function: Function{
				"hex", "text",
				[]string{"HEX(text)", "HEX(n)"},
				"The bytes, or the integer, in hexadecimal.",
				NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: bindHex,
			row:  stateless(hexRow),
		},
		textFunction("unhex", "text", "Decodes hexadecimal digits; NULL for invalid input.", 1, 1, v, "t", unhexRow),
		custom(textFunction("char", "n, ...", "The bytes with the given codes; NULL arguments are skipped.",
			1, -1, v, "u", charRow)),
		field,
		custom(textFunction("elt", "n, a, b, ...", "The nth of a, b, ...; NULL when there is none.",
			2, -1, v, "ut", eltRow)),
		textFunction("find_in_set", "text, list",
			"The position of text in a comma-separated list, 0 when there is none.", 2, 2, n, "t", findInSetRow),
		cutFunction("substring_index", "text, delimiter, count",
			"The text before the nth delimiter, or after the nth from the end when negative.",
			3, 3, "tti", cutAtDelimiter),
		{
			Function: Function{
				"format", "text",
				[]string{"FORMAT(x, digits)", "FORMAT(x, digits, locale)", "FORMAT(date, pattern)"},
				"The number with its thousands separated, or the date by a pattern such as yyyy-MM-dd.",
				NullStrict, Immutable,
			},
			min: 2, max: 3, bind: bindFormat, row: stateless(formatRow),
		},
		{
			Function: Function{
				"to_base64", "text",
				[]string{"TO_BASE64(text)"},
				"The bytes in base 64, in lines of 76.",
				NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: signature(v, "t"),
			row:  stateless(toBase64Row),
		},
		{
			Function: Function{
				"from_base64", "text",
				[]string{"FROM_BASE64(text)"},
				"Decodes base 64; NULL for invalid input.",
				NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: signature(v, "t"),
			row:  stateless(fromBase64Row),
		},
	}
}

// locate sets the position in characters of the first occurrence at or after a position.
func (r *row) locate(s, find []byte, from int64) error {
	r.setInt(0)
	i, ok := charAt(s, from)
	if from < 1 || !ok && i < len(s) || !ok && len(find) > 0 {
		return nil
	}
	if !ok && from > charCount(s)+1 {
		return nil
	}
	if k := bytes.Index(s[i:], find); k >= 0 {
		r.setInt(from + charCount(s[i:i+k]))
	}
	return nil
}

func locateRow(r *row) error {
	from := int64(1)
	if len(r.in) == 3 {
		from = r.i64(2)
	}
	return r.locate(r.text(1), r.text(0), from)
}

func asciiRow(r *row) error {
	r.setInt(0)
	if s := r.text(0); len(s) > 0 {
		r.setInt(int64(s[0]))
	}
	return nil
}

func ordRow(r *row) error {
	s := r.text(0)
	_, n := utf8.DecodeRune(s)
	code := int64(0)
	for _, c := range s[:min(n, len(s))] {
		code = code<<8 | int64(c)
	}
	r.setInt(code)
	return nil
}

func bindHex(f *function, args []Expr) (Expr, error) {
	if t := args[0].Type(); t.IsNumeric() || t.Kind == schema.Boolean {
		return signature(schema.TypeVarchar, "u")(f, args)
	}
	return signature(schema.TypeVarchar, "t")(f, args)
}

func hexRow(r *row) error {
	r.extend(func(dst []byte) []byte {
		start := len(dst)
		if r.typ(0).Class() == schema.ClassBytes {
			dst = hex.AppendEncode(dst, r.text(0))
		} else {
			dst = strconv.AppendUint(dst, uint64(r.i64(0)), 16)
		}
		upperASCII(dst[start:])
		return dst
	})
	return nil
}

func unhexRow(r *row) error {
	s := r.text(0)
	if len(s)%2 == 1 {
		s = append([]byte{'0'}, s...)
	}
	out := make([]byte, len(s)/2)
	if _, err := hex.Decode(out, s); err == nil {
		r.setBytes(out)
	}
	return nil
}

func charRow(r *row) error {
	r.set = true
	for i := range r.in {
		if r.null(i) {
			continue
		}
		v := uint32(r.i64(i))
		started := false
		for shift := 24; shift >= 0; shift -= 8 {
			if c := byte(v >> shift); c != 0 || started || shift == 0 {
				r.add(c)
				started = true
			}
		}
	}
	return nil
}

// bindField compares as text unless there is a number, and as DOUBLE where numbers and other types meet.
func bindField(f *function, args []Expr) (Expr, error) {
	numbers, others := false, false
	for _, a := range args {
		t := a.Type()
		numbers = numbers || t.IsNumeric()
		others = others || t.Class() == schema.ClassBytes || t.IsTemporal()
	}
	if !numbers {
		return signature(schema.TypeInt64, "t")(f, args)
	}

	var b builder
	values, places := make([]Expr, len(args)), make([]Expr, len(args))
	for i, a := range args {
		if values[i], places[i] = a, intConst(int64(i)); others {
			values[i] = b.check(toDouble(a))
		}
	}
	return b.result(b.check(NewSimpleCase(values[0], values[1:], places[1:], places[0])))
}

func fieldRow(r *row) error {
	r.setInt(0)
	if r.null(0) {
		return nil
	}
	for i := 1; i < len(r.in); i++ {
		if !r.null(i) && bytes.Equal(r.text(0), r.text(i)) {
			r.setInt(int64(i))
			return nil
		}
	}
	return nil
}

func eltRow(r *row) error {
	if r.null(0) {
		return nil
	}
	if n := r.i64(0); n >= 1 && n < int64(len(r.in)) && !r.null(int(n)) {
		r.setBytes(r.text(int(n)))
	}
	return nil
}

func findInSetRow(r *row) error {
	find, list := r.text(0), r.text(1)
	r.setInt(0)
	if bytes.IndexByte(find, ',') >= 0 || len(list) == 0 {
		return nil
	}

	for i := int64(1); ; i++ {
		item, rest, more := bytes.Cut(list, []byte{','})
		if bytes.Equal(item, find) {
			r.setInt(i)
			return nil
		}
		if !more {
			return nil
		}
		list = rest
	}
}

func cutAt(s, sep []byte, n int64) []byte {
	if n > 0 {
		end := 0
		for ; n > 0; n-- {
			i := bytes.Index(s[end:], sep)
			if i < 0 {
				return s
			}
			if n == 1 {
				return s[:end+i]
			}
			end += i + len(sep)
		}
	}

	start := len(s)
	for ; n < 0; n++ {
		i := bytes.LastIndex(s[:start], sep)
		if i < 0 {
			return s
		}
		if n == -1 {
			return s[i+len(sep):]
		}
		start = i
	}
	return s
}
