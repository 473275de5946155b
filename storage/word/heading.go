package word

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Heading is what the words of a heading say.
type Heading struct {
	Concepts
	Letters string   // its words without what stands in brackets
	Bracket string   // what stands in brackets, which is often a unit
	Unknown []string // the words that are not in the vocabulary
}

var (
	wordStart   = regexp.MustCompile(`(\p{Ll})(\p{Lu})|(\p{Lu})(\p{Lu}\p{Ll}{2})`) // patientId, MRNNumber
	wordPattern = regexp.MustCompile(`\pL+|\d+|%`)
	bracketed   = regexp.MustCompile(`[(\[][^)\]]*[)\]]?`)
	plainLetter = strings.NewReplacer("ß", "ss", "ł", "l", "ø", "o", "æ", "ae", "º", "o", "°", "o ", "#", " no ",
		"ς", "σ")
)

// Fold returns a text in lower case and without accents.
func Fold(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, norm.NFD.String(plainLetter.Replace(strings.ToLower(text))))
}

// Bracketed returns the first part of a text that stands in brackets, with them.
func Bracketed(text string) string { return bracketed.FindString(text) }

func wordsOf(text string) []string {
	return wordPattern.FindAllString(Fold(wordStart.ReplaceAllString(text, "$1$3 $2$4")), -1)
}

// Parse splits a heading into words, and looks those up.
func Parse(text string) Heading {
	words := wordsOf(bracketed.ReplaceAllString(text, " "))
	inBrackets := wordsOf(Bracketed(text))
	h := Heading{Letters: strings.Join(words, ""), Bracket: strings.Join(inBrackets, "")}

	for i := 0; i < len(words); i++ {
		if i+1 < len(words) {
			if meant, known := vocabulary()[words[i]+words[i+1]]; known { // "e-mail", "medical record"
				h.Concepts |= meant
				i++
				continue
			}
		}
		meant, known := splitCompound(words[i])
		if !known {
			meant = conceptsAtEnds(words[i])
			h.Unknown = append(h.Unknown, words[i])
		}
		h.Concepts |= meant
	}
	slices.Sort(h.Unknown)

	if h.HasAny(Reference | Patient) { // "Range (min)", but not "Clearance (min)"
		h.Concepts |= vocabulary()[h.Bracket]
	}
	return h
}

// splitCompound looks up a word that consists of known words only, such as "entnahmedatum" or "patid".
func splitCompound(word string) (_ Concepts, known bool) {
	const maxBytes = 40
	if meant, known := vocabulary()[word]; known || len(word) > maxBytes {
		return meant, known
	}

	// Most words of two letters would be found by chance: "total" is no "to" with an ending.
	combines := func(part string) bool {
		return len(part) > 2 || slices.Contains([]string{"id", "nr", "no", "cd", "dt", "pt", "lo", "hi"}, part)
	}
	for cut := len(word) - 2; cut >= 2; cut-- {
		first, known := vocabulary()[word[:cut]]
		if !known || !combines(word[:cut]) {
			continue
		}
		for _, rest := range slices.Compact([]string{word[cut:], strings.TrimPrefix(word[cut:], "s")}) {
			if others, known := splitCompound(rest); known && combines(rest) {
				return first | others, true
			}
		}
	}
	return Nothing, false
}

// conceptsAtEnds finds long known words at the ends of an unknown one, as in "privatadresse".
func conceptsAtEnds(word string) (found Concepts) {
	const minLetters = 6
	letters := []rune(word)
	for n := minLetters; n < len(letters); n++ {
		found |= vocabulary()[string(letters[:n])] | vocabulary()[string(letters[len(letters)-n:])]
	}
	for _, ending := range []string{"name", "wert", "datum", "zeit", "phone"} {
		if strings.HasSuffix(word, ending) {
			found |= vocabulary()[ending]
		}
	}
	return found
}
