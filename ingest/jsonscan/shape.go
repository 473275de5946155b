package jsonscan

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
)

// A program writes its lines in a few shapes. The shape of a line is its text around the scalar values:
//
//	line     {"id":"R1","value":{"amount":4.2}}
//	shape    {"id":    ,"value":{"amount":   }}
//
// A line with a known shape is valid if its scalars are, and its keys and paths find the same places. So it takes only
// a comparison and a scan for each scalar. A value that a path has compared with its own is a part of the shape.

// Limits of a shapeTree. Lines of further shapes are parsed in full.
const (
	maxShapeBytes    = 1 << 20
	maxAlternatives  = 16
	shapeNodeBytes   = 96
	shapeMemberBytes = 48
)

// shapeTree holds the shapes of a file. Those that begin alike share their first nodes.
type shapeTree struct {
	root    shapeNode
	size    int
	scalars []scalar // of the current line
}

// shapeNode is the text up to the next scalar, or up to the end of the line.
type shapeNode struct {
	text    []byte
	next    []*shapeNode
	isLast  bool
	members []shapeMember // of the last node
}

// scalar is the place of a string with its quotes, a number, true, false or null.
type scalar struct {
	from, to int
	escaped  bool
}

// shapeMember says where a shape has the value of a key: at one of its scalars, or else between two places in its text.
type shapeMember struct {
	key      int
	scalar   int // or -1
	from, to shapePlace
}

// shapePlace is a number of bytes after some scalars.
type shapePlace struct{ scalars, bytes int }

func (t *shapeTree) placeOf(l *lineParser, at int) shapePlace {
	n, _ := slices.BinarySearchFunc(t.scalars, at+1, func(s scalar, at int) int { return s.to - at })
	return shapePlace{n, at - t.offsetOf(l, shapePlace{n, 0})}
}

func (t *shapeTree) offsetOf(l *lineParser, p shapePlace) int {
	if p.scalars == 0 {
		return l.start + p.bytes
	}
	return t.scalars[p.scalars-1].to + p.bytes
}

// skipScalar skips the scalar that begins exactly at l.at. It reports false if there is none.
func (t *shapeTree) skipScalar(l *lineParser) (ok bool) {
	s := scalar{from: l.at}
	switch c := l.c.Data[l.at]; {
	case c == '"':
		_, _, s.escaped, ok = l.skipString()
	case c == '-' || c-'0' <= 9:
		ok = l.skipNumber()
	default:
		ok = l.word("null") || l.word("true") || l.word("false")
	}
	if s.to = l.at; ok {
		t.scalars = append(t.scalars, s)
	}
	return ok
}

// read reads a line by its shape, and reports whether that is known and the line has no fault.
func (t *shapeTree) read(l *lineParser) bool {
	t.scalars = t.scalars[:0]
	n, data := &t.root, l.c.Data[:l.end]
	for !n.isLast {
		at, alternatives := l.at, n.next
		n = nil
		for _, next := range alternatives {
			l.at = at + len(next.text)
			isLast := l.at == len(data)
			if isLast == next.isLast && bytes.HasPrefix(data[at:], next.text) && (isLast || t.skipScalar(l)) {
				n = next
				break
			}
		}
		if n == nil {
			return false
		}
	}

	for _, m := range n.members {
		if m.scalar >= 0 && t.readPlain(l, m.key, t.scalars[m.scalar]) {
			continue
		}
		l.at = t.offsetOf(l, m.from)
		if m.scalar >= 0 {
			l.member(m.key, t.scalars[m.scalar].to)
		} else {
			l.member(m.key, t.offsetOf(l, m.to))
		}
	}
	return l.fault.Class == ""
}

// readPlain is lineParser.member for a scalar whose cell is its own text. It reports false for any other.
func (t *shapeTree) readPlain(l *lineParser, key int, s scalar) bool {
	if nesting := l.s.keys[key].nesting; s.escaped || nesting == Ignore || nesting == AsJSON {
		return false
	}
	v := value{key: key}
	switch point := l.s.cfg.Point; {
	case l.c.Data[s.from] == '"':
		v.field = csvscan.NewField(s.from+1, s.to-1, s.to-s.from == len(`""`))
	case l.c.Data[s.from] == 'n':
	case point == 0 || point == '.':
		v.field = csvscan.NewField(s.from, s.to, false)
	default:
		return false
	}
	l.values = append(l.values, v)
	return true
}

// add adds the shape of a line that has just been parsed without a fault.
func (t *shapeTree) add(l *lineParser) {
	if t.size+l.end-l.start >= maxShapeBytes {
		return
	}
	t.scalars = t.scalars[:0]
	for l.at = l.start; l.at < l.end; {
		from := l.at
		if !t.skipScalar(l) {
			l.at++
		} else if isKey := l.peek() == ':'; isKey || slices.Contains(l.compared, from) {
			t.scalars = t.scalars[:len(t.scalars)-1]
		}
	}

	n, from := &t.root, l.start
	for i := 0; n != nil && i < len(t.scalars); i++ {
		n, from = t.child(n, l.c.Data[from:t.scalars[i].from], false), t.scalars[i].to
	}
	if n != nil {
		n = t.child(n, l.c.Data[from:l.end], true)
	}
	if n == nil {
		t.size += l.end - l.start // so that the attempts end
		return
	}

	n.members = nil
	for _, v := range l.values {
		m := shapeMember{key: v.key, scalar: -1, from: t.placeOf(l, v.from), to: t.placeOf(l, v.to)}
		if at := m.from.scalars; at < len(t.scalars) && t.scalars[at].from == v.from {
			m.scalar = at
		}
		n.members = append(n.members, m)
		t.size += shapeMemberBytes
	}
}

// child returns the node for some text after n, which it adds if need be. It returns nil if n has too many.
func (t *shapeTree) child(n *shapeNode, text []byte, isLast bool) *shapeNode {
	for _, next := range n.next {
		if next.isLast == isLast && bytes.Equal(next.text, text) {
			return next
		}
	}
	if len(n.next) == maxAlternatives {
		return nil
	}
	next := &shapeNode{text: bytes.Clone(text), isLast: isLast}
	n.next = append(n.next, next)
	t.size += shapeNodeBytes + len(text)
	return next
}
