// Package dfa tests whether texts match a regular expression with one table lookup per byte. Package regexp simulates
// all threads of the expression at each character, which takes about ten times as long.
//
// A state of the automaton is a set of threads. States and transitions are built when a text first needs them, as in
// RE2. An expression that needs too many is left to package regexp.
package dfa

import (
	"encoding/binary"
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"
)

// Matcher matches one expression. It belongs to one goroutine.
type Matcher struct {
	re   *regexp.Regexp
	prog *syntax.Prog // nil once the automaton has been given up

	states []state
	ids    map[string]stateID // by the previous character and the threads
	ascii  []stateID          // transitions, at the state's ID plus the character
	other  map[edge]stateID   // transitions for all other characters
	bytes  int

	seen []bool // scratch of closure, by instruction
}

// stateID is the index of a state times utf8.RuneSelf, or one of the verdicts.
type stateID int32

const (
	unknown  stateID = -iota // a transition that has not been built; no character leads back to the first state
	matched                  // whatever follows
	failed                   // whatever follows
	tooLarge                 // the next state would exceed maxBytes
)

// maxBytes bounds the memory of an automaton.
const maxBytes = 1 << 20

// edgeOfText stands for the character before the first and after the last, as in package syntax.
const edgeOfText = -1

type state struct {
	threads  []uint32 // instructions, sorted; empty-width steps are followed only once the next character is known
	previous rune     // a character like the last one read, as far as ^, $ and \b can tell
	atEnd    stateID  // the verdict if the text ends here
}

type edge struct {
	from stateID
	char rune
}

// New returns a matcher for re, which regexp.Compile has returned.
func New(re *regexp.Regexp) *Matcher {
	m := &Matcher{re: re, ids: map[string]stateID{}, other: map[edge]stateID{}}
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil {
		return m
	}
	if m.prog, err = syntax.Compile(tree.Simplify()); err == nil {
		m.seen = make([]bool, len(m.prog.Inst))
		m.intern(state{threads: []uint32{uint32(m.prog.Start)}, previous: edgeOfText})
	}
	return m
}

// Match is regexp.Regexp.Match.
func (m *Matcher) Match(text []byte) bool {
	if m.prog != nil {
		if verdict := m.run(text); verdict != tooLarge {
			return verdict == matched
		}
		*m = Matcher{re: m.re}
	}
	return m.re.Match(text)
}

func (m *Matcher) run(text []byte) stateID {
	at := stateID(0)
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < utf8.RuneSelf {
			if next := m.ascii[at+stateID(c)]; next > 0 {
				at = next
				continue
			}
		}

		char, size := utf8.DecodeRune(text[i:])
		if at, i = m.follow(at, char), i+size-1; at < 0 {
			return at
		}
	}

	s := &m.states[at/utf8.RuneSelf]
	if s.atEnd == unknown {
		s.atEnd = m.step(*s, edgeOfText)
	}
	return s.atEnd
}

// follow returns the target of a transition, and builds it if necessary.
func (m *Matcher) follow(from stateID, char rune) stateID {
	if char < utf8.RuneSelf {
		if m.ascii[from+stateID(char)] == unknown {
			next := m.step(m.states[from/utf8.RuneSelf], char) // before indexing, since it may move the table
			m.ascii[from+stateID(char)] = next
		}
		return m.ascii[from+stateID(char)]
	}

	next := m.other[edge{from, char}]
	if next == unknown {
		if m.bytes += 32; m.bytes > maxBytes {
			return tooLarge
		}
		next = m.step(m.states[from/utf8.RuneSelf], char)
		m.other[edge{from, char}] = next
	}
	return next
}

// step advances all threads of a state over a character.
func (m *Matcher) step(s state, char rune) stateID {
	next := state{previous: kindOf(char)}
	for _, pc := range m.closure(s.threads, syntax.EmptyOpContext(s.previous, char)) {
		switch in := &m.prog.Inst[pc]; {
		case in.Op == syntax.InstMatch:
			return matched
		case char != edgeOfText && in.MatchRune(char):
			next.threads = append(next.threads, in.Out)
		}
	}

	if char != edgeOfText && m.prog.StartCond()&syntax.EmptyBeginText == 0 { // a match may also begin later
		next.threads = append(next.threads, uint32(m.prog.Start))
	}
	if next.threads == nil {
		return failed
	}
	slices.Sort(next.threads)
	next.threads = slices.Compact(next.threads)
	return m.intern(next)
}

func kindOf(char rune) rune {
	switch {
	case char == '\n':
		return char
	case syntax.IsWordChar(char):
		return 'a'
	}
	return ' '
}

// closure returns the instructions that read a character or match, and that the threads reach without reading one.
func (m *Matcher) closure(threads []uint32, context syntax.EmptyOp) (reached []uint32) {
	clear(m.seen)
	for stack := slices.Clone(threads); len(stack) > 0; {
		pc := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; m.seen[pc] {
			continue
		}
		m.seen[pc] = true

		switch in := &m.prog.Inst[pc]; in.Op {
		case syntax.InstFail:
		case syntax.InstAlt, syntax.InstAltMatch:
			stack = append(stack, in.Out, in.Arg)
		case syntax.InstCapture, syntax.InstNop:
			stack = append(stack, in.Out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(in.Arg)&^context == 0 {
				stack = append(stack, in.Out)
			}
		default:
			reached = append(reached, pc)
		}
	}
	return reached
}

func (m *Matcher) intern(s state) stateID {
	key := []byte{byte(s.previous)}
	for _, pc := range s.threads {
		key = binary.LittleEndian.AppendUint32(key, pc)
	}
	if id, ok := m.ids[string(key)]; ok {
		return id
	}
	if m.bytes += 2*len(key) + 4*utf8.RuneSelf; m.bytes > maxBytes {
		return tooLarge
	}

	id := stateID(len(m.ascii))
	m.ids[string(key)], m.states = id, append(m.states, s)
	m.ascii = append(m.ascii, make([]stateID, utf8.RuneSelf)...)
	return id
}
