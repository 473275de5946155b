package groupkey

import "github.com/assaydb/assay/storage/batch"

// keySlots computes the direct index slots of a batch's keys. Columns that are constant or arrive in runs are left out
// of the per-row words and added once per run during the lookup.
type keySlots struct {
	words []uint32
	runs  Runs
	base  []uint32 // per run

	fixed   []*batch.Vector
	varying []varyingKey
}

// varyingKey is a key column that changes from row to row.
type varyingKey struct {
	space *codeSpace
	shift uint
	v     *batch.Vector
}

// minSlotRun is the mean run length at which columns are added per run.
const minSlotRun = 64

// pack computes the slots of the selected rows. Their codes must have been assigned.
func (s *keySlots) pack(p *packedKeys, cols []*batch.Vector, b *batch.Batch, n int) {
	s.fixed, s.varying = s.fixed[:0], s.varying[:0]
	for _, v := range cols {
		if HasRuns(v) {
			s.fixed = append(s.fixed, v)
		}
	}

	byRun := s.runs.Split(b, s.fixed, minSlotRun)
	if !byRun {
		s.runs.Heads, s.runs.Ends = append(s.runs.Heads[:0], 0), append(s.runs.Ends[:0], int32(n))
	}

	s.base = sizedCodes(s.base, len(s.runs.Heads))
	clear(s.base)
	for i, v := range cols {
		if at := p.fields[i].shift; byRun && HasRuns(v) {
			writeCodes(&p.cols[i], s.base, at, v, &batch.Batch{Len: b.Len, Sel: s.runs.Heads})
		} else {
			s.varying = append(s.varying, varyingKey{&p.cols[i], at, v})
		}
	}
	s.words = sizedCodes(s.words, max(n, batch.MaxRows))[:n]
	s.packVarying(b)
}

// packVarying packs the varying columns, with a fast path for the first two dictionaries.
func (s *keySlots) packVarying(b *batch.Batch) {
	written := false
	var first *varyingKey
	for i := range s.varying {
		switch k := &s.varying[i]; {
		case k.v.Enc != batch.Dict || k.v.Valid != nil || k.v.Codes == nil:
			continue
		case first == nil:
			first = k
		case !written:
			writePair(s.words, first, k, b.Sel)
			first.v, k.v = nil, nil
			written = true
		}
	}

	if !written {
		clear(s.words)
	}

	for _, k := range s.varying {
		if k.v != nil {
			writeCodes(k.space, s.words, k.shift, k.v, b)
		}
	}
}

// writePair sets w to the codes of two dictionary columns without NULLs.
func writePair(w []uint32, a, b *varyingKey, sel []int32) {
	wayKeyPair.Hit()
	ta := a.space.entryCodes
	tb := b.space.entryCodes
	shiftA := a.shift & 31
	shiftB := b.shift & 31
	if sel == nil {
		codesA, codesB := a.v.Codes[:len(w)], b.v.Codes[:len(w)]
		for k := range w {
			w[k] = ta[codesA[k]]<<shiftA | tb[codesB[k]]<<shiftB
		}
		return
	}

	codesA := a.v.Codes
	codesB := b.v.Codes[:len(codesA)]
	for k, row := range sel[:len(w)] {
		w[k] = ta[codesA[row]]<<shiftA | tb[codesB[row]]<<shiftB
	}
}

// lookup writes each row's group to dst, or -1 if it is not in the index. The result is negative if any is missing.
func (s *keySlots) lookup(at []uint32, dst []int32) (missing int32) {
	lo := int32(0)
	for i, hi := range s.runs.Ends {
		base, out := s.base[i], dst[lo:hi]
		for k, slot := range s.words[lo:hi] {
			g := int32(at[slot|base]) - 1
			out[k] = g
			missing |= g
		}
		lo = hi
	}
	return missing
}

// addRunCodes completes the per-row words with the codes of their runs.
func (s *keySlots) addRunCodes() {
	lo := int32(0)
	for i, hi := range s.runs.Ends {
		for k := range s.words[lo:hi] {
			s.words[int(lo)+k] |= s.base[i]
		}
		lo = hi
	}
}
