package dfa

import (
	"regexp/syntax"
	"unicode/utf8"
)

// A state does not know where its threads entered groups. So the transitions of a match are taken once more, and the
// thread that matched is then followed back through them.

// trace tells where the threads after a transition come from. A thread that matches is the last.
type trace []thread

// traces caches the trace of each transition.
type traces struct {
	ascii []*trace // as Matcher.ascii
	other map[edge]*trace
	path  []pathStep // scratch
}

type pathStep struct {
	trace *trace
	at    int // the position of its character
}

// appendGroups appends the start and the end of each group of a match, or -1 twice. It returns nil if that takes too
// much memory.
func (m *Matcher) appendGroups(dst []int, at stateID, text []byte, start, end int) []int {
	path := m.traces.path[:0]
	for i := start; ; {
		char, size := rune(edgeOfText), 0
		if i < len(text) {
			char, size = utf8.DecodeRune(text[i:])
		}
		if path = append(path, pathStep{m.traceOf(at, char), i}); i == end {
			break
		}
		if len(path) > maxPathSteps || m.bytes > maxBytes {
			return nil
		}
		at, i = m.follow(at, char), i+size
	}
	m.traces.path = path

	for range m.re.NumSubexp() {
		dst = append(dst, -1, -1)
	}
	positions := dst[len(dst)-2*m.re.NumSubexp()-2:]
	index := len(*path[len(path)-1].trace) - 1
	for k := len(path) - 1; k >= 0; k-- {
		t := &(*path[k].trace)[index]
		for _, mark := range t.marks {
			positions[mark] = max(positions[mark], path[k].at) // a repeated group keeps its last round
		}
		index = int(t.parent)
	}
	return dst
}

// maxPathSteps bounds the characters of a match, and so the scratch memory.
const maxPathSteps = 1 << 16

func (m *Matcher) traceOf(from stateID, char rune) *trace {
	c := &m.traces
	if char < 0 || char >= utf8.RuneSelf {
		if c.other[edge{from, char}] == nil {
			c.other[edge{from, char}] = m.newTrace(from, char)
		}
		return c.other[edge{from, char}]
	}

	at := int(from) + int(char)
	if at >= len(c.ascii) {
		c.ascii = append(c.ascii, make([]*trace, len(m.ascii)-len(c.ascii))...)
	}
	if c.ascii[at] == nil {
		c.ascii[at] = m.newTrace(from, char)
	}
	return c.ascii[at]
}

// newTrace lists the threads in the same order as step.
func (m *Matcher) newTrace(from stateID, char rune) *trace {
	var out trace
	for _, t := range m.closure(m.states[from/utf8.RuneSelf], char) {
		in := &m.prog.Inst[t.pc]
		if in.Op == syntax.InstMatch || char != edgeOfText && in.MatchRune(char) {
			out, m.bytes = append(out, t), m.bytes+32+4*len(t.marks)
		}
		if in.Op == syntax.InstMatch {
			break
		}
	}
	return &out
}
