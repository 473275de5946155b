package convert

import (
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// columnGroup is a run of adjacent fields with few distinct combinations, looked up as one key. For the bytes
// "718-7,Hemoglobin,g/dL", one lookup gives combination 5, and codes[0][5], codes[1][5] and codes[2][5] are the codes
// of the three columns. This is sound because the scanner always splits equal bytes the same way.
type columnGroup struct {
	first, last uint32     // fields
	columns     []int      // of the fields, in their order
	codes       [][]int32  // per column: code by combination, nullCode for NULL
	numbers     []int32    // combination of each row in the chunk
	cache       *cellTable // raw bytes to combination
	rows        int        // since the last reset
}

const (
	maxCombinations       = 2048 // cached at the start of a chunk
	minRowsPerCombination = 4    // required to form a group
	minRowsPerMiss        = 32   // required to keep a group whose cache is full
	minSampleRows         = 512  // smallest chunk from which groups are chosen
	badCombination        = 0    // stands for every combination with a bad cell; those rows are dropped
	noCombination         = -1
)

// findGroups greedily groups adjacent dictionary-encoded fields of a converted chunk, from left to right.
func (c *Converter) findGroups(b *batch.Batch) {
	column := slices.Repeat([]int{-1}, c.plan.Width) // of each field, -1 for none and for several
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
	seen := map[uint64]int32{}
	for n, j := range columns {
		if j < 0 {
			return n
		}

		clear(seen)
		v := b.Cols[j]
		for i, code := range v.Codes[:b.Len] {
			if v.Valid != nil && v.Valid[i] == 0 {
				code = nullCode
			}
			key := uint64(numbers[i])<<32 | uint64(uint32(code))
			number, ok := seen[key]
			if !ok {
				if number = int32(len(seen)); int(number) >= min(b.Len/minRowsPerCombination, maxCombinations/3) {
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
	p.cache = newCellTable()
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
			r.raw[j] = c.expandColumn(p, k)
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
	if p.rows < minRowsPerMiss*len(p.codes[0]) {
		return false
	}
	p.reset()
	return true
}

// numberRows looks up the combination of every row. It returns false if a dictionary is full.
func (c *Converter) numberRows(p *columnGroup, ch *csvscan.Chunk, rows []rowRef, bad *bool) bool {
	p.numbers = slices.Grow(p.numbers[:0], len(rows))[:len(rows)]
	p.rows += len(rows)
	cells := c.check.columns(ch, rows, p.first, p.last)
	for i := 0; ; i++ {
		known, hash := p.cache.probe(ch.Data, cells[i:], p.numbers[i:])
		if i += known; i == len(cells) {
			return true
		}

		switch p.numbers[i] = c.addCombination(p, ch, rows[i].first, i); p.numbers[i] {
		case noCombination:
			return false
		case badCombination:
			*bad = true
		default:
			p.cache.insert(ch.Data, cells[i], hash, p.numbers[i])
		}
	}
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

// expandColumn builds the vector of column k of a group.
func (c *Converter) expandColumn(p *columnGroup, k int) *batch.Vector {
	codes := reuse(c, len(p.numbers), func(o *batch.Vector) []int32 { return o.Codes })
	encoding.Translate(codes, p.codes[k], p.numbers)
	return c.codedVector(p.columns[k], codes)
}
