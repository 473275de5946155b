package expr

import "strings"

const (
	wordClass     = `\pL\pM\p{Nd}\p{Pc}`
	notWordClass  = `\p{Nl}\p{No}\p{Pd}\p{Ps}\p{Pe}\p{Pi}\p{Pf}\p{Po}\pS\pZ\pC`
	spaceClass    = `\t-\r\x{85}\pZ`
	graphClass    = `\pL\pM\pN\pP\pS\p{Cf}\p{Co}`
	notSpaceClass = `\x00-\x08\x0e-\x1f\x7f-\x{84}\x{86}-\x{9f}` + graphClass
)

// unicodeClasses maps RE2's ASCII-only classes to their Unicode members, in bracket syntax.
var unicodeClasses = map[string]string{
	`\w`: wordClass, `\W`: notWordClass, `\d`: `\p{Nd}`, `\D`: `\P{Nd}`, `\s`: spaceClass, `\S`: notSpaceClass,
	"[:word:]": wordClass, "[:^word:]": notWordClass, "[:digit:]": `\p{Nd}`, "[:^digit:]": `\P{Nd}`,
	"[:space:]": spaceClass, "[:^space:]": notSpaceClass, "[:alpha:]": `\pL`, "[:^alpha:]": `\PL`,
	"[:upper:]": `\p{Lu}`, "[:^upper:]": `\P{Lu}`, "[:lower:]": `\p{Ll}`, "[:^lower:]": `\P{Ll}`,
	"[:alnum:]": `\pL\p{Nd}`, "[:^alnum:]": `\pM\p{Pc}` + notWordClass, "[:punct:]": `\pP`, "[:^punct:]": `\PP`,
	"[:blank:]": `\t\p{Zs}`, "[:cntrl:]": `\p{Cc}`, "[:graph:]": graphClass, "[:print:]": graphClass + `\p{Zs}`,
}

// withUnicodeClasses rewrites a valid expression so that its classes cover every alphabet, as MySQL's do.
func withUnicodeClasses(s string) string {
	var b strings.Builder
	for bracket := false; s != ""; {
		n := 1
		switch {
		case strings.HasPrefix(s, `\Q`):
			quoted, _, _ := strings.Cut(s, `\E`)
			n = len(quoted)
		case s[0] == '\\':
			n = min(2, len(s))
		case bracket && strings.HasPrefix(s, "[:") && strings.Contains(s[2:], ":]"):
			n = strings.Index(s[2:], ":]") + 4
		case s[0] == '[' && !bracket: // a ] that comes first is a member
			n, bracket = len(s)-len(strings.TrimPrefix(strings.TrimPrefix(s[1:], "^"), "]")), true
		case s[0] == ']':
			bracket = false
		case bracket && len(s) > 2 && s[1] == '-' && s[2] != ']' && s[2] != '\\':
			n = 3 // a range, which may end with [
		}

		switch members, ok := unicodeClasses[s[:n]]; {
		case !ok:
			b.WriteString(s[:n])
		case bracket:
			b.WriteString(members)
		default:
			b.WriteString("[" + members + "]")
		}
		s = s[n:]
	}
	return b.String()
}
