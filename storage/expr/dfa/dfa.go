// Package dfa finds whether and where texts match a regular expression with one table lookup per byte. Package regexp
// simulates all threads of the expression at each character, which takes about ten times as long.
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
	prog *syntax.Prog // nil if there is no automaton, or it has been given up

	states []state
	ids    map[string]stateID // by the previous character and the threads
	ascii  []stateID          // transitions, at the state's ID plus the character
	other  map[edge]stateID   // transitions for all other characters
	bytes  int

	anchors *anchors // built by the first search for positions
	traces  traces   // built by searches for groups

	seen []bool // scratch of closure, by instruction
}

// stateID is the index of a state times utf8.RuneSelf, or one of the verdicts.
type stateID int32

const (
	unknown  stateID = -iota // a transition that has not been built; no character leads back to the first state
	matched                  // whatever follows; if anchored, the match ends before the character
	failed                   // whatever follows
	tooLarge                 // the next state would exceed maxBytes
)

// maxBytes bounds the memory of an automaton.
const maxBytes = 1 << 20

// edgeOfText stands for the character before the first and after the last, as in package syntax.
const edgeOfText = -1

type state struct {
	threads  []uint32 // instructions; empty-width steps are followed only once the next character is known
	previous rune     // a character like the last one read, as far as ^, $ and \b can tell
	atEnd    stateID  // the verdict if the text ends here

	// An anchored state seeks the end of a match whose start is given. Its threads are in order of preference.
	anchored bool
	accepts  bool // a match ends before the last character read, but one that is preferred may yet follow
}

type edge struct {
	from stateID
	char rune
}

// maxGroups bounds the groups of an expression with an automaton, since each thread lists those that it has passed.
const maxGroups = 100

// New returns a matcher for re, which regexp.Compile has returned.
func New(re *regexp.Regexp) *Matcher {
	m := &Matcher{re: re, ids: map[string]stateID{}, other: map[edge]stateID{}}
	m.traces.other = map[edge]*trace{}
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil || re.NumSubexp() > maxGroups {
		return m
	}
	if m.prog, err = syntax.Compile(tree.Simplify()); err == nil {
		m.seen = make([]bool, len(m.prog.Inst))
		m.intern(state{threads: []uint32{uint32(m.prog.Start)}, previous: edgeOfText})
	}
	return m
}

// Plain returns a matcher without an automaton, for an expression that meets too few texts to repay one.
func Plain(re *regexp.Regexp) *Matcher { return &Matcher{re: re} }

// Regexp returns the expression.
func (m *Matcher) Regexp() *regexp.Regexp { return m.re }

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
	return m.verdictAtEnd(at)
}

func (m *Matcher) verdictAtEnd(at stateID) stateID {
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
	next := state{previous: kindOf(char), anchored: s.anchored}
	for _, t := range m.closure(s, char) {
		in := &m.prog.Inst[t.pc]
		if in.Op == syntax.InstMatch {
			next.accepts = true
			break // the remaining threads are less preferred
		}
		if char != edgeOfText && in.MatchRune(char) {
			next.threads = append(next.threads, in.Out)
		}
	}
	if next.accepts && (!s.anchored || next.threads == nil) {
		return matched
	}

	if !s.anchored {
		if char != edgeOfText && !m.beginsText() { // a match may also begin later
			next.threads = append(next.threads, uint32(m.prog.Start))
		}
		slices.Sort(next.threads) // their order is of no account, and would only add states
		next.threads = slices.Compact(next.threads)
	}
	if next.threads == nil {
		return failed
	}
	return m.intern(next)
}

// beginsText reports whether a match can only start where the text does.
func (m *Matcher) beginsText() bool { return m.prog.StartCond()&syntax.EmptyBeginText != 0 }

func kindOf(char rune) rune {
	switch {
	case char == '\n':
		return char
	case syntax.IsWordChar(char):
		return 'a'
	}
	return ' '
}

// thread is an instruction, and how it was reached.
type thread struct {
	pc     uint32
	parent int32    // the thread of the state
	marks  []uint32 // the starts and ends of groups that it has passed, as indexes of a match's positions
}

// closure returns the instructions that read a character or match, and that the threads of a state reach before the
// given character. It keeps their order of preference.
func (m *Matcher) closure(s state, char rune) (reached []thread) {
	clear(m.seen)
	var stack []thread
	for i, pc := range slices.Backward(s.threads) {
		stack = append(stack, thread{pc: pc, parent: int32(i)})
	}

	for context := syntax.EmptyOpContext(s.previous, char); len(stack) > 0; {
		t := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; m.seen[t.pc] {
			continue
		}
		m.seen[t.pc] = true

		in := &m.prog.Inst[t.pc]
		next := thread{in.Out, t.parent, t.marks}
		switch in.Op {
		case syntax.InstFail:
		case syntax.InstAlt, syntax.InstAltMatch:
			stack = append(stack, thread{in.Arg, t.parent, t.marks}, next)
		case syntax.InstCapture:
			if s.anchored {
				next.marks = append(slices.Clip(t.marks), in.Arg)
			}
			stack = append(stack, next)
		case syntax.InstNop:
			stack = append(stack, next)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(in.Arg)&^context == 0 {
				stack = append(stack, next)
			}
		default:
			reached = append(reached, t)
		}
	}
	return reached
}

func (m *Matcher) intern(s state) stateID {
	key := []byte{byte(s.previous), 0, 0}
	if s.anchored {
		key[1] = 1
	}
	if s.accepts {
		key[2] = 1
	}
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
