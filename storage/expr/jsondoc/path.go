package jsondoc

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// maxJSONSteps bounds a path, as in MySQL.
const maxJSONSteps = 100

// step is one step of a path: .name, .*, [n], [n to m], [*] or **, which stands for any depth.
type step struct {
	kind     stepKind
	name     string
	from, to index
}

type stepKind uint8

const (
	jsonMember stepKind = iota
	jsonAnyMember
	jsonElements
	jsonAnyElement
	jsonAnyDepth
)

// index is an array index, counted from the start or back from the last element.
type index struct {
	n    int
	last bool
}

func (x index) in(length int) int {
	if x.last {
		return length - 1 - x.n
	}
	return x.n
}

// Path is a parsed path. Multiple is set if it can match more than one value.
type Path struct {
	steps    []step
	Multiple bool
}

func badPath(path string) error {
	err := errs.New(errs.Meaning, "bad-path", "the JSON path %.60q is not valid", path)
	err.MySQL = 3143
	return err.WithHint(`write steps such as $.name, $."a name", $[0], $[last], $[*] and $**.name`)
}

// ParsePath parses a path such as $.a[0].b.
func ParsePath(path string) (Path, error) {
	p := pathParser{s: strings.TrimSpace(path)}
	out, ok := Path{}, p.skip('$')
	for ok && !p.blanks().done() && len(out.steps) <= maxJSONSteps {
		var s step
		s, ok = p.jsonStep()
		out.steps = append(out.steps, s)
		out.Multiple = out.Multiple || s.kind != jsonMember && s.kind != jsonElements || s.from != s.to
	}

	n := len(out.steps)
	if !ok || n > maxJSONSteps || n > 0 && out.steps[n-1].kind == jsonAnyDepth {
		return out, badPath(path)
	}
	return out, nil
}

// pathParser is a cursor on the text of a path.
type pathParser struct {
	s string
	i int
}

func (p *pathParser) done() bool { return p.i == len(p.s) }

func (p *pathParser) peek() byte {
	if p.done() {
		return 0
	}
	return p.s[p.i]
}

func (p *pathParser) skip(c byte) bool { return p.word(string(c)) }

// number reads up to nine digits.
func (p *pathParser) number() (n, digits int) {
	for ; digits < 9 && p.peek()-'0' <= 9; digits++ {
		n = n*10 + int(p.peek()-'0')
		p.i++
	}
	return n, digits
}

func (p *pathParser) blanks() *pathParser {
	for p.skip(' ') {
	}
	return p
}

func (p *pathParser) word(s string) bool {
	if strings.HasPrefix(p.s[p.i:], s) {
		p.i += len(s)
		return true
	}
	return false
}

func (p *pathParser) jsonStep() (step, bool) {
	switch {
	case p.word("**"):
		return step{kind: jsonAnyDepth}, true
	case p.skip('['):
		return p.jsonBrackets()
	case !p.skip('.'):
		return step{}, false
	case p.blanks().skip('*'):
		return step{kind: jsonAnyMember}, true
	case p.peek() == '"':
		return p.jsonQuoted()
	}

	end := strings.IndexAny(p.s[p.i:], ".[* ")
	if end < 0 {
		end = len(p.s) - p.i
	}

	name := p.s[p.i : p.i+end]
	p.i += end
	return step{name: name}, name != ""
}

// jsonQuoted reads a quoted member name.
func (p *pathParser) jsonQuoted() (step, bool) {
	quote := p.s[p.i]
	end := p.i + 1
	for end < len(p.s) && p.s[end] != quote {
		if p.s[end] == '\\' {
			end++
		}
		end++
	}

	if end >= len(p.s) {
		return step{}, false
	}

	raw := []byte(p.s[p.i : end+1])
	p.i = end + 1
	raw[0], raw[len(raw)-1] = '"', '"'
	return step{name: string(Unquote(raw))}, true
}

// jsonBrackets reads what follows [: an index, a range, * or, as in other engines, a quoted name.
func (p *pathParser) jsonBrackets() (s step, ok bool) {
	p.blanks()
	switch {
	case p.skip('*'):
		s, ok = step{kind: jsonAnyElement, to: index{last: true}}, true
	case p.peek() == '"' || p.peek() == '\'':
		s, ok = p.jsonQuoted()
	default:
		s.kind = jsonElements
		s.from, ok = p.jsonIndex()
		s.to = s.from
		if ok && p.blanks().word("to ") {
			s.to, ok = p.blanks().jsonIndex()
		}
	}
	return s, ok && p.blanks().skip(']')
}

func (p *pathParser) jsonIndex() (index, bool) {
	if !p.word("last") {
		n, digits := p.number()
		return index{n: n}, digits > 0
	}
	if !p.blanks().skip('-') {
		return index{last: true}, true
	}
	n, digits := p.blanks().number()
	return index{n: n, last: true}, digits > 0
}

// Append appends the values that the path matches, in document order. It finds none in a text that is not valid JSON.
// Leading member steps allocate nothing, and the first is taken during validation.
func (p Path) Append(dst [][]byte, text []byte) [][]byte {
	steps := p.steps
	var search *memberSearch
	if len(steps) > 0 && steps[0].kind == jsonMember {
		search, steps = &memberSearch{name: steps[0].name}, steps[1:]
	}
	doc, ok := validate(text, search)
	if search != nil {
		doc = search.found
	}
	if !ok || doc == nil {
		return dst
	}

	for ; len(steps) > 0 && steps[0].kind == jsonMember; steps = steps[1:] {
		if doc = member(doc, steps[0].name); doc == nil {
			return dst
		}
	}
	if len(steps) == 0 {
		return append(dst, doc)
	}

	at := [][]byte{doc}
	for _, s := range steps {
		if s.kind == jsonAnyDepth {
			at = Outermost(doc, at)
		}
		var next [][]byte
		for _, part := range at {
			next = s.follow(next, part)
		}
		at = next
	}
	return append(dst, at...)
}

// follow appends the values that the step matches within part.
func (s step) follow(dst [][]byte, part []byte) [][]byte {
	switch s.kind {
	case jsonMember:
		if found := member(part, s.name); found != nil {
			dst = append(dst, found)
		}
		return dst
	case jsonAnyMember:
		if part[0] == '{' {
			for _, v := range Members(part) {
				dst = append(dst, v)
			}
		}
		return dst
	case jsonAnyDepth:
		dst = append(dst, part)
		for _, v := range Members(part) {
			dst = s.follow(dst, v)
		}
		return dst
	}
	return s.elements(dst, part)
}

// elements treats a non-array as an array of one element, as MySQL does.
func (s step) elements(dst [][]byte, part []byte) [][]byte {
	if part[0] != '[' {
		if s.kind == jsonElements && s.from.in(1) <= 0 && s.to.in(1) >= 0 {
			dst = append(dst, part)
		}
		return dst
	}

	from, to := s.from.in(0), s.to.in(0)
	if s.from.last || s.to.last {
		n := int(Length(part))
		from, to = s.from.in(n), s.to.in(n)
	}

	i := 0
	for _, v := range Members(part) {
		if i > to {
			break
		}
		if i >= from {
			dst = append(dst, v)
		}
		i++
	}
	return dst
}

// Outermost drops values nested in other listed values, so that ** visits each value once.
func Outermost(doc []byte, parts [][]byte) [][]byte {
	begin := func(p []byte) int { return cap(doc) - cap(p) }
	slices.SortFunc(parts, func(a, b []byte) int { return begin(a) - begin(b) })
	end := 0
	return slices.DeleteFunc(parts, func(p []byte) bool {
		inside := begin(p) < end
		end = max(end, begin(p)+len(p))
		return inside
	})
}
