package erasure

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/subject"
)

// Mark stands in a text for an erased identifier.
const Mark = "[erased]"

const (
	maxWords = 8 // of one identifier within a text
	// Shorter identifiers without letters, or without digits, are in most texts a count, a year or a word.
	minDigits  = 6
	minLetters = 4
)

// Scrub replaces the identifiers that a message or another free text mentions. A list has only hashes, so it tries each
// run of whole words. A short one counts only in quotes. wanted chooses among the entries; nil takes all.
func (l *List) Scrub(text string, wanted func(*Entry) bool) string {
	return l.scrub(text, wanted, true)
}

// ScrubCells is Scrub for the record of somebody else, in which quotes mean nothing.
func (l *List) ScrubCells(text string, wanted func(*Entry) bool) string {
	return l.scrub(text, wanted, false)
}

func isDistinctive(word string) bool {
	if subject.IsNumeral([]byte(word)) {
		return len(word) >= minDigits
	}
	return len(word) >= minLetters || strings.ContainsFunc(word, unicode.IsDigit)
}

func (l *List) scrub(text string, wanted func(*Entry) bool, quotesCount bool) string {
	if l.Len() == 0 {
		return text
	}

	var out strings.Builder
	raw, words, copied := []byte(text), wordsOf(text), 0
	for i, first := range words {
		for j := min(i+maxWords, len(words)) - 1; j >= i && first.start >= copied; j-- {
			if s := (span{first.start, words[j].end}); l.isMention(raw, s, wanted, quotesCount) {
				out.WriteString(text[copied:s.start] + Mark)
				copied = s.end
			}
		}
	}
	return out.String() + text[copied:]
}

func (l *List) isMention(text []byte, s span, wanted func(*Entry) bool, quotesCount bool) bool {
	found := l.Find(text[s.start:s.end], false)
	if len(found) == 0 {
		return false
	}

	word := string(text[s.start:s.end])
	var around string
	if s.start > 0 && s.end < len(text) {
		around = string([]byte{text[s.start-1], text[s.end]})
	}
	quoted := quotesCount && (around == `""` || around == "''")
	if !quoted && !isDistinctive(word) || around == "[]" && "["+word+"]" == Mark {
		return false
	}
	for _, e := range found {
		if wanted == nil || wanted(e) {
			return true
		}
	}
	return false
}

var urlEscape = regexp.MustCompile(`^%[0-9A-F]{2}`)

type span struct{ start, end int }

// wordsOf finds the runs of letters and digits. A hyphen or a point before a digit continues a word, so that neither
// P1-2 nor P1.5 mentions P1.
func wordsOf(text string) (words []span) {
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		continues := len(words) > 0 && words[len(words)-1].end == i
		joins := continues && (r == '-' || r == '.') && i+1 < len(text) && text[i+1] >= '0' && text[i+1] <= '9'
		switch {
		case r == '%' && urlEscape.MatchString(text[i:min(i+3, len(text))]): // advice quotes parameters
			size = 3
		case !joins && !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark):
		case continues:
			words[len(words)-1].end += size
		default:
			words = append(words, span{i, i + size})
		}
		i += size
	}
	return words
}
