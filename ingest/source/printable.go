package source

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsPrintable reports whether s is UTF-8 without control characters.
func IsPrintable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}
