package expr

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Operators only compare bytes. Under a collation that ignores case, they get the results of these functions of a text
// and the collation's name.
const (
	CollationKey     = "collation key"     // equal and ordered as the texts are
	CollationLetters = "collation letters" // one character for each of the text, for patterns and positions
)

// collation says which differences between texts do not count, besides case.
type collation struct {
	accents   bool
	strokes   bool // ø is o, ł is l and æ is ae, which no decomposition says
	padding   bool // trailing spaces
	ligatures bool // ß is ss, and ﬁ is fi
	lower     bool // _ sorts before the letters, not after them
}

// caseless lists the collations that ignore case, without their character set. Those of single languages are missing:
// they would need their own alphabets.
var caseless = map[string]collation{
	"general_ci":       {accents: true, padding: true},
	"general_nopad_ci": {accents: true},
	"unicode_ci":       {accents: true, padding: true, ligatures: true, lower: true},
	"unicode_520_ci":   {accents: true, strokes: true, padding: true, ligatures: true, lower: true},
	"uca1400_ai_ci":    {accents: true, strokes: true, padding: true, ligatures: true, lower: true},
	"unicode_nopad_ci": {accents: true, ligatures: true, lower: true},
	"0900_ai_ci":       {accents: true, strokes: true, ligatures: true, lower: true},
	"uca1400_as_ci":    {padding: true, lower: true},
	"0900_as_ci":       {lower: true},
	"tolower_ci":       {lower: true},
	"nocase":           {lower: true}, // of DuckDB and SQLite
}

func parseCollation(name string) (collation, bool) {
	charset, rest, _ := strings.Cut(name, "_")
	if slices.Contains([]string{"utf8mb4", "utf8mb3", "utf8", "ascii"}, charset) {
		name = rest
	}
	c, ok := caseless[name]
	return c, ok
}

// IgnoresCase reports whether a collation, named in lower case, ignores case rather than comparing bytes. It fails for
// one that does neither in a way that is known here.
func IgnoresCase(name string) (bool, error) {
	if _, ok := parseCollation(name); ok || name == "binary" || strings.HasSuffix(name, "_bin") {
		return ok, nil
	}

	e := errs.New(errs.Meaning, "unknown-collation", "the collation %q is not supported", abbreviate(name))
	e.MySQL = 1273
	return false, e.WithHint("utf8mb4_0900_ai_ci ignores case and accents, utf8mb4_0900_as_ci only case, and " +
		"utf8mb4_bin nothing")
}

func collationFunctions() []*function {
	define := func(name, doc string) *function {
		return &function{
			Function: Function{name, "text", []string{"text COLLATE name"}, doc, NullStrict, Immutable},
			min:      2, max: 2, bind: bindCollated, row: newCollated,
		}
	}
	return []*function{
		define(CollationKey, "What a collation compares of a text."),
		define(CollationLetters, "What a collation compares of each character."),
	}
}

func bindCollated(f *function, args []Expr) (Expr, error) {
	name, _ := literalText(args[1])
	if _, ok := parseCollation(name); !ok {
		return nil, typeMismatch(args[1], "a collation that ignores case")
	}
	return signature(schema.TypeVarchar, "t")(f, args)
}

func newCollated(call *Call, _ *Env) (rowFunc, error) {
	name, err := literalText(call.Operands[1])
	c, _ := parseCollation(name)
	whole := call.Name == CollationKey
	return func(r *row) error {
		text := r.text(0)
		if whole && c.padding {
			text = bytes.TrimRight(text, " ")
		}
		r.extend(func(dst []byte) []byte { return c.appendFolded(dst, text, whole) })
		return nil
	}, err
}

// appendFolded folds each character. Only in a whole key may that give more or fewer characters than one.
func (c collation) appendFolded(dst, text []byte, whole bool) []byte {
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case size == 1 && r == utf8.RuneError:
			dst = append(dst, text[0])
		case size == 1 || !c.accents:
			dst = utf8.AppendRune(dst, c.foldCase(r))
		case c.strokes && (len(plainLetters()[r]) == 1 || whole && plainLetters()[r] != ""):
			dst = append(dst, plainLetters()[r]...)
		case whole && c.ligatures:
			dst = c.appendExpanded(dst, r, norm.NFKD.Properties(text).Decomposition())
		default:
			dst = utf8.AppendRune(dst, c.foldCase(c.baseLetter(r, norm.NFD.Properties(text).Decomposition())))
		}
		text = text[size:]
	}
	return dst
}

// plainLetters maps the Latin letters to the one or two of a to z that have the same primary weights in the Unicode
// Collation Algorithm.
var plainLetters = sync.OnceValue(func() map[rune]string {
	weights := collate.New(language.Und, collate.Loose)
	var buffer collate.Buffer
	key := func(text string) string { return string(weights.KeyFromString(&buffer, text)) }

	byKey := map[string]string{}
	for first := 'a'; first <= 'z'; first++ {
		byKey[key(string(first))] = string(first)
		for second := 'a'; second <= 'z'; second++ {
			pair := string([]rune{first, second})
			byKey[key(pair)] = pair
		}
	}

	letters := map[rune]string{}
	for _, span := range unicode.Latin.R16 {
		for r := rune(span.Lo); r <= rune(span.Hi); r += rune(span.Stride) {
			if plain := byKey[key(string(r))]; plain != "" {
				letters[r] = plain
			}
		}
	}
	return letters
})

// foldCase goes by way of upper case, which unites µ with μ and ς with σ.
func (c collation) foldCase(r rune) rune {
	if r = unicode.ToUpper(r); c.lower {
		return unicode.ToLower(r)
	}
	return r
}

// isAccent leaves the marks of other scripts alone, where they are vowels or make another consonant.
func isAccent(r rune) bool { return r >= 0x300 && r <= 0x36f }

// baseLetter returns a letter without its accents, given its decomposition.
func (c collation) baseLetter(r rune, parts []byte) rune {
	base, size := utf8.DecodeRune(parts)
	switch mark, _ := utf8.DecodeRune(parts[size:]); {
	case r == 'ß' && !c.ligatures:
		return 's'
	case isAccent(mark):
		return base
	}
	return r
}

func (c collation) appendExpanded(dst []byte, r rune, parts []byte) []byte {
	letters := string(parts)
	switch {
	case unicode.ToLower(r) == 'ß':
		letters = "ss"
	case unicode.ToLower(r) == 'œ':
		letters = "oe"
	case letters == "":
		letters = string(r)
	}

	for _, letter := range letters {
		if !isAccent(letter) {
			dst = utf8.AppendRune(dst, c.foldCase(letter))
		}
	}
	return dst
}
