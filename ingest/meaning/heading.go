package meaning

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// heading is what the words of a heading say.
type heading struct {
	concepts
	letters string   // its words without what stands in brackets
	bracket string   // what stands in brackets, which is often a unit
	unknown []string // the words that are not in the vocabulary
}

var (
	wordStart   = regexp.MustCompile(`(\p{Ll})(\p{Lu})|(\p{Lu})(\p{Lu}\p{Ll}{2})`) // patientId, MRNNumber
	wordPattern = regexp.MustCompile(`\pL+|\d+|%`)
	bracketed   = regexp.MustCompile(`[(\[][^)\]]*[)\]]?`)
	plainLetter = strings.NewReplacer("ß", "ss", "ł", "l", "ø", "o", "æ", "ae", "º", "o", "°", "o ", "#", " no ")
)

// fold returns a text in lower case and without accents.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, norm.NFD.String(plainLetter.Replace(strings.ToLower(text))))
}

func wordsOf(text string) []string {
	return wordPattern.FindAllString(fold(wordStart.ReplaceAllString(text, "$1$3 $2$4")), -1)
}

func parseHeading(text string) heading {
	words := wordsOf(bracketed.ReplaceAllString(text, " "))
	inBrackets := wordsOf(bracketed.FindString(text))
	h := heading{letters: strings.Join(words, ""), bracket: strings.Join(inBrackets, "")}

	for i := 0; i < len(words); i++ {
		if i+1 < len(words) {
			if meant, known := vocabulary()[words[i]+words[i+1]]; known { // "e-mail", "medical record"
				h.concepts |= meant
				i++
				continue
			}
		}
		meant, known := splitCompound(words[i])
		if !known {
			meant = conceptsAtEnds(words[i])
			h.unknown = append(h.unknown, words[i])
		}
		h.concepts |= meant
	}
	slices.Sort(h.unknown)

	if h.hasAny(aReference | aPatient) { // "Range (min)", but not "Clearance (min)"
		h.concepts |= vocabulary()[h.bracket]
	}
	return h
}

// splitCompound looks up a word that consists of known words only, such as "entnahmedatum" or "patid".
func splitCompound(word string) (_ concepts, known bool) {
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
	return noConcept, false
}

// conceptsAtEnds finds long known words at the ends of an unknown one, as in "privatadresse".
func conceptsAtEnds(word string) (found concepts) {
	const minLetters = 6
	for n := minLetters; n < len(word); n++ {
		found |= vocabulary()[word[:n]] | vocabulary()[word[len(word)-n:]]
	}
	for _, ending := range []string{"name", "wert", "datum", "zeit", "phone"} {
		if strings.HasSuffix(word, ending) {
			found |= vocabulary()[ending]
		}
	}
	return found
}

// saysNothing reports whether a heading leaves it to the values what its column holds.
func (h *heading) saysNothing() bool { return h.concepts&^(anID|aNumeral|aCode) == noConcept }

var bySound = strings.NewReplacer("k", "c", "z", "c", "ph", "f", "th", "t", "y", "i", "ae", "e", "oe", "o", "ue", "u")

// isSpelledLike reports whether two headings differ only as languages spell one word: Kreatinin and creatinine. An edit
// distance would also pair HDL with LDL.
func (h *heading) isSpelledLike(other *heading) bool {
	sound := func(letters string) string {
		const minLetters = 6
		if len(letters) < minLetters {
			return letters
		}
		return strings.TrimSuffix(bySound.Replace(letters), "e")
	}
	return h.letters != "" && sound(h.letters) == sound(other.letters) && !h.hasOtherUnit(other)
}

func (h *heading) hasOtherUnit(other *heading) bool {
	return h.bracket != other.bracket && h.bracket != "" && other.bracket != ""
}

// isSynonym reports whether two headings speak of the same things, as Geburtsdatum and birth_date do.
func (h *heading) isSynonym(other *heading) bool {
	// These concepts have words of several meanings, such as the first and the last name.
	const broad = somethingElse | aPerson | aPersonName | aNamePart | aContact | aTown | anAddress | aCivilNumber
	essence := func(c concepts) concepts {
		if c.hasAny(aBirth | aSampling | aReport | aReception | aSex | anAge) {
			c &^= aTime | aPatient
		}
		if c.hasAny(aSite | aWard | aSex) {
			c &^= anID | aCode
		}
		return c &^ aNumeral
	}
	if h.saysNothing() || h.hasAny(broad) || h.hasOtherUnit(other) {
		return false
	}
	return essence(h.concepts) == essence(other.concepts) && slices.Equal(h.unknown, other.unknown)
}

// NamesCode reports whether a heading is that of an identifier or a code, whose digits are no quantity.
func NamesCode(text string) bool {
	h := parseHeading(text)
	if h.hasAny(aNumeral) { // "number of cells", "n_cells"
		return h.hasAny(anID) && h.hasAny(aPatient|aSample|anOrder|aVisit|aContact) && !h.hasAny(aValue)
	}
	return h.hasAny(anID | aCode | aTown)
}
