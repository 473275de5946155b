package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"
)

// Anybody may search, so the work is bounded.
const (
	maxTerms     = 8
	maxHits      = 30
	excerptWords = 36
)

// fillers are the words of a question that say nothing about its subject.
const fillers = " a an and are can do does for how i in is it my of on the to what when where why with "

// Hit is a section that a search found.
type Hit struct {
	URL     string // such as /docs/sql#limits
	Title   string
	Excerpt []Word

	section *section
	score   float64
}

// Word is a word of an excerpt.
type Word struct {
	Text    string
	Matches bool
}

// Search returns the sections that have all the words of a query, best first.
func Search(query string) []Hit { return embedded().search(query) }

func (b *book) search(query string) (hits []Hit) {
	terms, phrase := termsOf(query), strings.ToLower(strings.TrimSpace(query))
	for _, p := range b.pages {
		for i := range p.sections {
			s := &p.sections[i]
			score := p.score(s, terms, phrase)
			if score == 0 || s.anchor == "" || p.file == contentsFile {
				continue
			}
			hit := Hit{URL: urlOf(p.file), Title: p.Title, section: s, score: score}
			if s.level != 1 {
				hit.URL += "#" + s.anchor
				hit.Title += " › " + s.title
			}
			hits = append(hits, hit)
		}
	}

	slices.SortFunc(hits, func(a, b Hit) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.URL, b.URL))
	})
	hits = hits[:min(len(hits), maxHits)]
	for i, hit := range hits {
		hits[i].Excerpt = excerpt(hit.section.text, terms)
	}
	return hits
}

func termsOf(query string) (terms []string) {
	words := strings.Fields(strings.ToLower(query))
	for _, word := range words {
		word = strings.TrimFunc(word, func(r rune) bool { return r != '_' && (unicode.IsPunct(r) || r == '=') })
		isFiller := len(words) > 1 && strings.Contains(fillers, " "+word+" ")
		if word != "" && !isFiller && len(terms) < maxTerms {
			terms = append(terms, stem(word))
		}
	}
	return terms
}

// stem cuts an English ending, so that "erasing" finds "erase" and "erasure".
func stem(word string) string {
	for _, ending := range []string{"ing", "ies", "ed", "es", "s", "e", "y"} {
		if rest, ok := strings.CutSuffix(word, ending); ok && len(rest) >= 4 {
			return rest
		}
	}
	return word
}

// score is 0 unless every term occurs. A title counts most, and each repetition in the text less than the last.
func (p *page) score(s *section, terms []string, phrase string) (score float64) {
	title, pageTitle := strings.ToLower(s.title), strings.ToLower(p.Title)
	for _, term := range terms {
		points := math.Log2(1 + float64(strings.Count(s.folded, term)))
		if s.level > 0 && strings.Contains(title, term) {
			points += 5
		}
		if strings.Contains(pageTitle, term) {
			points++
		}
		if points == 0 {
			return 0
		}
		score += points
	}

	switch {
	case title == strings.Trim(phrase, "-=()"):
		score *= 10
	case strings.Contains(s.folded, phrase):
		score *= 1.5
	}
	return score
}

// excerpt returns the words around the first match.
func excerpt(text string, terms []string) (out []Word) {
	matches := func(word string) bool {
		word = strings.ToLower(word)
		return slices.ContainsFunc(terms, func(term string) bool { return strings.Contains(word, term) })
	}
	words := strings.Fields(text)
	from := max(0, slices.IndexFunc(words, matches)-excerptWords/3)
	to := min(len(words), from+excerptWords)

	if from > 0 {
		out = append(out, Word{Text: "…"})
	}
	for _, word := range words[from:to] {
		out = append(out, Word{word, matches(word)})
	}
	if to < len(words) {
		out = append(out, Word{Text: "…"})
	}
	return out
}
