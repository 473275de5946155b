package groupkey

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// packedKeys packs the codes of several columns into one key of up to packedBits bits. Each field is as wide as its
// column's largest code. When a column outgrows its field, all keys are repacked; that is rare, since the number of
// codes must double in between.
//
// For example, 300 tests (9 bits) and 40 hospitals (6 bits) pack as test | hospital<<9. The 64th hospital forces a
// repack to 16 bits.
//
// Hashes are computed from values, not codes, so that all tables assign a key to the same partition.
type packedKeys struct {
	cols      []codeSpace
	fields    []keyField
	totalBits uint
	words     [2][]uint64
}

// keyField is the position of a column's code within a packed key.
type keyField struct {
	word, shift, bits uint
}

func (f keyField) extract(k intern.Key) uint64 { return k[f.word] >> f.shift & (1<<f.bits - 1) }

// packedBits leaves the last byte of a key free, where intern.Key marks out-of-line texts.
const packedBits = 120

// assignCodes assigns codes to the values of a batch and returns the layout they need. repack reports whether existing
// keys must be rewritten; ok is false if the codes no longer fit a key.
func (p *packedKeys) assignCodes(cols []*batch.Vector, b *batch.Batch, n int) (fields []keyField, repack, ok bool) {
	for i, v := range cols {
		p.cols[i].assignCodes(v, b, n)
	}
	return p.updateLayout()
}

// layout assigns the fields, widest first. No field straddles two words.
func (p *packedKeys) layout() ([]keyField, bool) {
	fields := make([]keyField, len(p.cols))
	used, capacity := [2]uint{}, [2]uint{64, packedBits - 64}
	for width := uint(64); width > 0; width-- {
		for i := range p.cols {
			w := max(p.cols[i].width(), 1)
			if w != width {
				continue
			}

			word := uint(0)
			if used[0]+w > capacity[0] {
				word = 1
			}
			if used[word]+w > capacity[word] {
				return nil, false
			}
			fields[i] = keyField{word: word, shift: used[word], bits: w}
			used[word] += w
		}
	}
	return fields, true
}

// setLayout installs new fields after all keys have been repacked.
func (p *packedKeys) setLayout(fields []keyField) {
	p.fields, p.totalBits = fields, 0
	for i, f := range fields {
		p.cols[i].clearChanges()
		p.totalBits += f.bits
	}
}

// repacked converts a key from the current layout to a new one.
func (p *packedKeys) repacked(k intern.Key, fields []keyField) (out intern.Key) {
	for i, f := range fields {
		out[f.word] |= p.cols[i].recode(p.fields[i].extract(k)) << f.shift
	}
	return out
}

// pack packs the selected rows into p.words. Their codes must have been assigned.
func (p *packedKeys) pack(cols []*batch.Vector, b *batch.Batch, n int) {
	for w := range p.words {
		if cap(p.words[w]) < n {
			p.words[w] = make([]uint64, max(n, batch.MaxRows))
		}
		p.words[w] = p.words[w][:n]
		clear(p.words[w])
	}
	for i, v := range cols {
		writeCodes(&p.cols[i], p.words[p.fields[i].word], p.fields[i].shift, v, b)
	}
}

// writeCodes ORs the codes of a column into w, starting at bit position at.
func writeCodes[W uint32 | uint64](s *codeSpace, w []W, at uint, v *batch.Vector, b *batch.Batch) {
	switch {
	case v.AllNull():
	case v.Enc == batch.Const:
		code := W(s.code(v, 0)) << at
		for k := range w {
			w[k] |= code
		}
	case v.Enc == batch.Dict:
		writeEntries(s.entryCodes, w, at, v, b)
	case s.interned:
		for k, code := range s.rowCodes[:len(w)] {
			w[k] |= W(code) << at
		}
	default:
		writeRange(uint64(s.lo)-1, w, at, v, b)
	}
}

func writeEntries[W uint32 | uint64](trans []uint32, w []W, at uint, v *batch.Vector, b *batch.Batch) {
	switch {
	case v.Valid != nil:
		for k := range w {
			row := operator.RowAt(b, k)
			w[k] |= W(trans[v.Codes[row]]) & -W(v.Valid[row]) << at
		}
	case b.Sel != nil:
		for k, row := range b.Sel {
			w[k] |= W(trans[v.Codes[row]]) << at
		}
	default:
		for k, e := range v.Codes[:len(w)] {
			w[k] |= W(trans[e]) << at
		}
	}
}

func writeRange[W uint32 | uint64](lo uint64, w []W, at uint, v *batch.Vector, b *batch.Batch) {
	switch {
	case v.Valid != nil:
		for k := range w {
			row := operator.RowAt(b, k)
			w[k] |= W(uint64(v.I[row])-lo) & -W(v.Valid[row]) << at
		}
	case b.Sel != nil:
		for k, row := range b.Sel {
			w[k] |= W(uint64(v.I[row])-lo) << at
		}
	default:
		for k, x := range v.I[:len(w)] {
			w[k] |= W(uint64(x)-lo) << at
		}
	}
}

// hash returns the hash of the values that a key stands for.
func (p *packedKeys) hash(k intern.Key) uint64 {
	h := uint64(keySeed)
	for i, f := range p.fields {
		h = mixHash(h, p.cols[i].hash(f.extract(k)))
	}
	return h
}

func (p *packedKeys) bytes() int64 {
	n := int64(8 * (cap(p.words[0]) + cap(p.words[1])))
	for i := range p.cols {
		n += p.cols[i].bytes()
	}
	return n
}

// updateLayout computes a new layout if any column's codes have changed or outgrown their field.
func (p *packedKeys) updateLayout() (fields []keyField, repack, ok bool) {
	repack = p.fields == nil
	for i := range p.cols {
		repack = repack || p.cols[i].changed() || p.cols[i].width() > p.fields[i].bits
	}
	if !repack {
		return p.fields, false, true
	}
	fields, ok = p.layout()
	return fields, true, ok
}

// appendEncoded appends the encoding of a key packed in the current layout.
func (p *packedKeys) appendEncoded(dst []byte, k intern.Key) []byte {
	var buf [16]byte
	for i := range p.cols {
		s := &p.cols[i]
		code := s.recode(p.fields[i].extract(k))
		switch {
		case code == 0:
			dst = append(dst, 0)
		case !s.interned:
			dst = appendKeyNumber(dst, s.lo+int64(code-1))
		case isNumber(s.typ):
			dst = appendKeyNumber(dst, int64(s.ids.Key(uint32(code - 1))[0]))
		default:
			dst = appendKeyText(dst, s.ids.Text(uint32(code-1), &buf))
		}
	}
	return dst
}
