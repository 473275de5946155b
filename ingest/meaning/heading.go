package meaning

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

// heading is what the words of a heading say.
type heading struct{ word.Heading }

func parseHeading(text string) heading { return heading{word.Parse(text)} }

// saysNothing reports whether a heading leaves it to the values what its column holds.
func (h *heading) saysNothing() bool {
	return h.Concepts&^(word.ID|word.Numeral|word.Code) == word.Nothing
}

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
	return h.Letters != "" && sound(h.Letters) == sound(other.Letters) && !h.hasOtherUnit(other)
}

func (h *heading) hasOtherUnit(other *heading) bool {
	return h.Bracket != other.Bracket && h.Bracket != "" && other.Bracket != ""
}

// isSynonym reports whether two headings speak of the same things, as Geburtsdatum and birth_date do.
func (h *heading) isSynonym(other *heading) bool {
	// These concepts have words of several meanings, such as the first and the last name.
	const broad = word.Other | word.Person | word.PersonName | word.NamePart | word.Contact | word.Town |
		word.Address | word.CivilNumber
	essence := func(c word.Concepts) word.Concepts {
		if c.HasAny(word.Birth | word.Sampling | word.Report | word.Reception | word.Sex | word.Age) {
			c &^= word.Time | word.Patient
		}
		if c.HasAny(word.Site | word.Ward | word.Sex) {
			c &^= word.ID | word.Code
		}
		return c &^ word.Numeral
	}
	if h.saysNothing() || h.HasAny(broad) || h.hasOtherUnit(other) {
		return false
	}
	return essence(h.Concepts) == essence(other.Concepts) && slices.Equal(h.Unknown, other.Unknown)
}

// NamesCode reports whether a heading is that of an identifier or a code, whose digits are no quantity.
func NamesCode(text string) bool {
	h := parseHeading(text)
	if h.HasAny(word.Numeral) { // "number of cells", "n_cells"
		return h.HasAny(word.ID) && h.HasAny(word.Patient|word.Sample|word.Order|word.Visit|word.Contact) &&
			!h.HasAny(word.Value)
	}
	return h.HasAny(word.ID | word.Code | word.Town)
}
