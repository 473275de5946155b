package segment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// A dictionary is evaluated after dictTrialValues values; with fewer, every column looks distinct. After a fallback the
// column stays plain for plainGroups row groups, because wasted interning is the most expensive part of writing.
const (
	dictTrialValues     = 64 << 10
	dictTrialValuesWide = 64 // row groups of wide tables have few rows
	plainGroups         = 7
	maxDictEntries      = 1 << 17
	maxDictBytes        = 16 << 20
)

// reviewDict falls back to plain values if the dictionary has failed its trial. Flat input is interned in long bursts,
// because the other columns evict the hash table from the CPU's cache in between.
func (c *columnBuffer) reviewDict() {
	if !c.dictEncoded {
		return
	}
	isDue := c.flat.Len >= dictTrialValues
	if c.ofSortedResults && !c.sorted {
		isDue = c.flat.Len >= 2*maxSliceEntries && !c.isLargeForSlices()
	}
	if isDue || c.wideTable {
		if c.shouldAbandonDict(c.minEntries(), c.nonNullRows()) && c.canExpand() {
			c.abandonDict()
			return
		}
		c.internPending()
	}
	if c.shouldAbandonDict(c.dict.Len(), len(c.codes)) && c.canExpand() {
		c.abandonDict()
	}
}

// shrink interns the pending values if that may save memory.
func (c *columnBuffer) shrink() {
	if c.dictEncoded && c.dictPaysOff(c.minEntries()) {
		c.internPending()
	}
}

// finishDict decides whether the finished chunk has a dictionary. Afterwards no value is pending, and none
// may be added before reset.
func (c *columnBuffer) finishDict() {
	if c.dictBurdensSlices() { // which spares it the pending values
		c.abandonDict()
		c.plainFor = 0 // the next row group may have other tests
	}
	c.shrink()
	d := c.dict.Len()
	if c.dictEncoded && (c.flat.Len > 0 || !c.dictPaysOff(d) || c.shouldAbandonDict(d, len(c.codes))) && c.canExpand() {
		c.abandonDict()
	}
	c.internPending()
	if c.hasManyAscendingTimes() || c.dictBurdensSlices() {
		c.abandonDict()
		c.plainFor = 0
	}

	// Readers want numbers in order, and would translate every code on every cold read. Few codes translate quickly.
	if c.dictEncoded && c.dict.Len() > len(kernel.SmallTable{}) {
		if entries, remap, _ := sortEntries(c.dict.Entries); remap != nil {
			c.dict.Entries = entries
			encoding.Translate(c.codes, remap, c.codes)
		}
	}
}

// largeDictEntries is the size from which a dictionary takes more bytes than a page of plain values.
const largeDictEntries = DefaultPageRows

// hasManyAscendingTimes reports whether the chunk has a large dictionary of times that arrived nearly in order. Parquet
// stores each entry in full, whereas the differences between such rows take a few bits.
func (c *columnBuffer) hasManyAscendingTimes() bool {
	if !c.dictEncoded || c.Type.Kind != schema.Timestamp || c.dict.Len() <= largeDictEntries {
		return false
	}
	descents := 0
	times := c.dict.Entries.I
	for i := 1; i < len(c.codes); i++ {
		if times[c.codes[i]] < times[c.codes[i-1]] {
			descents++
		}
	}
	return descents < len(c.codes)/1024 // each one makes the 128 differences of its block wide
}

// markSlices tells the columns whether queries will read thin slices of the buffered row group, because it holds all
// rows of some values of the leading sort column. That is known only of the results of patients, which are asked for
// by test. Other tables keep the dictionaries that make their full scans fast.
func (s *Writer) markSlices() {
	lead := slices.IndexFunc(s.columns, func(c *columnBuffer) bool { return c.sorted })
	if lead < 0 || !s.opt.Table.HasSubject() {
		return
	}
	key := s.columns[lead]
	key.shrink()
	sliced := key.dictEncoded && key.dict.Len() > 2 // the first and the last may go on in other row groups
	if key.stored != nil {
		sliced = key.stored.chunk.Entries > 2
	}
	for _, c := range s.columns {
		c.readInSlices = sliced && c != key
	}
}

// shortTextBytes is the mean length up to which texts are taken for identifiers.
const shortTextBytes = 40

// dictBurdensSlices reports whether a query for a rare value of the sort key would spend most of its bytes on this
// dictionary. Long texts keep theirs, since they would take far more space without it.
func (c *columnBuffer) dictBurdensSlices() bool {
	return c.readInSlices && c.isLargeForSlices() && c.canExpand()
}

// maxSliceEntries is the largest dictionary of short values that a row group keeps if it is read in slices. That is
// known only at its end, so further values stay pending until then.
const maxSliceEntries = SortedPageRows / 2

func (c *columnBuffer) isLargeForSlices() bool {
	entries := c.dict.Len()
	return c.dictEncoded && entries > maxSliceEntries && len(c.dict.Entries.Data) <= shortTextBytes*entries
}

// sortEntries returns a dictionary's entries in ascending order and the new code of each, which is nil if they are in
// order already. It returns false unless they are numbers of 64 bits.
func sortEntries(v *batch.Vector) (sorted *batch.Vector, remap []int32, ok bool) {
	var key func(k int) uint64
	switch v.Type.Class() {
	case schema.ClassInt64:
		key = func(k int) uint64 { return sortkey.Int64(v.I[k], v.Type.Kind == schema.Uint64) }
	case schema.ClassFloat64:
		key = func(k int) uint64 { return sortkey.Float64(v.F[k]) }
	default:
		return nil, nil, false
	}

	inOrder := 1
	for inOrder < v.Len && key(inOrder-1) <= key(inOrder) {
		inOrder++
	}
	if inOrder >= v.Len {
		return v, nil, true
	}

	keys, remap := make([]uint64, v.Len), make([]int32, v.Len)
	for k := range keys {
		keys[k] = key(k)
	}
	order := sortkey.Order(keys)
	for code, k := range order {
		remap[k] = int32(code)
	}
	return v.Gather(order), remap, true
}

func (c *columnBuffer) internPending() {
	if c.dictEncoded && c.flat.Len > 0 {
		c.dict.InternAll(c.extendCodes(c.flat.Len), c.flat)
		encoding.Truncate(c.flat)
	}
}

// minEntries returns a low estimate of the dictionary's size after internPending, at a fraction of its cost.
func (c *columnBuffer) minEntries() int {
	if c.flat.Len < max(stepRows, len(c.codes)+1) || c.hadDict {
		return c.dict.Len()
	}
	return max(c.dict.Len(), c.dict.EstimateDistinct(c.flat)*31/32)
}

// shouldAbandonDict reports whether a dictionary of d entries for n values is too large, or more than half of the
// numbers or three quarters of the strings are distinct. Strings get more slack because their codes save more.
func (c *columnBuffer) shouldAbandonDict(d, n int) bool {
	if d > maxDictEntries || len(c.dict.Entries.Data) > maxDictBytes {
		return true
	}
	if n < dictTrialValues && (!c.wideTable || n < dictTrialValuesWide) {
		return false
	}
	if c.dict.Class == schema.ClassBytes {
		return 4*d > 3*n
	}
	return 2*d > n
}

// dictPaysOff reports whether the chunk should be stored with a dictionary of d entries. Codes also speed up filtering
// and grouping, so two rows per entry are enough for strings, and four for numbers.
func (c *columnBuffer) dictPaysOff(d int) bool {
	n := c.nonNullRows()
	if c.dict.Class == schema.ClassBytes {
		return 2*d <= n
	}
	return 4*d <= n
}

// maxExpandedBytes limits the memory of a fallback to plain values, which copies a string for every row that has it.
const maxExpandedBytes = 2 * DefaultRowGroupBytes

// canExpand reports whether the plain values would fit in maxExpandedBytes.
func (c *columnBuffer) canExpand() bool {
	if c.dict.Class != schema.ClassBytes {
		return true
	}
	off, bytes := c.dict.Entries.Off, int64(0)
	for _, code := range c.codes {
		bytes += int64(off[code+1] - off[code])
	}
	return bytes <= maxExpandedBytes
}

// abandonDict replaces the buffered codes with their values.
func (c *columnBuffer) abandonDict() {
	c.dictEncoded = false
	if c.nonNullRows() >= dictTrialValues {
		c.plainFor = plainGroups
	}
	if pending := c.flat; len(c.codes) > 0 {
		c.flat = &batch.Vector{Type: c.Type}
		encoding.Truncate(c.flat)
		appendEntries(c.flat, c.dict.Entries, c.codes)
		appendValues(c.flat, pending)
	}
	c.codes = c.codes[:0]
	c.dict.Reset(c.Type)
}
