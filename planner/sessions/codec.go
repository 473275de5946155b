package sessions

import (
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

func (s *State) encode() []byte {
	w := wire.NewWriter(nil)
	s.wire(w)
	return w.Output()
}

// decode reads a state. The bytes come from the client, so every value is validated.
func decode(raw []byte) (*State, error) {
	s := &State{}
	w := wire.NewReader(raw)
	s.wire(w)
	return s, w.End()
}

func (s *State) wire(w *wire.Codec) {
	wireMap(w, &s.Settings, wireValue)
	wireMap(w, &s.Variables, wireValue)
	wireMap(w, &s.Prepared, wirePrepared)
}

// wireMap codes a count and then the entries, in strictly ascending name order so that each state has one encoding.
func wireMap[V any](w *wire.Codec, m *map[string]V, value func(*wire.Codec, *V)) {
	names := slices.Sorted(maps.Keys(*m))
	if w.Reading() {
		*m = map[string]V{}
	}

	var v V
	previous := ""
	for _, name := range wire.Slice(w, &names, 1, wire.NoLimit) {
		w.String(&name)
		v = (*m)[name]
		value(w, &v)
		if !w.Reading() {
			continue
		}

		if name <= previous || !utf8.ValidString(name) {
			w.Failf("name %q is invalid or out of order", name)
			return
		}
		(*m)[name] = v
		previous = name
	}
}

func wirePrepared(w *wire.Codec, p *Prepared) {
	w.Bool(&p.AnsiQuotes)
	w.String(&p.Text)
	if w.Reading() && (p.Text == "" || !utf8.ValidString(p.Text)) {
		w.Failf("invalid statement text")
	}
}

// wireValue codes a value in the format of package expr.
func wireValue(w *wire.Codec, p *schema.Value) {
	if !w.Reading() {
		w.Append(expr.AppendValue(nil, *p)...)
		return
	}

	v, rest, err := expr.DecodeValue(w.Rest())
	if err != nil || !isValid(v) {
		w.Failf("invalid value")
		return
	}
	w.Next(w.Remaining() - len(rest))
	*p = v
}
