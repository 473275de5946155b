package roster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Case, leading zeros and inner blanks tell two patients apart, but they are also what people get wrong when they copy
// a number from a letter. So a wish whose number nobody has is taken to mean the stored numbers that are similar.

// appendFolded appends what similar numbers have in common: "00 p-07" gives "p-7".
func appendFolded(dst []byte, identifier string) []byte {
	isASCII := !strings.ContainsFunc(identifier, func(r rune) bool { return r >= utf8.RuneSelf })
	if !isASCII {
		identifier = subject.FoldSource(identifier)
	}
	isDigit := func(b byte) bool { return '0' <= b && b <= '9' }

	start := len(dst)
	for _, b := range []byte(identifier) {
		if b <= ' ' {
			continue
		}
		if 'A' <= b && b <= 'Z' {
			b += 'a' - 'A'
		}
		// A zero leads if it begins the text, or begins a run of digits that goes on.
		folded := dst[start:]
		if n := len(folded); n > 0 && folded[n-1] == '0' && (n == 1 || isDigit(b) && !isDigit(folded[n-2])) {
			dst = dst[:len(dst)-1]
		}
		dst = append(dst, b)
	}
	return dst
}

func fold(identifier string) string { return string(appendFolded(nil, identifier)) }

// Similar is a stored number that differs from a given one only in leading zeros, case or blanks.
type Similar struct {
	Given, Stored renumber.Patient
	Table         *schema.Table
}

// SimilarSearch finds the stored numbers that are similar to those of some wishes.
type SimilarSearch struct {
	Lists  Lists
	Tables []*schema.Table // they have their patients' numbers in clear
	// Proves reports whether a row of a table shows that a hospital has a patient with that number. A copy's does not.
	Proves func(*schema.Table) bool
	// BySource says that a wish with a source spares the rows of other sources, even if they share their numbers.
	BySource bool

	wanted map[string][]renumber.Patient // the numbers that have matched nobody so far, by fold
	found  map[Similar]bool
}

// Find returns the similar numbers of those given ones that no current row has. It reads on past a segment that fails,
// so an error comes with what the other segments have shown.
func (s *SimilarSearch) Find(ctx context.Context, numbers []renumber.Patient) (_ []Similar, failure error) {
	s.wanted, s.found = map[string][]renumber.Patient{}, map[Similar]bool{}
	for _, p := range numbers {
		s.wanted[fold(p.Identifier)] = append(s.wanted[fold(p.Identifier)], p)
	}

	// A numeric column has 7 for the patient 007 too, so it proves a spelling only if no table has text.
	hasText := slices.ContainsFunc(s.Tables, func(t *schema.Table) bool { return s.Proves(t) && !t.LostZeros() })
	proves := func(t *schema.Table) bool { return s.Proves(t) && (!hasText || !t.LostZeros()) }
	for _, proving := range []bool{true, false} { // usually, the first tables leave nothing to search for
		for _, t := range s.Tables {
			if proves(t) == proving {
				failure = cmp.Or(failure, s.search(ctx, t, proving))
			}
		}
	}

	maps.DeleteFunc(s.found, func(one Similar, _ bool) bool {
		return !slices.Contains(s.wanted[fold(one.Given.Identifier)], one.Given)
	})
	return slices.SortedFunc(maps.Keys(s.found), func(a, b Similar) int {
		return cmp.Or(strings.Compare(a.Stored.Identifier, b.Stored.Identifier), cmp.Compare(a.Table.ID, b.Table.ID))
	}), failure
}

func (s *SimilarSearch) search(ctx context.Context, t *schema.Table, proves bool) (failure error) {
	twins := s.Lists.Twins()
	var sources []renumber.Patient
	for _, numbers := range s.wanted {
		for _, p := range numbers {
			for _, code := range twins.With(p.Source) {
				sources = append(sources, renumber.Patient{Source: strings.TrimSpace(code)})
			}
		}
	}
	isNamed := sourcesOf(t, sources)
	isAtSource := func(given, stored renumber.Patient) bool {
		isShared := !t.Subject.PerSource && !s.BySource
		return isShared || given.Source == "" || stored.Source == "" || given.Source == stored.Source ||
			twins.Are(given.Source, stored.Source)
	}

	finder, lostZeros := s.Lists.Finder(t), t.LostZeros()
	var folded []byte
	for stored := range finder.StoredSegments(func(source string) bool { return source == "" || isNamed(source) }) {
		if len(s.wanted) == 0 || ctx.Err() != nil {
			break
		}
		err := finder.EachPatientIn(ctx, stored, func(p renumber.Patient) bool {
			folded = appendFolded(folded[:0], p.Identifier)
			for _, given := range s.wanted[string(folded)] {
				isSame := given.Identifier == p.Identifier || lostZeros && plainNumber(given.Identifier) == p.Identifier
				switch {
				case !isAtSource(given, p):
				case !isSame:
					s.found[Similar{given, p, t}] = true
				case proves && stored.Counts:
					s.strikeOff(given)
				}
			}
			return len(s.wanted) > 0
		})
		failure = cmp.Or(failure, err)
	}
	return cmp.Or(failure, ctx.Err())
}

// strikeOff leaves the old slice as it is, since the caller is ranging over it.
func (s *SimilarSearch) strikeOff(matched renumber.Patient) {
	folded := fold(matched.Identifier)
	s.wanted[folded] = slices.DeleteFunc(slices.Clone(s.wanted[folded]), func(p renumber.Patient) bool {
		return p == matched
	})
	if len(s.wanted[folded]) == 0 {
		delete(s.wanted, folded)
	}
}
