package extsort

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// scatter joins vectors into one, in which their i-th row has the index places[i]. With nil, they keep their order. The
// result is dictionary-encoded if the parts' dictionaries can be merged.
//
// Writing each row to its place is faster than fetching the row for each place. A file in the order of time that is
// sorted by test fills each test's places one after the other, so few lines of the cache are in use at a time.
func scatter(t schema.Type, parts []*batch.Vector, places []uint32) *batch.Vector {
	dict := unify(t, parts)
	if places == nil {
		ranges := make([]batch.Range, len(parts))
		for i, v := range parts {
			ranges[i] = batch.Range{Vector: v, Hi: v.Len}
		}
		out := batch.Concat(t, ranges)
		out.Dict = dict
		return out
	}

	out := &batch.Vector{Type: t, Len: len(places), Valid: scatterValidity(parts, places)}
	switch {
	case dict != nil:
		out.Enc, out.Dict = batch.Dict, dict
		out.Codes = scatterValues(parts, places, func(v *batch.Vector) []int32 { return v.Codes })
	case t.Class() == schema.ClassInt64:
		out.I = scatterValues(parts, places, func(v *batch.Vector) []int64 { return v.I })
	case t.Class() == schema.ClassFloat64:
		out.F = scatterValues(parts, places, func(v *batch.Vector) []float64 { return v.F })
	case t.Class() == schema.ClassInt128:
		out.W = scatterValues(parts, places, func(v *batch.Vector) []decimal.Int128 { return v.W })
	default:
		out.Off, out.Data = scatterTexts(parts, places)
	}
	return out
}

func scatterValues[T any](parts []*batch.Vector, places []uint32, of func(*batch.Vector) []T) []T {
	out := make([]T, len(places))
	for _, v := range parts {
		for i, x := range of(v)[:v.Len] {
			out[places[i]] = x
		}
		places = places[v.Len:]
	}
	return out
}

func scatterValidity(parts []*batch.Vector, places []uint32) (valid []byte) {
	all := len(places)
	for _, v := range parts {
		if valid == nil && v.Valid != nil {
			valid = bytes.Repeat([]byte{1}, all)
		}
		for i := 0; v.Valid != nil && i < v.Len; i++ {
			valid[places[i]] = v.Valid[i]
		}
		places = places[v.Len:]
	}
	return valid
}

func scatterTexts(parts []*batch.Vector, places []uint32) (offsets []uint32, data []byte) {
	offsets = make([]uint32, len(places)+1)
	rest := places
	for _, v := range parts {
		for i, place := range rest[:v.Len] {
			offsets[place+1] = v.Off[i+1] - v.Off[i]
		}
		rest = rest[v.Len:]
	}
	for i := range places {
		offsets[i+1] += offsets[i]
	}

	data = make([]byte, offsets[len(places)])
	for _, v := range parts {
		for i, place := range places[:v.Len] {
			to, text := data[offsets[place]:], v.Data[v.Off[i]:v.Off[i+1]]
			if n := len(text); 8 <= n && n <= 16 { // two words that may overlap cost less than a call
				*(*[8]byte)(to), *(*[8]byte)(to[n-8:]) = [8]byte(text), [8]byte(text[n-8:])
			} else {
				copy(to, text)
			}
		}
		places = places[v.Len:]
	}
	return offsets, data
}

// unify replaces vectors by flat ones, or else by ones whose codes are those of the dictionary that it returns. It
// changes none of them, since a spool may hold them too.
func unify(t schema.Type, parts []*batch.Vector) *batch.Dictionary {
	dict, maps := commonDictionary(t, parts)
	for i, v := range parts {
		switch {
		case dict == nil:
			parts[i] = v.Flatten()
		case v.AllNull():
			parts[i] = &batch.Vector{Enc: batch.Dict, Len: v.Len}
			parts[i].Codes, parts[i].Valid = make([]int32, v.Len), make([]byte, v.Len)
		case maps != nil:
			parts[i] = &batch.Vector{Enc: batch.Dict, Len: v.Len, Codes: make([]int32, v.Len), Valid: v.Valid}
			batch.Take(parts[i].Codes, maps[i], v.Codes[:v.Len])
		}
	}
	return dict
}

// commonDictionary returns a dictionary for all parts and, if needed, their code translations. It returns nil if a part
// is flat or there are too many entries.
func commonDictionary(t schema.Type, parts []*batch.Vector) (*batch.Dictionary, [][]int32) {
	dicts := make([]*batch.Dictionary, len(parts))
	for i, v := range parts {
		switch {
		case v.Enc == batch.Dict:
			dicts[i] = v.Dict
		case !v.AllNull():
			return nil, nil
		}
	}
	return mergeDictionaries(t, dicts)
}

// mergeDictionaries returns one dictionary that covers all non-nil dicts.
func mergeDictionaries(t schema.Type, dicts []*batch.Dictionary) (*batch.Dictionary, [][]int32) {
	if d := longest(dicts); d != nil {
		return d, nil
	}
	return unionDictionaries(t, dicts)
}

// longest returns the dictionary that extends all others, or nil if there is none.
func longest(dicts []*batch.Dictionary) (most *batch.Dictionary) {
	for _, d := range dicts {
		switch {
		case d == nil || most != nil && most.Extends(d):
		case most == nil || d.Extends(most):
			most = d
		default:
			return nil
		}
	}
	return most
}
