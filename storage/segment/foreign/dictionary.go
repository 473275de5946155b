package foreign

import (
	"fmt"

	"github.com/parquet-go/parquet-go/format"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

const plainDictionary = format.PlainDictionary //nolint:staticcheck // deprecated, but many writers still use it

// dictionary is a chunk's decoded dictionary. A batch.Dictionary must have distinct entries, which other writers do not
// guarantee, so duplicates, including values that are equal only in SQL such as 0 and -0, are merged.
type dictionary struct {
	stored int // entries in the file
	values *batch.Vector
	shared *batch.Dictionary
	remap  []int32 // stored code -> code in values; nil means identity
}

// readDictionary decodes a dictionary page.
func readDictionary(p *pageCursor, h *parquetmeta.PageHeader) (*dictionary, error) {
	// If the cached dictionary has as many entries as the page, no duplicates were merged and its remap applies.
	if cached, remap := p.src.CachedDictionary(int(h.Values)); cached != nil {
		return &dictionary{stored: int(h.Values), values: cached.Values, shared: cached, remap: remap}, nil
	}

	stored, err := p.stored(h)
	if err != nil {
		return nil, fmt.Errorf("dictionary: %w", err)
	}
	if h.Encoding != format.Plain && h.Encoding != plainDictionary {
		return nil, fmt.Errorf("unsupported dictionary encoding %d", h.Encoding)
	}

	digest := max(xxh3.Hash(stored), 1)
	body, err := p.decompress(stored, int64(h.UncompressedSize), true)
	if err != nil {
		return nil, fmt.Errorf("dictionary: %w", err)
	}

	var v valueCursor
	var flat encoding.Values
	flat.Reset()
	err = v.begin(p.chunk.Column, format.Plain, body, int(h.Values))
	if err == nil {
		err = v.append(&flat, int(h.Values))
	}
	if err != nil {
		return nil, fmt.Errorf("dictionary of %d entries: %w", h.Values, err)
	}

	if h.Values == 0 {
		return nil, nil
	}

	d := &dictionary{stored: int(h.Values), values: &batch.Vector{Type: p.chunk.Column.Type, Len: int(h.Values)}}
	flat.AssignTo(d.values)
	if p.chunk.distinctDigest.Load() != digest && !d.deduplicate() {
		p.chunk.distinctDigest.Store(digest)
	}
	d.shared = &batch.Dictionary{Values: d.values}
	return d, nil
}

// deduplicate gives equal entries the same code and reports whether there were any.
func (d *dictionary) deduplicate() bool {
	seen := encoding.NewDictBuilder(d.values.Type)
	codes := make([]int32, d.stored)
	same := true
	for i := range codes {
		codes[i] = seen.Intern(d.values, i)
		same = same && codes[i] == int32(i)
	}
	if same {
		return false
	}
	d.remap, d.values = codes, seen.Entries
	return true
}

// adopt switches to a dictionary with the same entries, reordered by remap.
func (d *dictionary) adopt(shared *batch.Dictionary, remap []int32) {
	if shared == d.shared {
		return
	}

	d.values, d.shared = shared.Values, shared
	switch {
	case remap == nil:
	case d.remap == nil:
		d.remap = remap
	default:
		codes := make([]int32, len(d.remap))
		for i, c := range d.remap {
			codes[i] = remap[c]
		}
		d.remap = codes
	}
}

func (d *dictionary) code(stored int32) int32 {
	if d.remap == nil {
		return stored
	}
	return d.remap[stored]
}

func (d *dictionary) translate(codes []int32) {
	if d.remap == nil {
		return
	}
	for i, c := range codes {
		codes[i] = d.remap[c]
	}
}
