package jsonscan

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// PathPrefix marks a name as a path. Without it, a name such as a.b stands for both the path and the key.
const PathPrefix = "$."

// Path leads to a value within a line, such as $.code.coding[0].code. The value becomes a field with the path's name.
type Path struct {
	Name  string
	root  string
	steps []step
}

// step selects a member, an element by index, or the first element whose member key is the string value.
type step struct {
	element    bool
	index      int
	key, value string
}

var pathStep = regexp.MustCompile(`^(?:\."([^"]+)"|\.([^.\[\]"]+)|\[(\d{1,9})\]|\[([^=\]]+)=([^\]]*)\])`)

// ParsePath reports false for a name that is not a path.
func ParsePath(name string) (Path, bool) {
	var steps []step
	rest, explicit := strings.CutPrefix(name, PathPrefix)
	for rest = "." + rest; rest != ""; {
		m := pathStep.FindStringSubmatch(rest)
		if m == nil {
			return Path{}, false
		}
		index, _ := strconv.Atoi(m[3])
		steps = append(steps, step{element: rest[0] == '[', index: index, key: m[1] + m[2] + m[4], value: m[5]})
		rest = rest[len(m[0]):]
	}
	return Path{name, steps[0].key, steps[1:]}, explicit || len(steps) > 1
}

// StartsAt reports whether the path leads into the value of a key.
func (p Path) StartsAt(key string) bool { return fold(key) == fold(p.root) }

// Explicit reports whether the name can only mean a path.
func (p Path) Explicit() bool { return strings.HasPrefix(p.Name, PathPrefix) }

// pathState is a Path in a Scanner.
type pathState struct {
	Path
	place        int // of its field among the keys; -1 if that has to be looked up
	tried, found bool
}

// UnmatchedPaths names the paths that no line had so far.
func (s *Scanner) UnmatchedPaths() (names []string) {
	for _, p := range s.paths {
		if !p.found && (p.tried || p.Explicit()) {
			names = append(names, p.Name)
		}
	}
	return names
}

// pathNode is a step in the tree of the paths that start at one key. Paths share their common prefixes.
type pathNode struct {
	step
	children []*pathNode
	walk     int // the latest walk that found the step
	from, to int // of its value in that walk
}

// add returns the node at the end of some steps, adding the nodes that are missing.
func (n *pathNode) add(steps []step) *pathNode {
	for _, s := range steps {
		i := slices.IndexFunc(n.children, func(child *pathNode) bool { return child.step == s })
		if i < 0 {
			i = len(n.children)
			n.children = append(n.children, &pathNode{step: s})
		}
		n = n.children[i]
	}
	return n
}

// keyPath is a path that starts at a key.
type keyPath struct {
	*pathState
	last *pathNode
}

// memberAndPaths is member, and also adds a field for each path into the value. The one walk that validates the value
// locates all of them.
func (l *lineParser) memberAndPaths(place int) bool {
	root, paths := l.s.keys[place].root, l.s.keys[place].paths
	if root == nil {
		return l.member(place, 0)
	}

	l.walks++
	nested := opensNested(l.peek())
	root.walk, root.from, root.to = l.walks, l.at, 0
	if nested {
		if !l.skip(0, root.children) {
			return l.syntaxError("invalid value")
		}
		l.at, root.to = root.from, l.at
	}
	if !l.member(place, root.to) {
		return false
	}

	end := l.at
	for _, p := range paths {
		if !nested && !p.Explicit() {
			continue
		}
		if p.place < 0 {
			p.place = l.s.keyIndex([]byte(p.Name))
		}
		p.tried = true
		if p.last.walk == l.walks {
			p.found = true
			l.at = p.last.from
			l.member(p.place, p.last.to)
		}
	}
	l.at = end
	return true
}

// matchMember marks the steps that select the member whose value comes next. Of several such members the first counts.
func (l *lineParser) matchMember(steps []*pathNode, name []byte) {
	for _, n := range steps {
		if !n.element && n.walk != l.walks && bytes.EqualFold(name, []byte(n.key)) {
			n.walk, n.from = l.walks, l.at
		}
	}
}

// matchElement is matchMember for the element of an array that comes next.
func (l *lineParser) matchElement(steps []*pathNode, index int) {
	for _, n := range steps {
		if !n.element || n.walk == l.walks {
			continue
		}

		from, found := l.at, index == n.index
		if n.key != "" {
			if found = l.findMember(n.key); found {
				found = l.peek() == '"'
				l.compared = append(l.compared, l.at)
			}
			if found {
				value, _ := l.text()
				found = string(value) == n.value
			}
			l.at = from
		}
		if found {
			n.walk, n.from = l.walks, from
		}
	}
}

// skipMatched skips the next value, and descends into the steps that have just matched it. It is rare that several
// have, as [0] and [system=x] may.
func (l *lineParser) skipMatched(depth int, steps []*pathNode) bool {
	from := l.at
	for _, n := range steps {
		if n.walk == l.walks && n.from == from {
			l.at = from
			if !l.skip(depth, n.children) {
				return false
			}
			n.to = l.at
		}
	}
	return l.at > from || l.skip(depth, nil)
}

// findMember moves from an object to the value of a key. It looks ahead of the validation, so the result means nothing
// if the object is malformed.
func (l *lineParser) findMember(key string) bool {
	for separator := byte('{'); l.peek() == separator; separator = ',' {
		l.at++
		if l.peek() != '"' {
			return false
		}
		name, _ := l.text()
		l.peek()
		l.at++ // the colon
		if bytes.EqualFold(name, []byte(key)) {
			return true
		}
		l.skip(0, nil)
	}
	return false
}
