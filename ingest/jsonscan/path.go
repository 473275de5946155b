package jsonscan

import (
	"bytes"
	"regexp"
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
	name         []byte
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

// followPaths adds a field for each path into the value at from, which is valid JSON.
func (l *lineParser) followPaths(paths []*pathState, from int) {
	end := l.at
	for _, p := range paths {
		l.at = from
		if !opensNested(l.peek()) && !p.Explicit() {
			continue
		}

		place := l.s.keyIndex(p.name)
		p.tried = true
		if l.follow(p.steps) {
			p.found = true
			l.member(place)
		}
	}
	l.at = end
}

func (l *lineParser) follow(steps []step) bool {
	for _, s := range steps {
		if s.element && !l.findElement(s) || !s.element && !l.findMember(s.key) {
			return false
		}
	}
	return true
}

// findMember moves from an object to the value of a key.
func (l *lineParser) findMember(key string) bool {
	for separator := byte('{'); l.peek() == separator; separator = ',' {
		l.at++
		if l.peek() != '"' {
			return false
		}
		name, _ := l.text()
		l.skipSpace()
		l.at++ // the colon
		if bytes.EqualFold(name, []byte(key)) {
			return true
		}
		l.skip(0)
	}
	return false
}

// findElement moves from an array to one of its elements.
func (l *lineParser) findElement(s step) bool {
	for i, separator := 0, byte('['); l.peek() == separator; i, separator = i+1, ',' {
		l.at++
		if l.peek() == ']' {
			return false
		}

		start, found := l.at, i == s.index
		if s.key != "" {
			if found = l.findMember(s.key) && l.peek() == '"'; found {
				value, _ := l.text()
				found = string(value) == s.value
			}
			l.at = start
		}
		if found {
			return true
		}
		l.skip(0)
	}
	return false
}
