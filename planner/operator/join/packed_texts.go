package join

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// allShortTexts reports whether a flat column holds texts that each fit into two words. Packed so, a key, as most codes
// and identifiers are, costs one cache miss to compare instead of two, and no call.
func allShortTexts(v *batch.Vector) bool {
	if v.Type.Class() != schema.ClassBytes || v.Len == 0 {
		return false
	}
	for i := range v.Len {
		if v.Off[i+1]-v.Off[i] > intern.MaxInline {
			return false
		}
	}
	return true
}

// packTexts fills a range of rows of t.packed.
func (t *hashTable) packTexts(lo, hi int) {
	for i, keys := range t.packed {
		if keys != nil {
			intern.KeysOf(keys[lo:hi], t.keys[i].Slice(lo, hi), nil)
		}
	}
}

// hashPacked packs the listed rows of key i, and adds them to their hashes. A long text equals no packed one.
func (k *keyEvaluator) hashPacked(i int, rows []int32) {
	keys := accum.Resize(k.packed[i], len(rows))
	if v := k.vecs[i]; v.Enc == batch.Dict {
		k.codes = accum.Resize(k.codes, len(rows))
		batch.Take(k.codes, v.Codes, rows)
		k.entries = accum.Grow(k.entries, len(k.vecs))
		k.entries[i].pack(keys, v.Dict, k.codes)
	} else {
		intern.KeysOf(keys, v.Flatten(), rows)
	}
	k.packed[i] = keys

	hashes := k.hashes
	for n, r := range rows {
		h := intern.HashPair(keys[n][0], keys[n][1])
		if i > 0 {
			h = kernel.Combine(hashes[r], h)
		}
		hashes[r] = h
	}
}

// packedEntries caches the packed entries of a dictionary.
type packedEntries struct {
	dict *batch.Dictionary
	rows int // seen with it
	keys []intern.Key
}

// maxPackedEntries bounds the cache of one key column to 512 KiB.
const maxPackedEntries = 1 << 15

// pack writes the keys of some entries. It packs them all once it has seen as many rows.
func (e *packedEntries) pack(dst []intern.Key, d *batch.Dictionary, codes []int32) {
	if e.dict != d {
		e.dict, e.rows, e.keys = d, 0, e.keys[:0]
	}
	if e.rows += len(codes); d.Values.Len > min(e.rows, maxPackedEntries) {
		intern.KeysOf(dst, d.Values, codes)
		return
	}
	if len(e.keys) == 0 {
		e.keys = accum.Resize(e.keys, d.Values.Len)
		intern.KeysOf(e.keys, d.Values, nil)
	}
	batch.Take(dst, e.keys, codes)
}

// equalPacked reports whether a[i[n]] equals b[j[n]] for all n.
func equalPacked(a []intern.Key, i []int32, b []intern.Key, j []int32) bool {
	diff := uint64(0)
	for n, at := range i {
		x, y := &a[at], &b[j[n]]
		diff |= (x[0] ^ y[0]) | (x[1] ^ y[1])
	}
	return diff == 0
}
