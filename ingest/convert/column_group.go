package convert

import (
	"bytes"
	"encoding/binary"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// columnGroup is a run of adjacent fields with few distinct combinations, looked up as one key. For the bytes
// "718-7,Hemoglobin,g/dL", one lookup gives combination 5, and codes[0][5], codes[1][5] and codes[2][5] are the codes
// of the three columns. This is sound because the scanner always splits equal bytes the same way.
type columnGroup struct {
	first, last uint32    // fields
	columns     []int     // of the fields, in their order
	codes       [][]int32 // per column: code by combination, nullCode for NULL
	numbers     []int32   // combination of each row in the chunk
	counts      []uint32  // rows of the chunk per combination
	cache       coder     // raw bytes to combination
	rows        int       // since the last reset
}

const (
	maxCombinations       = 4096 // cached at the start of a chunk
	minRowsPerCombination = 4    // required to form a group
	minSampleRows         = 512  // smallest chunk from which groups are chosen
	maxProbes             = 8    // bounds probing when a hostile file makes all hashes collide
	badCombination        = 0    // stands for every combination with a bad cell; those rows are dropped
	noCombination         = -1
)

// findGroups greedily groups adjacent dictionary-encoded fields of a converted chunk, from left to right.
func (c *Converter) findGroups(b *batch.Batch) {
	column := make([]int, c.plan.Width) // of each field, -1 for none and for several
	for f := range column {
		column[f] = -1
	}

	for j, f := range c.plan.Fields {
		switch {
		case f < 0:
		case column[f] != -1:
			return // a field that fills two columns is too rare to optimize
		case b.Cols[j].Enc == batch.Dict:
			column[f] = j
		}
	}

	for f := 0; f < len(column); {
		n := c.groupWidth(b, column[f:])
		if n > 1 {
			c.groups = append(c.groups, newColumnGroup(f, column[f:f+n]))
		}
		f += max(1, n)
	}
}

func newColumnGroup(first int, columns []int) *columnGroup {
	p := &columnGroup{
		first:   uint32(first),
		last:    uint32(first + len(columns) - 1),
		columns: columns,
		codes:   make([][]int32, len(columns)),
	}
	p.reset()
	return p
}

// groupWidth returns how many leading columns have few combinations of values.
func (c *Converter) groupWidth(b *batch.Batch, columns []int) int {
	numbers := make([]int32, b.Len) // of the combination so far
	for n, j := range columns {
		if j < 0 {
			return n
		}

		seen, v := map[uint64]int32{}, b.Cols[j]
		for i, code := range v.Codes[:b.Len] {
			if v.Valid != nil && v.Valid[i] == 0 {
				code = nullCode
			}
			key := uint64(numbers[i])<<32 | uint64(uint32(code))
			number, ok := seen[key]
			if !ok {
				if number = int32(len(seen)); int(number) >= b.Len/minRowsPerCombination {
					return n
				}
				seen[key] = number
			}
			numbers[i] = number
		}
	}
	return len(columns)
}

func (p *columnGroup) reset() {
	p.cache = coder{slots: make([]slot, minSlots), off: []uint32{0}}
	for k := range p.codes {
		p.codes[k] = append(p.codes[k][:0], 0) // badCombination
	}
	p.rows = 0
}

// regroup searches for column groups while there are none, with exponential backoff.
func (c *Converter) regroup(ch *csvscan.Chunk, b *batch.Batch) {
	if !ch.Contiguous || len(c.groups) > 0 || b.Len < minSampleRows {
		return
	}
	if c.chunks++; c.chunks > c.backoff {
		c.chunks, c.backoff = 0, 2*c.backoff+1
		c.findGroups(b)
	}
}

// convertGroups converts the grouped columns. If one group stops paying off, all are dropped until the next search.
func (c *Converter) convertGroups(ch *csvscan.Chunk, rows []rowRef, r, old *Result) (bad bool) {
	if !ch.Contiguous {
		c.groups = nil
		return false
	}

	for _, p := range c.groups {
		if !c.prepareGroup(p) || !c.numberRows(p, ch, rows, &bad) {
			c.groups = nil
			clear(r.raw)
			return false
		}
		for k, j := range p.columns {
			c.old = old.raw[j]
			r.raw[j] = c.expandColumn(p, k, len(rows))
		}
	}
	return bad
}

// prepareGroup resets a full cache. It returns false if the group has too many combinations or a closed dictionary.
func (c *Converter) prepareGroup(p *columnGroup) bool {
	for _, j := range p.columns {
		if !c.coders[j].dict.isOpen() {
			return false
		}
	}

	if len(p.codes[0]) <= maxCombinations {
		return true
	}
	if p.rows < minRowsPerCombination*len(p.codes[0]) {
		return false
	}
	p.reset()
	return true
}

// numberRows looks up the combination of every row. It returns false if a dictionary is full.
func (c *Converter) numberRows(p *columnGroup, ch *csvscan.Chunk, rows []rowRef, bad *bool) bool {
	if cap(p.numbers) < len(rows) {
		p.numbers = make([]int32, len(rows))
	}

	p.numbers, p.rows = p.numbers[:len(rows)], p.rows+len(rows)
	data, fields, known := ch.Data, ch.Fields, &p.cache
	for i := range rows {
		from, to := fields[rows[i].first+p.first], fields[rows[i].first+p.last]
		start, end := from.Start, to.End()
		size := end - start // at least the delimiters
		if from.Quoted() {
			size |= quotedCell
		}

		head, tail := groupKey(data, start, end)
		s := known.seek(data[start:end], head, tail, size)
		if s != nil && s.size != 0 {
			p.numbers[i] = s.code
			continue
		}

		n := c.addCombination(p, ch, rows[i].first, i)
		if n == noCombination {
			return false
		}
		if n == badCombination {
			*bad = true
		} else if s != nil {
			known.remember(s, data[start:end], head, tail, size, n)
		}
		p.numbers[i] = n
	}
	p.count()
	return true
}

// groupKey is cellKey for longer byte strings: it covers 16 bytes at each end.
func groupKey(data []byte, start, end uint32) (head, tail uint64) {
	if end-start <= maxCachedCell {
		return cellKey(data, start, end)
	}
	head = binary.LittleEndian.Uint64(data[start:]) ^ binary.LittleEndian.Uint64(data[end-16:])*0x9E3779B97F4A7C15
	tail = binary.LittleEndian.Uint64(data[end-8:]) ^ binary.LittleEndian.Uint64(data[start+8:])*0xC2B2AE3D27D4EB4F
	return head, tail
}

// seek is find with bounded probing. It returns nil if it finds neither the key nor an empty slot.
func (c *coder) seek(cell []byte, head, tail uint64, size uint32) *slot {
	mask := uint64(len(c.slots) - 1)
	for h, tries := mixKey(head, tail, size), 0; tries < maxProbes; h, tries = h+1, tries+1 {
		s := &c.slots[h&mask]
		if s.size == 0 || s.head == head && s.tail == tail && s.size == size &&
			(len(cell) <= maxCachedCell || bytes.Equal(cell, c.longCell(s))) {
			return s
		}
	}
	return nil
}

// addCombination converts the cells of a new combination and returns its number.
func (c *Converter) addCombination(p *columnGroup, ch *csvscan.Chunk, first uint32, row int) int32 {
	number := int32(len(p.codes[0]))
	for k, j := range p.columns {
		code, why := c.codeOf(ch.Data, ch.Fields[first+p.first+uint32(k)], j)
		if why == OK && code != noCode {
			p.codes[k] = append(p.codes[k], code)
			continue
		}

		for l := range p.codes[:k] {
			p.codes[l] = p.codes[l][:number]
		}

		if why == OK {
			return noCombination
		}

		for _, j := range p.columns[k:] {
			if _, why := c.codeOf(ch.Data, ch.Fields[first+uint32(c.plan.Fields[j])], j); why != OK {
				c.fault(row, j, why)
			}
		}
		return badCombination
	}
	return number
}

func (p *columnGroup) count() {
	p.counts = append(p.counts[:0], make([]uint32, len(p.codes[0]))...)
	for _, n := range p.numbers {
		p.counts[n]++
	}
}

// expandColumn builds the vector of column k of a group.
func (c *Converter) expandColumn(p *columnGroup, k, rows int) *batch.Vector {
	j, codes := p.columns[k], p.codes[k]
	v := &batch.Vector{
		Type:  c.plan.Types[j],
		Enc:   batch.Dict,
		Len:   rows,
		Codes: reuse(c, rows, func(o *batch.Vector) []int32 { return o.Codes }),
	}
	out, nulls := v.Codes, p.nulls(k)
	for i, n := range p.numbers {
		out[i] = codes[n]
	}

	if nulls > 0 {
		v.Valid = reuse(c, rows, func(o *batch.Vector) []byte { return o.Valid })
		for i, code := range out {
			null := code >> 31 // all ones for nullCode, the only negative one
			v.Valid[i], out[i] = byte(1+null), code&^null
		}
	}
	return c.coders[j].finish(v, rows-nulls)
}

func (p *columnGroup) nulls(k int) (n int) {
	for number, code := range p.codes[k] {
		if code == nullCode {
			n += int(p.counts[number])
		}
	}
	return n
}

// hash is Converter.hash for column k, valid if no row was dropped.
func (p *columnGroup) hash(k int, entries []schema.ColumnHash) (sum schema.ColumnHash, nulls int64) {
	for number, n := range p.counts {
		switch code := p.codes[k][number]; {
		case n == 0:
		case code == nullCode:
			nulls += int64(n)
		default:
			sum.AddTimes(entries[code], uint64(n))
		}
	}
	sum.AddTimes(schema.HashNull(), uint64(nulls))
	return sum, nulls
}
