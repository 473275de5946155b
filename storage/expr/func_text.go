package expr

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"strings"
	"unicode"
	"unicode/utf8"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// textFunction declares a function of the text family. See signature for letters.
func textFunction(
	name, args, doc string, lo, hi int, result schema.Type, letters string, f rowFunc, aliases ...string,
) *function {
	return &function{
		Function: Function{name, "text", []string{upperSignature(name, args)}, doc, NullStrict, Immutable},
		aliases:  aliases,
		min:      lo,
		max:      hi,
		bind:     signature(result, letters),
		row:      stateless(f),
	}
}

func upperSignature(name, args string) string { return strings.ToUpper(name) + "(" + args + ")" }

func textFunctions() []*function {
	v, n := schema.TypeVarchar, schema.TypeInt64
	custom := func(f *function) *function { f.NullRule = NullCustom; return f }
	return []*function{
		textFunction("concat", "a, b, ...", "Concatenates the arguments.", 1, -1, v, "t", concatRow),
		custom(textFunction("concat_ws", "separator, a, b, ...",
			"Joins the non-NULL arguments with the separator; NULL only when the separator is.", 2, -1, v,
			"t", concatWSRow)),
		textFunction("length", "text", "The number of bytes.",
			1, 1, n, "t", func(r *row) error { r.setInt(int64(len(r.text(0)))); return nil }, "octet_length", "strlen"),
		textFunction("bit_length", "text", "The number of bits.",
			1, 1, n, "t", func(r *row) error { r.setInt(int64(8 * len(r.text(0)))); return nil }),
		textFunction("char_length", "text", "The number of characters.",
			1, 1, n, "t", charLengthRow, "character_length"),
		textFunction("len", "text", "CHAR_LENGTH; warns of trailing blanks, which SQL Server omits.",
			1, 1, n, "t", charLengthRow),
		textFunction("upper", "text", "Converts to upper case.", 1, 1, v, "t", caseRow(unicode.ToUpper), "ucase"),
		textFunction("lower", "text", "Converts to lower case.", 1, 1, v, "t", caseRow(unicode.ToLower), "lcase"),
		cutFunction("substring", "text, position, length",
			"The characters from a position, counted from 1, or from the end when negative.",
			2, 3, "tii", cutSubstring, "substr", "mid"),
		cutFunction("left", "text, n", "The first n characters.", 2, 2, "ti", cutLeft),
		cutFunction("right", "text, n", "The last n characters.", 2, 2, "ti", cutRight),
		cutFunction("trim", "text, remove", "Removes spaces, or repetitions of a string, from both ends.",
			1, 2, "t", cutEnds(true, true)),
		cutFunction("ltrim", "text, remove", "Removes leading spaces or repetitions of a string.",
			1, 2, "t", cutEnds(true, false)),
		cutFunction("rtrim", "text, remove", "Removes trailing spaces or repetitions of a string.",
			1, 2, "t", cutEnds(false, true)),
		textFunction("replace", "text, from, to", "Replaces every occurrence of from.", 3, 3, v, "t", replaceRow),
		textFunction("reverse", "text", "The characters in reverse order.", 1, 1, v, "t", reverseRow),
		textFunction("repeat", "text, n", "The text n times.",
			2, 2, v, "ti", func(r *row) error { return r.repeat(r.text(0), r.i64(1)) }),
		textFunction("space", "n", "n spaces.",
			1, 1, v, "i", func(r *row) error { return r.repeat([]byte{' '}, r.i64(0)) }),
		textFunction("lpad", "text, n, pad", "Pads on the left (with spaces by default) or truncates to n characters.",
			2, 3, v, "tit", padRow(true)),
		textFunction("rpad", "text, n, pad", "Pads on the right (with spaces by default) or truncates to n characters.",
			2, 3, v, "tit", padRow(false)),
		textFunction("insert", "text, position, length, new", "Replaces length characters starting at a position.",
			4, 4, v, "tiit", insertRow),
		textFunction("soundex", "text", "The phonetic code: a letter and at least three digits.",
			1, 1, v, "t", soundexRow),
		custom(textFunction("quote", "text", "As a SQL literal; NULL gives the word NULL.", 1, 1, v, "t", quoteRow)),
	}
}

func charLengthRow(r *row) error {
	r.setInt(charCount(r.text(0)))
	return nil
}

// charCount is utf8.RuneCount. In valid text, it counts the bytes that continue a character, eight at a time.
func charCount(s []byte) int64 {
	if len(s) < 32 || !batch.IsUTF8(s) {
		return int64(utf8.RuneCountInString(unsafe.String(unsafe.SliceData(s), len(s)))) // RuneCount would copy s
	}
	n := len(s)
	for ; len(s) >= 8; s = s[8:] {
		word := binary.LittleEndian.Uint64(s)
		n -= bits.OnesCount64(word &^ (word << 1) & 0x8080_8080_8080_8080)
	}
	for _, c := range s {
		n -= boolInt(!utf8.RuneStart(c))
	}
	return int64(n)
}

func concatRow(r *row) error {
	r.set = true
	limit := len(r.out.Data) + MaxTextBytes
	for i := range r.in {
		r.setBytes(r.text(i))
		if len(r.out.Data) > limit {
			return errTooLong
		}
	}
	return nil
}

func concatWSRow(r *row) error {
	if r.null(0) {
		return nil
	}

	r.set = true
	first := true
	for i := 1; i < len(r.in); i++ {
		if r.null(i) {
			continue
		}
		if !first {
			r.setBytes(r.text(0))
		}
		r.setBytes(r.text(i))
		first = false
	}
	return nil
}

// caseRow maps letters one to one, with a fast path for ASCII.
func caseRow(f func(rune) rune) rowFunc {
	var ascii [utf8.RuneSelf]byte
	for i := range ascii {
		ascii[i] = byte(f(rune(i)))
	}

	return func(r *row) error {
		r.set = true
		s, dst := r.text(0), r.out.Data
		for i := 0; i < len(s); {
			if c := s[i]; c < utf8.RuneSelf {
				dst = append(dst, ascii[c])
				i++
				continue
			}
			c, n := utf8.DecodeRune(s[i:])
			if c == utf8.RuneError && n == 1 {
				dst = append(dst, s[i])
			} else {
				dst = utf8.AppendRune(dst, f(c))
			}
			i += n
		}
		r.out.Data = dst
		return nil
	}
}

// charOffset returns the byte offset after n characters, at most len(s).
func charOffset(s []byte, n int64) int {
	i := 0
	for ; n > 0 && i+8 <= len(s); i, n = i+8, n-8 {
		word := binary.LittleEndian.Uint64(s[i:]) & 0x8080_8080_8080_8080
		if ascii := int64(bits.TrailingZeros64(word) / 8); ascii >= n {
			return i + int(n)
		} else if ascii < 8 {
			break
		}
	}
	for ; n > 0 && i < len(s); n-- {
		if s[i] < utf8.RuneSelf {
			i++
			continue
		}
		_, w := utf8.DecodeRune(s[i:])
		i += w
	}
	return i
}

// charOffsetFromEnd returns the byte offset of the last n characters, or 0 and false if there are fewer.
func charOffsetFromEnd(s []byte, n int64) (int, bool) {
	i := len(s)
	for ; n > 0 && i > 0; n-- {
		if s[i-1] < utf8.RuneSelf {
			i--
			continue
		}
		_, w := utf8.DecodeLastRune(s[:i])
		i -= w
	}
	return i, n == 0
}

// charAt turns a position counted from 1, or from the end when negative, into a byte offset.
func charAt(s []byte, position int64) (int, bool) {
	switch {
	case position > 0:
		i := charOffset(s, position-1)
		return i, i < len(s)
	case position < 0:
		return charOffsetFromEnd(s, -max(position, -math.MaxInt64))
	}
	return 0, false
}

func replaceRow(r *row) error {
	r.set = true
	s, from, to := r.text(0), r.text(1), r.text(2)
	if len(from) == 0 {
		r.setBytes(s)
		return nil
	}

	for limit := len(r.out.Data) + MaxTextBytes; ; {
		i := bytes.Index(s, from)
		if i < 0 {
			break
		}
		if len(r.out.Data) > limit {
			return errTooLong
		}
		r.setBytes(s[:i])
		r.setBytes(to)
		s = s[i+len(from):]
	}
	r.setBytes(s)
	return nil
}

func reverseRow(r *row) error {
	s, start := r.text(0), len(r.out.Data)
	r.setBytes(s)
	out := r.out.Data[start:]
	for at := 0; at < len(out); {
		last := len(s) - 1 - at
		if s[last] < utf8.RuneSelf {
			out[at] = s[last]
			at++
			continue
		}
		_, n := utf8.DecodeLastRune(s[:last+1])
		at += copy(out[at:], s[last+1-n:last+1])
	}
	return nil
}

// repeat checks the length before allocating.
func (r *row) repeat(s []byte, n int64) error {
	r.set = true
	if n <= 0 || len(s) == 0 {
		return nil
	}
	if n > MaxTextBytes || int64(len(s))*n > MaxTextBytes {
		return errTooLong
	}
	for range n {
		r.setBytes(s)
	}
	return nil
}

func padRow(left bool) rowFunc {
	space := []byte{' '}
	return func(r *row) error {
		s, n, pad := r.text(0), r.i64(1), space
		if len(r.in) == 3 {
			pad = r.text(2)
		}

		have := charCount(s)
		switch {
		case n < 0:
			return nil
		case n <= have:
			r.setBytes(s[:charOffset(s, n)])
			return nil
		case len(pad) == 0:
			r.setText("") // as MySQL 8 does for empty padding
			return nil
		case n > MaxTextBytes:
			return errTooLong
		}

		if !left {
			r.setBytes(s)
		}

		r.fillChars(pad, n-have)
		if left {
			r.setBytes(s)
		}
		return nil
	}
}

// fillChars adds n characters of a repeated text.
func (r *row) fillChars(pad []byte, n int64) {
	if len(pad) == 1 {
		data := r.out.Data
		for range n {
			data = append(data, pad[0])
		}
		r.out.Data, r.set = data, true
		return
	}

	per := charCount(pad)
	for ; n >= per; n -= per {
		r.setBytes(pad)
	}
	r.setBytes(pad[:charOffset(pad, n)])
}

func insertRow(r *row) error {
	s, position, n := r.text(0), r.i64(1), r.i64(2)
	i, ok := charAt(s, position)
	if !ok || position < 0 {
		r.setBytes(s)
		return nil
	}
	r.setBytes(s[:i])
	r.setBytes(r.text(3))
	if n >= 0 {
		r.setBytes(s[i+charOffset(s[i:], n):])
	}
	return nil
}

func quoteRow(r *row) error {
	if r.null(0) {
		r.setText("NULL")
		return nil
	}

	r.add('\'')
	for _, c := range r.text(0) {
		switch c {
		case '\'', '\\':
			r.add('\\', c)
		case 0:
			r.add('\\', '0')
		case 26:
			r.add('\\', 'Z')
		default:
			r.add(c)
		}
	}
	r.add('\'')
	return nil
}
