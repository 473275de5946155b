package extsort

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// concat concatenates vectors, so that a row is addressed by a single index. The result is dictionary-encoded if the
// parts' dictionaries can be merged.
func concat(t schema.Type, parts []*batch.Vector) *batch.Vector {
	dict, maps := commonDictionary(t, parts)
	ranges := make([]batch.Range, len(parts))
	for i, v := range parts {
		if dict == nil {
			v = v.Flatten()
		} else if v.AllNull() {
			v = &batch.Vector{Enc: batch.Dict, Len: v.Len, Codes: make([]int32, v.Len), Valid: make([]byte, v.Len)}
		}
		ranges[i] = batch.Range{Vector: v, Hi: v.Len}
	}

	out := batch.Concat(t, ranges)
	out.Dict = dict
	codes := out.Codes
	for i, to := range maps {
		if to != nil {
			recode(codes[:parts[i].Len], to)
		}
		codes = codes[parts[i].Len:]
	}
	return out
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
