package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/schema"
)

// cutFunc returns a part of s, the first argument of a call. The other arguments are in r.
type cutFunc func(s []byte, r *row) []byte

// cutFunction declares a function whose result is a part of its first argument.
func cutFunction(name, args, doc string, lo, hi int, letters string, cut cutFunc, aliases ...string) *function {
	byRow := func(r *row) error { r.setBytes(cut(r.text(0), r)); return nil }
	f := textFunction(name, args, doc, lo, hi, schema.TypeVarchar, letters, byRow, aliases...)
	f.cut = cut
	return f
}

func cutLeft(s []byte, r *row) []byte { return s[:charOffset(s, r.i64(1))] }

func cutRight(s []byte, r *row) []byte {
	from, _ := charOffsetFromEnd(s, r.i64(1))
	return s[from:]
}

func cutSubstring(s []byte, r *row) []byte {
	i, ok := charAt(s, r.i64(1))
	if !ok {
		return nil
	}
	if s = s[i:]; len(r.in) == 3 {
		s = s[:charOffset(s, r.i64(2))]
	}
	return s
}

func cutEnds(left, right bool) cutFunc {
	return func(s []byte, r *row) []byte {
		if len(r.in) == 2 {
			return withoutRepeats(s, r.text(1), left, right)
		}
		for left && len(s) > 0 && s[0] == ' ' {
			s = s[1:]
		}
		for right && len(s) > 0 && s[len(s)-1] == ' ' {
			s = s[:len(s)-1]
		}
		return s
	}
}

func withoutRepeats(s, part []byte, left, right bool) []byte {
	for left && len(part) > 0 && bytes.HasPrefix(s, part) {
		s = s[len(part):]
	}
	for right && len(part) > 0 && bytes.HasSuffix(s, part) {
		s = s[:len(s)-len(part)]
	}
	return s
}

func cutAtDelimiter(s []byte, r *row) []byte {
	if sep, n := r.text(1), r.i64(2); len(sep) > 0 && n != 0 {
		return cutAt(s, sep, n)
	}
	return nil
}
