package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// minNumberedEntries is the smallest dictionary whose pages are returned as numbers. Below it, codes are faster.
const minNumberedEntries = 1 << 12

// notNumbered is the cached result for a page or dictionary that has no numeric form.
var notNumbered = &batch.Vector{}

// Numbered is like Page, for consumers that also accept batch.Numbered and batch.UUIDs. A page of identifiers such as
// P000012345 then takes 4 bytes per row instead of 14. Each page is examined once and cached in the form requested.
func (r *ChunkReader) Numbered(i int) (*batch.Vector, error) {
	if r.typ.Kind != schema.Varchar || r.FlatCodes {
		return r.Page(i)
	}
	if v := r.constantPage(i); v != nil {
		return v, nil
	}
	if r.cached == nil {
		v, err := r.Page(i)
		if err != nil {
			return nil, err
		}
		return r.asNumbers(v), nil
	}

	cached := r.cached.numbers[i].Load()
	if cached == nil {
		return r.cacheNumbered(i)
	}
	if cached == notNumbered {
		if v := r.cached.pages[i].Load(); v != nil && v.Enc == batch.UUIDs {
			return v, r.countCachedRead(i, v)
		}
		return r.Page(i)
	}
	return cached, r.countCachedRead(i, cached)
}

// cacheNumbered caches and returns the numeric form of a page, or the page itself if it has none.
func (r *ChunkReader) cacheNumbered(i int) (*batch.Vector, error) {
	v := r.cached.pages[i].Load()
	if v != nil {
		if err := r.countCachedRead(i, v); err != nil {
			return nil, err
		}
		if v.Enc == batch.UUIDs {
			return v, nil
		}
		v = r.expandCached(v)
	} else if err := r.loadPage(i); err != nil {
		return nil, err
	} else {
		v = &r.vec
	}

	n := r.asNumbers(v)
	if n == v {
		r.cached.numbers[i].CompareAndSwap(nil, notNumbered)
		if v == &r.vec {
			if v = r.cached.storePage(i, v); v.Enc != batch.UUIDs {
				v = r.expandCached(v)
			}
		}
		return v, nil
	}

	n.Valid = cloneExact(n.Valid)
	storeOnce(r.cached, &r.cached.numbers[i], n, n.MemBytes())
	return n, nil
}

// asNumbers returns the numeric form of v, which shares its validity, or v itself if there is none.
func (r *ChunkReader) asNumbers(v *batch.Vector) *batch.Vector {
	var n *batch.Vector
	switch {
	case v.Enc == batch.Flat:
		n = batch.Numbers(v)
	case v.Enc == batch.Dict && v.Dict.Values.Len >= minNumberedEntries:
		n = r.entryNumbers(v.Dict).LookupNumbers(v)
	}
	if n == nil {
		return v
	}
	return n
}

// entryNumbers returns the numeric form of a dictionary's entries, or nil. The result is cached with the dictionary.
func (r *ChunkReader) entryNumbers(d *batch.Dictionary) *batch.Vector {
	var at *cachedDictionary
	if r.cached != nil {
		if at = r.cached.dict.Load(); at != nil && at.Dictionary != d {
			at = nil
		}
	}

	var n *batch.Vector
	if at != nil {
		n = at.numbers.Load()
	} else if r.numberedOf == d {
		n = r.numbered
	}
	if n == nil {
		if n = batch.Numbers(d.Values); n == nil {
			n = notNumbered
		}
		if at != nil {
			storeOnce(r.cached, &at.numbers, n, n.MemBytes())
		} else {
			r.numberedOf, r.numbered = d, n
		}
	}

	if n == notNumbered {
		return nil
	}
	return n
}
