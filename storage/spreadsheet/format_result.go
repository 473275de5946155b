package spreadsheet

import (
	"regexp"
	"slices"
	"strings"
)

// resultFormat is the part of a result that only the cell's format holds:
//
//	stored   format              read as
//	0.5      "<"0.0              <0.5
//	0        0.0;-0.0;"ND"       ND
//	0.2      [<0.5]"<0.5";0.0    0.2, with a warning
type resultFormat struct {
	sections    [3]shownAs // for positive numbers, negative ones and zero
	conditional bool       // a condition chooses among sections, of which some have a sign or a word
}

// shownAs is a comparison sign before the number, or a word in its place.
type shownAs struct{ sign, word string }

func parseResultFormat(code string) (f resultFormat) {
	const maxTokens = 256
	var sections []shownAs
	var literal string // before the first digit
	var hasDigits, hasCondition bool
	for _, token := range formatToken.FindAllString(code+";", maxTokens) {
		switch {
		case token == ";":
			sections = append(sections, sectionOf(strings.TrimSpace(literal), hasDigits))
			literal, hasDigits = "", false
		case token[0] == '[':
			hasCondition = hasCondition || strings.ContainsAny(token, "<>=")
		case hasDigits, token[0] == '_', token[0] == '*':
		case token[0] == '"', token[0] == '\\':
			literal += strings.TrimSuffix(token[1:], `"`)
		case strings.Contains("<>=≤≥ ", token):
			literal += token
		default:
			hasDigits = true
		}
	}

	switch {
	case hasCondition:
		f.conditional = slices.ContainsFunc(sections, func(s shownAs) bool { return s != shownAs{} })
	case len(sections) > 0 && (sections[0].word == "" || len(sections) == 1): // "yes";;"no" only labels 1 and 0
		f.sections = [3]shownAs{sections[0], sections[0], sections[0]}
		copy(f.sections[:], sections)
	}
	return f
}

// resultWord does not match the dash with which accountants write zero.
var resultWord = regexp.MustCompile(`[\pL<>≤≥]`)

func sectionOf(literal string, hasDigits bool) shownAs {
	switch {
	case hasDigits && slices.Contains([]string{"<", "<=", "≤", ">", ">=", "≥"}, literal):
		return shownAs{sign: literal}
	case !hasDigits && resultWord.MatchString(literal):
		return shownAs{word: literal}
	}
	return shownAs{}
}

func (f *resultFormat) of(v float64) shownAs {
	switch {
	case v > 0:
		return f.sections[0]
	case v < 0:
		return f.sections[1]
	}
	return f.sections[2]
}
