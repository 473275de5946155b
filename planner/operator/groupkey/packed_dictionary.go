package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// packedDictionary holds the entries of a dictionary in their packed form, so that a UUID or an identifier is parsed,
// and a long text hashed, once per entry and not once per row.
type packedDictionary struct {
	dict  *batch.Dictionary
	rows  int // seen with dict
	words []uint64
	long  bool
}

// prepare reports whether put can take n more rows of dict. Packing waits until there were as many rows as entries.
func (d *packedDictionary) prepare(dict *batch.Dictionary, span intern.Span, n int) bool {
	if d.dict != dict {
		*d = packedDictionary{dict: dict, words: d.words[:0]}
	}
	entries := dict.Values.Len
	if d.rows += n; len(d.words) == 0 && d.rows >= entries {
		wayPackedDictionary.Hit()
		d.words, span.At = accum.Resize(d.words, entries*span.Words), 0
		d.long = span.Put(d.words, span.Words, dict.Values, kernel.FirstRows(entries))
	}
	return len(d.words) > 0
}

// put is intern.Span.Put for entries of the given number of words.
func (d *packedDictionary) put(rows []uint64, stride, words int, entries []int32) (long bool) {
	for w := range words {
		to, from := rows[w:], d.words[w:]
		for i, e := range entries {
			to[i*stride] = from[int(e)*words]
		}
	}
	return d.long
}
