package dfa

import (
	"slices"
	"unicode/utf8"
)

// anchors are the states in which a search for the end of a match begins. Positions are tried from left to right, and
// most are ruled out by their character alone.
type anchors struct {
	first     stateID                    // at the start of the text
	after     [utf8.RuneSelf + 1]stateID // by the previous byte; the last stands for all others
	hopeless  [256]bool                  // no match starts at this byte
	onlyFirst bool                       // nor anywhere but at the start
}

// A search may read each byte this often on average, since trying every position can take quadratic time.
const (
	maxRereads = 16
	spareReads = 256
)

// newAnchors returns nil if the automaton gets too large.
func (m *Matcher) newAnchors() *anchors {
	anchor := func(previous rune) stateID {
		return m.intern(state{threads: []uint32{uint32(m.prog.Start)}, previous: previous, anchored: true})
	}
	a := &anchors{first: anchor(edgeOfText), onlyFirst: m.beginsText()}
	for c := range a.after {
		a.after[c] = anchor(kindOf(rune(c)))
	}

	all := []stateID{a.first, a.after['\n'], a.after['a'], a.after[' ']}
	if slices.Contains(all, tooLarge) {
		return nil
	}
	for c := range rune(utf8.RuneSelf) {
		a.hopeless[c] = !slices.ContainsFunc(all, func(s stateID) bool { return m.follow(s, c) != failed })
	}
	return a
}

// AppendMatches is regexp.Regexp.FindAllIndex: it appends the start and the end of up to n matches, or of all if n < 0.
func (m *Matcher) AppendMatches(dst []int, text []byte, n int) []int {
	if out, ok := m.search(dst, text, n, false); ok {
		return out
	}
	return append(dst, slices.Concat(m.re.FindAllIndex(text, n)...)...)
}

// AppendSubmatches is regexp.Regexp.FindAllSubmatchIndex: each match is followed by the positions of its groups.
func (m *Matcher) AppendSubmatches(dst []int, text []byte, n int) []int {
	if out, ok := m.search(dst, text, n, true); ok {
		return out
	}
	return append(dst, slices.Concat(m.re.FindAllSubmatchIndex(text, n)...)...)
}

// canSearch prepares the automaton, or gives it up if it has grown too large.
func (m *Matcher) canSearch() bool {
	if m.prog != nil && m.anchors == nil {
		m.anchors = m.newAnchors()
	}
	if m.bytes > maxBytes {
		*m = Matcher{re: m.re}
	}
	return m.prog != nil
}

// search appends matches. It returns false if there is no automaton, or that takes too many states or steps.
func (m *Matcher) search(dst []int, text []byte, n int, groups bool) ([]int, bool) {
	if !m.canSearch() {
		return nil, false
	}

	a, budget, lastEnd := m.anchors, maxRereads*len(text)+spareReads, -1
	for start := 0; n != 0 && start <= len(text); {
		for start < len(text) && a.hopeless[text[start]] {
			start++
		}

		anchor := a.first
		if start > 0 {
			if a.onlyFirst {
				break
			}
			anchor = a.after[min(text[start-1], utf8.RuneSelf)]
		}
		end, reached := m.matchFrom(anchor, text, start)
		if budget -= reached - start; budget < 0 || m.bytes > maxBytes {
			return nil, false
		}

		if end > lastEnd { // an empty match does not count right after another match
			dst, lastEnd, n = append(dst, start, end), end, n-1
			if groups {
				dst = m.appendGroups(dst, anchor, text, start, end)
			}
			if dst == nil {
				return nil, false
			}
		}
		_, size := utf8.DecodeRune(text[start:])
		start = max(end, start+max(size, 1))
	}
	return dst, true
}

// matchFrom returns the end of the preferred match at start, or -1, and how far it has read.
func (m *Matcher) matchFrom(at stateID, text []byte, start int) (end, reached int) {
	end = -1
	for i := start; i < len(text); {
		next, size := unknown, 1
		if c := text[i]; c < utf8.RuneSelf {
			next = m.ascii[at+stateID(c)]
		}
		if next == unknown {
			var char rune
			char, size = utf8.DecodeRune(text[i:])
			next = m.follow(at, char)
		}

		if next == matched || next > 0 && m.states[next/utf8.RuneSelf].accepts {
			end = i
		}
		if next < 0 {
			return end, i
		}
		at, i = next, i+size
	}

	if m.verdictAtEnd(at) == matched {
		end = len(text)
	}
	return end, len(text)
}
