package sink

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// Limits on the codes recorded in a receipt.
const (
	maxCodes      = 100 // a column with more distinct values is free text
	maxCodeBytes  = 64
	maxCodesInAll = 5000
)

// Profile collects the distinct values of low-cardinality text columns, for comparison with the next period. It costs
// one pass over each dictionary, and nothing once a column has too many values.
type Profile struct {
	codes    []map[string]bool // per column; nil if not text or too many
	recorded []int             // per column: length of the dictionary prefix already recorded
	used     []bool
}

func newProfile(t *schema.Table) *Profile {
	p := &Profile{codes: make([]map[string]bool, len(t.Columns)), recorded: make([]int, len(t.Columns))}
	for i, c := range t.Columns {
		if c.Type.Kind == schema.Varchar && i < maxCodesInAll/maxCodes*10 && !t.Identifies(c.ID) {
			p.codes[i] = map[string]bool{}
		}
	}
	return p
}

func (p *Profile) add(b *batch.Batch) {
	for i, seen := range p.codes {
		if seen != nil && !p.addVector(i, b.Cols[i]) {
			p.codes[i] = nil
		}
	}
}

// addVector records a vector's values and reports false if there are too many.
func (p *Profile) addVector(i int, v *batch.Vector) bool {
	seen := p.codes[i]
	if v.Enc != batch.Dict {
		for row := range v.Len {
			if !v.IsNull(row) && !addCode(seen, v.Bytes(row)) {
				return false
			}
		}
		return true
	}

	values := v.Dict.Values
	switch {
	case values.Len > 4*maxCodes:
		return false
	case values.Len <= p.recorded[i]:
		return true
	}

	p.used = append(p.used[:0], make([]bool, values.Len)...)
	for row, c := range v.Codes[:v.Len] {
		if v.Valid == nil || v.Valid[row] != 0 {
			p.used[c] = true // a rejected record may have left an unused entry
		}
	}

	whole := true
	for k, used := range p.used {
		if used && !addCode(seen, values.Bytes(k)) {
			return false
		}
		whole = whole && (used || seen[string(values.Bytes(k))])
	}

	if whole {
		p.recorded[i] = values.Len
	}
	return true
}

func addCode(seen map[string]bool, text []byte) bool {
	if seen[string(text)] {
		return true
	}
	if len(seen) == maxCodes || len(text) > maxCodeBytes {
		return false
	}
	seen[string(text)] = true
	return true
}

// Values lists the distinct values of each column, or nil where there are too many.
func (p *Profile) Values() [][]string {
	out := make([][]string, len(p.codes))
	for i, seen := range p.codes {
		if seen != nil {
			out[i] = slices.AppendSeq(make([]string, 0, len(seen)), maps.Keys(seen))
		}
	}
	return out
}

// CodeSets returns the hashed values of each column, within the budget of one receipt.
func (p *Profile) CodeSets() []CodeSet {
	sets := make([]CodeSet, len(p.codes))
	budget := maxCodesInAll
	for i, seen := range p.codes {
		if seen != nil && len(seen) <= budget {
			budget -= len(seen)
			sets[i] = packCodes(seen)
		}
	}
	return sets
}

// CodeSet holds a column's distinct values as sorted, big-endian XXH3-64 hashes, because a receipt must not contain
// data. It is empty for a column without values and nil for one with too many.
type CodeSet []byte

func packCodes(seen map[string]bool) CodeSet {
	hashes := make([]uint64, 0, len(seen))
	for text := range seen {
		hashes = append(hashes, xxh3.HashString(text))
	}
	slices.Sort(hashes)
	out := make(CodeSet, 0, 8*len(hashes))
	for _, h := range hashes {
		out = binary.BigEndian.AppendUint64(out, h)
	}
	return out
}

// Len returns the number of values.
func (s CodeSet) Len() int { return len(s) / 8 }

// Contains reports whether text is in the set.
func (s CodeSet) Contains(text string) bool {
	h := xxh3.HashString(text)
	for i := 0; i+8 <= len(s); i += 8 {
		if binary.BigEndian.Uint64(s[i:]) == h {
			return true
		}
	}
	return false
}
