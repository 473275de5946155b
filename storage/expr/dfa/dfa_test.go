package dfa_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/expr/dfa"
	"github.com/assaydb/assay/storage/testtier"
)

func drawPattern(r *rand.Rand, depth int) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	switch n := r.IntN(6); {
	case depth == 0 || n == 0:
		return one("a", "b", "K", "ü", "1", "-", ".", `\n`, `\d`, `\w`, `\W`, `\pL`, "[a-c]", "[^a]", `\x{FFFD}`,
			"^", "$", `\b`, `\B`, `\A`, `\z`, "", `[^\x00-\x{10FFFF}]`)
	case n == 1:
		return "(" + drawPattern(r, depth-1) + ")" + one("*", "+", "?", "*?", "+?", "??", "{2}", "{0,3}")
	case n == 2:
		return "(?" + one("", "i", "m", "s") + ":" + drawPattern(r, depth-1) + "|" + drawPattern(r, depth-1) + ")"
	}
	return drawPattern(r, depth-1) + drawPattern(r, depth-1)
}

// checkPositions compares the matches and groups that m finds with those of package regexp.
func checkPositions(t *testing.T, m *dfa.Matcher, text []byte, n int) {
	t.Helper()
	re := m.Regexp()
	got, want := m.AppendMatches(nil, text, n), slices.Concat(re.FindAllIndex(text, n)...)
	if !slices.Equal(got, want) {
		t.Fatalf("%s matches %q at %v, want %v", re, text, got, want)
	}
	got, want = m.AppendSubmatches(nil, text, n), slices.Concat(re.FindAllSubmatchIndex(text, n)...)
	if !slices.Equal(got, want) {
		t.Fatalf("%s has the groups %v in %q, want %v", re, got, text, want)
	}
}

func TestMatchesAsRegexp(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 26))
	chars := []string{"a", "a", "b", "A", "k", "\u212a", "ü", "Ü", "1", "-", " ", "\n", "\xff", "\xc3", "\x00"}
	matches := 0
	patterns := testtier.Size(t, 600, 4000)
	for range patterns {
		re := regexp.MustCompile(drawPattern(r, 1+r.IntN(4)))
		m := dfa.New(re)
		for range 40 {
			var text []byte
			for range r.IntN(7) {
				text = append(text, chars[r.IntN(len(chars))]...)
			}
			want := re.Match(text)
			if m.Match(text) != want {
				t.Fatalf("%s matches %q: %v, want %v", re, text, !want, want)
			}
			if checkPositions(t, m, text, r.IntN(4)-1); want {
				matches++
			}
		}
	}
	if matches < 5*patterns {
		t.Errorf("only %d texts match", matches)
	}
}

// The 20th character from the end takes a million states, so the automaton gives up in the middle of a text.
func TestTooManyStates(t *testing.T) {
	r, re := rand.New(rand.NewPCG(1, 2)), regexp.MustCompile("a[ab]{19}$")
	m := dfa.New(re)
	for range 200 {
		var text strings.Builder
		for range 300 {
			text.WriteByte("ab"[r.IntN(2)])
		}
		if s := text.String(); m.Match([]byte(s)) != (s[len(s)-20] == 'a') {
			t.Fatalf("wrong for %s", s)
		}
	}
}

// Package regexp takes over where the search for positions needs too many states, reads the text too often, or meets
// a very long match.
func TestPositionsBeyondLimits(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, pattern := range []string{"[ab]*a[ab]{19}", "[ab]*c|(ba)"} {
		m := dfa.New(regexp.MustCompile(pattern))
		for range 100 {
			text := make([]byte, 300)
			for i := range text {
				text[i] = "ab"[r.IntN(2)]
			}
			checkPositions(t, m, text, -1)
		}
	}
	checkPositions(t, dfa.New(regexp.MustCompile("(a+)(b)")), []byte("ab"+strings.Repeat("a", 70_000)+"b"), -1)
}

func FuzzMatch(f *testing.F) {
	f.Add(`^MRN-\d{4}$`, []byte("MRN-0012"))
	f.Add(`(?im)\bhb\b|ü+$`, []byte("low\nHb \xff"))
	f.Fuzz(func(t *testing.T, pattern string, text []byte) {
		re, err := regexp.Compile(pattern)
		if err != nil {
			return
		}
		m := dfa.New(re)
		if m.Match(text) != re.Match(text) {
			t.Errorf("%s over %q", re, text)
		}
		checkPositions(t, m, text, -1)
	})
}
