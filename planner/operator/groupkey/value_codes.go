package groupkey

import (
	"math"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// valueCodes numbers the distinct values of a column from 1. It looks up a dictionary entry once, not once per row.
type valueCodes struct {
	ids     intern.Table
	codes   []int64           // by payload index of the current vector; 0 for an entry that no row has used
	dict    *batch.Dictionary // of the current vector
	unknown int               // entries without a code
	recent  recentNumbers

	mu      sync.Mutex
	emitted *batch.Dictionary

	pending, fitting []int32 // scratch, as is the rest
	found            []uint32
	words            []int64
}

func (s *valueCodes) bytes() int64 {
	scratch := 8*cap(s.words) + 4*(cap(s.pending)+cap(s.fitting)+cap(s.found))
	return s.ids.Bytes() + s.recent.bytes() + int64(8*cap(s.codes)+scratch)
}

// load returns codes by payload index, which cover the listed rows that are not NULL.
func (s *valueCodes) load(v *batch.Vector, rows []int32) []int64 {
	if v.Enc == batch.Dict {
		s.loadEntries(v, rows)
		return s.codes
	}

	wayKeyDictionaryLeft.HitIf(s.dict != nil)
	s.dict, s.codes = nil, accum.Resize(s.codes, max(v.Len, 1))
	if v.Enc == batch.Const {
		rows = kernel.FirstRows(1)
	} else if v.Valid != nil {
		s.pending = accum.Resize(s.pending, len(rows))
		n := 0
		for _, row := range rows {
			s.pending[n] = row
			n += int(v.Valid[row])
		}
		rows = s.pending[:n]
	}
	s.intern(v, rows)
	return s.codes
}

func (s *valueCodes) loadEntries(v *batch.Vector, rows []int32) {
	if s.dict != v.Dict {
		wayKeyDictionary.Hit()
		wayKeyDictionaryLate.HitIf(s.dict == nil && s.ids.Len() > 0)
		if s.dict == nil || !v.Dict.Extends(s.dict) {
			s.codes, s.unknown = s.codes[:0], 0
		}
		added := v.Dict.Values.Len - len(s.codes)
		s.dict, s.codes, s.unknown = v.Dict, append(s.codes, make([]int64, added)...), s.unknown+added
	}
	if s.unknown == 0 {
		return
	}

	s.pending = s.pending[:0]
	request := func(e int32) {
		if s.codes[e] == 0 {
			s.codes[e] = -1 // listed once
			s.pending = append(s.pending, e)
		}
	}
	switch ends := v.CodeRuns(); {
	case ends != nil && len(ends) < len(rows):
		for _, end := range ends {
			request(v.Codes[end-1])
		}
	case len(s.codes) <= 4*len(rows): // cheaper than to check the rows of this batch and the next ones
		for e := range s.codes {
			request(int32(e))
		}
	default:
		for _, row := range rows {
			request(v.Codes[row])
		}
	}
	s.intern(v.Dict.Values, s.pending)
	s.unknown -= len(s.pending)
}

// intern sets the codes of the listed payloads.
func (s *valueCodes) intern(v *batch.Vector, at []int32) {
	if v.Type.Class() == schema.ClassBytes {
		s.found = accum.Resize(s.found, len(at))
		s.ids.InternRows(s.found, v, at)
	} else {
		at = s.internNumbers(v, at)
	}
	for i, k := range at {
		s.codes[k] = int64(s.found[i]) + 1
	}
}

// internNumbers returns the payloads whose IDs it leaves in found. It sets the codes of the others.
func (s *valueCodes) internNumbers(v *batch.Vector, at []int32) []int32 {
	s.words = accum.Resize(s.words, len(at))
	words := s.words
	switch v.Type.Class() {
	case schema.ClassInt128:
		words, at = s.narrow(words, v.W, at)
	case schema.ClassInt64:
		batch.Take(words, v.I, at)
	default:
		for i, k := range at {
			words[i] = int64(doubleBits(v.F[k]))
		}
	}

	few := s.ids.Len() <= recentSlots && len(at) >= minRecentRows
	if few {
		words, at = s.recent.resolve(s.codes, words, at)
	}
	keys := s.ids.Keys(len(at))
	for i, x := range words {
		keys[i] = intern.Number(x)
	}
	s.found = accum.Resize(s.found, len(at))
	if s.ids.InternKeys(s.found); few {
		s.recent.add(words, s.found)
	}
	return at
}

// narrow lists the 128-bit numbers that fit a word. It interns the others in 16 bytes, and sets their codes.
func (s *valueCodes) narrow(words []int64, values []decimal.Int128, at []int32) ([]int64, []int32) {
	var buf [16]byte
	s.fitting = accum.Resize(s.fitting, len(at))
	n := 0
	for _, k := range at {
		if x, fits := values[k].Int64(); fits {
			words[n], s.fitting[n] = x, k
			n++
			continue
		}
		id, _ := s.ids.Intern(accum.Int128Codec{}.Append(buf[:0], values[k]))
		s.codes[k] = int64(id) + 1
	}
	return words[:n], s.fitting[:n]
}

// decode returns the values of some codes of a table of that many groups. If the values repeat among those, all calls
// share one dictionary, so that whoever reads the keys handles each value once.
func (s *valueCodes) decode(t schema.Type, codes []uint64, groups int) *batch.Vector {
	if groups < 2*s.ids.Len() || s.ids.Bytes() > maxSharedBytes || s.ids.Len() == 0 {
		out := batch.NewBuilder(t, len(codes))
		for _, code := range codes {
			s.appendValue(out, t.Class(), code)
		}
		return out.Finish()
	}

	v := &batch.Vector{Type: t, Enc: batch.Dict, Len: len(codes), Dict: s.dictionary(t)}
	v.Codes = make([]int32, len(codes))
	for i, code := range codes {
		if code == 0 {
			setNull(v, i)
		} else {
			v.Codes[i] = int32(code - 1)
		}
	}
	return v
}

// maxSharedBytes bounds the values that are copied to a dictionary, which no grant covers.
const maxSharedBytes = 16 << 20

// dictionary returns all values so far. It is safe for concurrent use, as decode must be.
func (s *valueCodes) dictionary(t schema.Type) *batch.Dictionary {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.emitted == nil || s.emitted.Values.Len < s.ids.Len() {
		out := batch.NewBuilder(t, s.ids.Len())
		for id := range s.ids.Len() {
			s.appendValue(out, t.Class(), uint64(id+1))
		}
		s.emitted = &batch.Dictionary{Values: out.Finish()}
	}
	return s.emitted
}

func (s *valueCodes) appendValue(out *batch.Builder, class schema.Class, code uint64) {
	if code == 0 {
		out.Null()
		return
	}

	var buf [16]byte
	id := uint32(code - 1)
	switch key := s.ids.Key(id); {
	case class == schema.ClassBytes:
		out.Bytes(s.ids.Text(id, &buf))
	case class == schema.ClassInt64:
		out.Int64(int64(key[0]))
	case class == schema.ClassFloat64:
		out.Float64(math.Float64frombits(key[0]))
	case key.Long():
		x, _, _ := accum.Int128Codec{}.Decode(s.ids.Text(id, &buf))
		out.Int128(x)
	default:
		out.Int128(decimal.FromInt64(int64(key[0])))
	}
}
