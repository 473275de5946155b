package expr

import (
	"bytes"
	"strconv"

	"github.com/assaydb/assay/storage/expr/jsondoc"
	"github.com/assaydb/assay/storage/expr/like"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

func jsonSearchFunctions() []*function {
	b, j := schema.TypeBoolean, schema.TypeJSON
	entry := func(name, args, doc string, lo, hi int, result schema.Type, row rowBuilder) *function {
		return &function{
			Function: Function{name, "json", []string{upperSignature(name, args)}, doc, NullStrict, Immutable},
			min:      lo,
			max:      hi,
			bind:     signature(result, "t"),
			row:      row,
		}
	}
	search := entry("json_search", "json, one_or_all, text, escape, path, ...",
		"The path, or a JSON array of the paths, of the strings that a LIKE pattern matches; NULL when there is none.",
		3, -1, j, jsonSearch)
	search.NullRule = NullCustom // the escape may be NULL
	member := entry("member of", "value, json", "Whether a value is an element of a JSON array: value MEMBER OF(json).",
		2, 2, b, compareJSON((*jsondoc.Comparer).MemberOf))
	member.Signatures = []string{"value MEMBER OF(json)"}
	member.bind = func(f *function, a []Expr) (Expr, error) {
		value, err := NewCall("to_json", a[0])
		if err != nil {
			return nil, err
		}
		return signature(b, "t")(f, []Expr{value, a[1]})
	}
	return []*function{
		entry("json_contains", "json, candidate, path",
			"Whether a document contains all elements or members of the candidate.", 2, 3, b, jsonContains),
		entry("json_overlaps", "a, b", "Whether two JSON texts share an element or a member.",
			2, 2, b, compareJSON((*jsondoc.Comparer).Overlaps)),
		entry("json_contains_path", "json, one_or_all, path, ...", "Whether one or all of the paths exist.",
			3, -1, b, jsonContainsPath),
		search, member,
	}
}

// compareJSON adapts a comparison of two documents to a row function.
func compareJSON(f func(c *jsondoc.Comparer, a, b []byte) bool) rowBuilder {
	return func(_ *Call, env *Env) (rowFunc, error) {
		return func(r *row) error {
			a, ok := jsondoc.Validate(r.text(0))
			b, also := jsondoc.Validate(r.text(1))
			if !ok || !also {
				return nil
			}
			c := jsondoc.Comparer{Stop: env.Stop}
			r.setBool(f(&c, a, b))
			return c.Err
		}, nil
	}
}

func jsonContains(_ *Call, env *Env) (rowFunc, error) {
	paths := &pathCache{}
	return func(r *row) error {
		part, ok, err := paths.valueAt(r, 2)
		if err != nil || !ok {
			return err
		}
		candidate, ok := jsondoc.Validate(r.text(1))
		if !ok {
			return nil
		}
		c := jsondoc.Comparer{Stop: env.Stop}
		r.setBool(c.Contains(part, candidate))
		return c.Err
	}, nil
}

func jsonContainsPath(c *Call, _ *Env) (rowFunc, error) {
	paths := make([]pathCache, len(c.Operands))
	return func(r *row) error {
		doc, ok := jsondoc.Validate(r.text(0))
		all, err := oneOrAll(r.text(1))
		if err != nil || !ok {
			return err
		}

		hits := 0
		for i := 2; i < len(r.in); i++ {
			p, err := paths[i].get(r.text(i))
			if err != nil {
				return err
			}
			if len(p.Append(nil, doc)) > 0 {
				hits++
			}
		}
		r.setBool(hits == len(r.in)-2 || hits > 0 && !all)
		return nil
	}, nil
}

// searcher collects the paths of strings that match.
type searcher struct {
	match *like.Matcher
	all   bool
	found [][]byte
}

func jsonSearch(c *Call, _ *Env) (rowFunc, error) {
	paths := make([]pathCache, len(c.Operands))
	return func(r *row) error {
		for i := range r.in {
			if i != 3 && r.null(i) {
				return nil
			}
		}

		doc, ok := jsondoc.Validate(r.text(0))
		all, err := oneOrAll(r.text(1))
		if err != nil || !ok {
			return err
		}

		escape := "\\"
		if len(r.in) > 3 && !r.null(3) && len(r.text(3)) > 0 {
			escape = string(r.text(3))
		}

		s := searcher{all: all}
		if s.match, err = like.Compile(string(r.text(2)), escape); err != nil {
			return err
		}

		within := [][]byte{doc}
		for i := 4; i < len(r.in); i++ {
			p, err := paths[i].get(r.text(i))
			if err != nil {
				return err
			}
			if i == 4 {
				within = nil
			}
			within = p.Append(within, doc)
		}

		s.walk(doc, []byte("$"), jsondoc.Outermost(doc, within))
		s.emit(r)
		return nil
	}, nil
}

// walk visits a part of the document whose path is known.
func (s *searcher) walk(part, path []byte, within [][]byte) {
	if part[0] == '"' {
		if s.match.Match(jsondoc.Unquote(part)) && nestedIn(part, within) {
			s.found = append(s.found, bytes.Clone(path))
		}
		return
	}

	i := 0
	for k, v := range jsondoc.Members(part) {
		if !s.all && len(s.found) > 0 {
			return
		}
		if k == nil {
			s.walk(v, append(strconv.AppendInt(append(path, '['), int64(i), 10), ']'), within)
		} else {
			s.walk(v, append(append(path, '.'), jsonPathName(k)...), within)
		}
		i++
	}
}

// nestedIn reports whether part is a subslice of one of the parents.
func nestedIn(part []byte, parents [][]byte) bool {
	for _, o := range parents {
		if d := cap(o) - cap(part); d >= 0 && d < len(o) {
			return true
		}
	}
	return false
}

// jsonPathName leaves out the quotes of a key that needs none.
func jsonPathName(key []byte) []byte {
	name := key[1 : len(key)-1]
	for i, c := range name {
		if !(c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || i > 0 && c >= '0' && c <= '9') {
			return key
		}
	}
	if len(name) == 0 {
		return key
	}
	return name
}

func (s *searcher) emit(r *row) {
	quoted := make([][]byte, len(s.found))
	for i, p := range s.found {
		quoted[i] = kernel.AppendJSONString(nil, p)
	}

	switch {
	case len(quoted) == 0:
	case len(quoted) == 1:
		r.setBytes(quoted[0])
	default:
		r.add('[')
		r.setBytes(bytes.Join(quoted, []byte(", ")))
		r.add(']')
	}
}
