package convert

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"

	"github.com/assaydb/assay/ingest/csvscan"
)

// Inference collects Evidence about the fields of a file. It is not safe for concurrent use.
type Inference struct {
	// Sieve lets it pass over words. The caller must then heed Decision.Partial.
	Sieve bool
	// BaseLine is added to the line numbers of the records.
	BaseLine int64

	rules    Rules
	rows     int64
	evidence []Evidence
	caches   [][]cachedCell // per field, direct-mapped
	check    checker
	buf      []byte
	plain    plainNumbers
	rest     []int32

	misreadFlags bool // see SetFlagFields
}

// cachedCell memoizes the classification of a short cell. Most columns have few distinct cells.
type cachedCell struct {
	head, tail uint64
	size       uint32 // see csvscan.Field.Key
	info       cellInfo
}

// cacheSize returns the cached cells per field: a power of two, or 0.
func cacheSize(width int) int {
	switch {
	case width > 256:
		return 0
	case width > 64:
		return 16
	}
	return 512
}

// NewInference returns an inference over records of width fields.
func NewInference(rules Rules, width int) *Inference {
	return &Inference{rules: rules, evidence: make([]Evidence, width), caches: make([][]cachedCell, width)}
}

// Grow adds fields that earlier records did not have.
func (n *Inference) Grow(width int) {
	for len(n.evidence) < width {
		n.evidence = append(n.evidence, Evidence{nulls: n.rows})
		n.caches = append(n.caches, nil)
	}
}

// Evidence returns the evidence per field. It is valid until the next call of Observe.
func (n *Inference) Evidence() []Evidence { return n.evidence }

// Observe examines every cell of a chunk and returns the malformed records.
func (n *Inference) Observe(ch *csvscan.Chunk) (rejects []Reject) {
	rows := n.check.rows(ch, len(n.evidence), &n.rules, &rejects)
	n.rows += int64(len(rows))
	for field := range n.evidence {
		n.observe(ch, rows, field)
	}
	return rejects
}

func (n *Inference) observe(ch *csvscan.Chunk, rows []rowRef, field int) {
	e, k := &n.evidence[field], newClassifier(&n.rules, field)
	if n.caches[field] == nil && len(rows) > 16 {
		n.caches[field] = make([]cachedCell, cacheSize(len(n.evidence)))
	}

	data, cells := n.check.column(ch, rows, field)
	if s := n.sieveOf(field); s != noSieve && k.passesAll(s, data, cells) {
		e.Sieved = true
		e.nulls += n.countNulls(data, cells)
		return
	}

	// Numbers like earlier ones only need counting.
	if e.has(classNumber) && !e.has(traitComma) && !k.declared.hasPatterns() {
		usual := n.summarize(field)
		n.plain.scan(data, cells, usual.point)
		covered := usual.coversFractions(&n.plain)
		n.rest = selectOthers(n.rest, n.plain.shapes, func(s shape) bool {
			return covered && usual.coversShape(s) && !n.rules.mayBeNull(s, usual.point)
		})
		e.Classes[classNumber].Count += int64(len(rows) - len(n.rest))
	} else {
		n.rest = allRows(n.rest, len(rows))
	}

	// The results of a sample follow each other, and repeat its numbers and times.
	var previous csvscan.Field
	var info cellInfo
	for _, i := range n.rest {
		switch cell := data[cells[i].Start:cells[i].End()]; {
		case len(cell) == 0 || n.rules.isNull(cell):
			e.nulls++
		default:
			if f := cells[i]; f.Key() != previous.Key() || !bytes.Equal(cell, data[previous.Start:previous.End()]) {
				previous, info = f, n.lookup(&k, n.caches[field], data, f)
			}
			e.Bare = e.Bare || info.classes.has(classNumber) && !n.inQuotes(data, cells[i])
			e.add(info, cell, n.BaseLine+ch.Records[rows[i].record].Line)
		}
	}
}

// inQuotes also recognizes a string of JSON, whose field lies between its quotes without being marked.
func (n *Inference) inQuotes(data []byte, f csvscan.Field) bool {
	return f.Quoted() || n.rules.Typed && f.Start > 0 && data[f.Start-1] == '"'
}

func (n *Inference) countNulls(data []byte, cells []csvscan.Field) (nulls int64) {
	for _, f := range cells {
		nulls += int64((f.End() - f.Start - 1) >> 31)
	}
	if len(n.rules.Null) == 0 {
		return nulls
	}
	for _, f := range cells {
		if cell := data[f.Start:f.End()]; len(cell) > 0 && n.rules.isNull(cell) {
			nulls++
		}
	}
	return nulls
}

// lookup classifies a non-empty cell through the cache.
func (n *Inference) lookup(k *classifier, cache []cachedCell, data []byte, f csvscan.Field) cellInfo {
	cell := data[f.Start:f.End()]
	if f.Escaped() {
		n.buf = csvscan.Unescape(n.buf[:0], cell, n.rules.Escape)
		return k.classify(n.buf, true)
	}
	if len(cell) > maxCachedCell || len(cache) == 0 {
		return k.classify(cell, f.Quoted())
	}

	head, tail := cellKey(data, f.Start, f.End())
	size := f.Key()
	c := &cache[mixKey(head, tail, size)&uint64(len(cache)-1)]
	if c.head != head || c.tail != tail || c.size != size {
		c.head, c.tail, c.size = head, tail, size
		c.info = k.classify(cell, f.Quoted())
	}
	return c.info
}

// add counts one cell. Cells must arrive in file order.
func (e *Evidence) add(info cellInfo, cell []byte, line int64) {
	if info.classes.has(traitFlagged) && info.classes.has(classNumber) {
		if number := cutFlag(trim(cell)); number != nil {
			cell = number
		}
	}

	for set := uint64(info.classes); set != 0; set &= set - 1 {
		c := class(bits.TrailingZeros64(set))
		if e.Classes[c].Count++; e.Classes[c].Count == 1 {
			e.addFirst(c, cell, line)
		}
	}

	if info.classes.has(classWord) && cell[0]-'0' <= 9 && listCell.Match(cell) {
		e.Lists.add(Occurrence{1, line})
	}
	if info.rounded && e.Rounded.Cell == "" {
		e.Rounded = Sample{string(trim(cell)), line}
	}
	if info.classes.has(traitCensored) && e.Limits != several {
		e.Limits.add(varietyOf(cell))
	}

	switch set := info.classes; {
	case set.has(traitExponent), set.has(traitBareExponent):
		e.PowerWhole = max(e.PowerWhole, int(info.digits.whole))
		e.Places |= placeBit(int(info.digits.scale))
	case set.has(classNumber):
		if scale := int(info.digits.scale); scale > maxWidenedScale && !e.Precise {
			e.Precise = exceedsDouble(cell, e.Places&placeBit(scale) == 0)
		}
		e.Places |= placeBit(int(info.digits.scale))
		if set.has(traitPointOrGroup) || set.has(traitCommaOrGroup) {
			e.TwoWayWhole = max(e.TwoWayWhole, int(info.digits.whole))
		} else if !e.Hundreds && info.digits.whole >= 3 {
			e.Hundreds = len(bytes.Trim(cell, "-9 ")) > 0 // 999 stands for a missing value
		}
		e.padded = e.padded || info.digits.scale > 1 && cell[len(cell)-1] == '0'
		e.Whole = max(e.Whole, int(info.digits.whole))
		if scale := &e.Scale[set>>traitComma&1]; int(info.digits.scale) > *scale {
			*scale = int(info.digits.scale)
			e.setExample(cell, line)
		}
	case set.has(classLocalDate):
		e.addDate(info.date, line)
		e.sampleDate(info.date, cell, line)
	case set.has(traitMisspelt):
		e.sampleShortDate(cell)
	case set == 0:
		e.nulls++
	case set.has(classIdentifier) && e.Identifiers != several:
		e.Identifiers.add(varietyOf(cell))
	case info.marker != 0:
		e.addMarker(int(info.marker - 1))
	}
}

func (e *Evidence) addFirst(c class, cell []byte, line int64) {
	e.Classes[c].Line = line
	switch c {
	case classWord:
		e.Hint = hintOf(trim(cell))
	case traitPointOrGroup, traitCommaOrGroup:
		e.TwoWay = cmp.Or(e.TwoWay, Sample{string(trim(cell)), line})
	case traitComma, traitPointGroupsOnly:
		e.Witness = cmp.Or(e.Witness, Sample{string(trim(cell)), line})
	}

	// Only the first text widens the type; another kind of text does not.
	var texts int64
	if c >= classNullWord && c <= classWord {
		for _, seen := range e.Classes[classNullWord : classWord+1] {
			texts += seen.Count
		}
	}
	if c != traitNegative && c != traitInteger && c < traitFraction && texts <= 1 {
		e.setExample(cell, line)
	}
}

func (e *Evidence) setExample(cell []byte, line int64) {
	e.example, e.exampleLine = string(cell[:min(len(cell), 64)]), line
}

// cellKey returns the first and last eight bytes of a cell. A shorter cell is zero-padded and has a zero tail.
func cellKey(data []byte, start, end uint32) (head, tail uint64) {
	if int(start)+8 <= len(data) && end >= 8 {
		return cellKeyWithin(data, start, end)
	}
	return cellKeyAtEdge(data, start, end)
}

// cellKeyWithin is cellKey for a cell at least eight bytes from both ends of data. It is branch-free because cell
// lengths are unpredictable.
func cellKeyWithin(data []byte, start, end uint32) (head, tail uint64) {
	n := end - start
	head = binary.LittleEndian.Uint64(data[start:]) & (1<<(8*n) - 1) // the mask is all ones for n >= 8
	tail = binary.LittleEndian.Uint64(data[end-8:]) & uint64((7-int64(n))>>63)
	return head, tail
}

func cellKeyAtEdge(data []byte, start, end uint32) (head, tail uint64) {
	if end-start >= 8 {
		return binary.LittleEndian.Uint64(data[start:]), binary.LittleEndian.Uint64(data[end-8:])
	}
	for i, c := range data[start:end] {
		head |= uint64(c) << (8 * i)
	}
	return head, 0
}

func mixKey(head, tail uint64, size uint32) uint64 {
	hi, lo := bits.Mul64(head^tail*0x9E3779B97F4A7C15^uint64(size)*0xC2B2AE3D27D4EB4F, 0x9FB21C651E98DF25)
	return hi ^ lo
}
