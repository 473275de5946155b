package extsort

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// unionDictionaries merges text dictionaries into a sorted one and returns a code translation for each. It returns nil
// if there are none or the union is too large.
func unionDictionaries(t schema.Type, dicts []*batch.Dictionary) (*batch.Dictionary, [][]int32) {
	if t.Class() != schema.ClassBytes {
		return nil, nil
	}

	codes := map[string]int32{}
	done := map[*batch.Dictionary][]int32{}
	for _, d := range dicts {
		if d == nil || done[d] != nil {
			continue
		}

		done[d] = make([]int32, d.Values.Len)
		for k := range d.Values.Len {
			v := d.Values.Data[d.Values.Off[k]:d.Values.Off[k+1]]
			if _, ok := codes[string(v)]; !ok {
				codes[string(v)] = 0
			}
		}

		if len(codes) > maxDictionary {
			return nil, nil
		}
	}

	if len(codes) == 0 {
		return nil, nil
	}

	out := dictionaryOf(t, codes)
	translations := make([][]int32, len(dicts))
	for d, m := range done {
		for k := range m {
			m[k] = codes[string(d.Values.Data[d.Values.Off[k]:d.Values.Off[k+1]])]
		}
	}

	for i, d := range dicts {
		translations[i] = done[d]
	}
	return out, translations
}

// dictionaryOf builds a sorted dictionary from the keys of codes, and stores each key's code there.
func dictionaryOf(t schema.Type, codes map[string]int32) *batch.Dictionary {
	words := slices.Sorted(maps.Keys(codes))
	b := batch.NewBuilder(t, len(words))
	for i, w := range words {
		codes[w] = int32(i)
		b.Text(w)
	}
	return &batch.Dictionary{Values: b.Finish()}
}
