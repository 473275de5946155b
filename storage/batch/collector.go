package batch

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Collector concatenates rows of one column from many batches, copying each row at most twice. It preserves dictionary
// encoding where it can. Create one with NewCollector.
type Collector struct {
	typ     schema.Type
	vectors []*Vector
	rows    int
	bytes   int64
}

// NewCollector returns a collector for columns of a type.
func NewCollector(t schema.Type) *Collector { return &Collector{typ: t} }

// Add copies the listed rows of a vector, all when rows is nil.
func (p *Collector) Add(v *Vector, rows []int32) {
	if v = v.cloneRows(rows); v.Len > 0 {
		p.vectors = append(p.vectors, v)
		p.rows += v.Len
		p.bytes += v.MemBytes()
	}
}

// MoveFrom appends the rows of o and leaves o empty.
func (p *Collector) MoveFrom(o *Collector) {
	p.vectors = append(p.vectors, o.vectors...)
	p.rows += o.rows
	p.bytes += o.bytes
	*o = Collector{typ: o.typ}
}

// MemBytes counts the bytes held so far.
func (p *Collector) MemBytes() int64 { return p.bytes }

// cloneRows returns a deep copy of the listed rows, or of all if rows is nil. A dictionary stays shared.
func (v *Vector) cloneRows(rows []int32) *Vector {
	if rows == nil && v.Enc == Flat {
		return Concat(v.Type, []Range{{v, 0, v.Len}})
	}
	if rows == nil && v.Enc != Const {
		rows = make([]int32, v.Len)
		for i := range rows {
			rows[i] = int32(i)
		}
	}
	if v.Enc == Const {
		out := v.Gather(rows)
		if rows == nil {
			out.Len = v.Len
		}
		out.I, out.W, out.F = append([]int64(nil), v.I...), append(out.W[:0:0], v.W...), append([]float64(nil), v.F...)
		out.Off, out.Data, out.Valid = append([]uint32(nil), v.Off...), append([]byte(nil), v.Data...),
			append([]byte(nil), v.Valid...)
		return out
	}
	return v.Gather(rows)
}

// Finish returns all rows as one vector and empties p. The vector is Const if all inputs are constant NULL, Dict if
// they have few dictionary entries and constants, and Flat otherwise.
func (p *Collector) Finish() *Vector {
	list, rows := p.vectors, p.rows
	*p = Collector{typ: p.typ}
	if allNull(list) {
		return NewConst(schema.NullValue(p.typ), rows)
	}
	if v := concatDict(p.typ, list, rows); v != nil {
		return v
	}
	return concatFlat(p.typ, list)
}

// FinishFlat is like Finish but always returns a flat vector.
func (p *Collector) FinishFlat() *Vector {
	list := p.vectors
	*p = Collector{typ: p.typ}
	return concatFlat(p.typ, list)
}

func allNull(list []*Vector) bool {
	for _, v := range list {
		if !v.AllNull() {
			return false
		}
	}
	return true
}

// rowsPerEntry is how often entries must repeat for merging dictionaries to beat copying the values.
const rowsPerEntry = 8

// concatDict concatenates Dict and Const vectors, not all of them NULL. It returns nil if there are others, or if
// entries repeat too rarely.
func concatDict(typ schema.Type, list []*Vector, rows int) *Vector {
	if slices.ContainsFunc(list, func(v *Vector) bool { return v.Enc != Dict && v.Enc != Const }) {
		return nil
	}

	list = withDictionaries(list)
	entries := 0
	dicts := map[*Dictionary][]int32{}
	for _, v := range list {
		if _, ok := dicts[v.Dict]; !ok {
			dicts[v.Dict] = nil
			entries += v.Dict.Values.Len
		}
	}

	if entries > rows/rowsPerEntry && len(dicts) > 1 {
		return nil
	}

	out := &Vector{Type: typ, Enc: Dict, Len: rows, Codes: make([]int32, 0, rows)}
	if len(dicts) == 1 {
		out.Dict = list[0].Dict
		for _, v := range list {
			out.Codes = append(out.Codes, v.Codes[:v.Len]...)
		}
	} else {
		out.Dict = mergeDictionaries(typ, dicts, list)
		for _, v := range list {
			to := dicts[v.Dict]
			for _, c := range v.Codes[:v.Len] {
				out.Codes = append(out.Codes, to[c])
			}
		}
	}

	ranges := make([]Range, len(list))
	for i, v := range list {
		ranges[i] = Range{v, 0, v.Len}
	}
	out.Valid = concatValidity(ranges, rows)
	return out
}

// withDictionaries returns a copy of list without Const vectors, which is how long runs arrive. NULLs borrow a
// dictionary.
func withDictionaries(list []*Vector) []*Vector {
	out := make([]*Vector, len(list))
	var borrowed *Dictionary
	for i, v := range list {
		if !v.AllNull() {
			out[i] = v.ConstAsDict()
			borrowed = out[i].Dict
		}
	}
	for i, v := range list {
		if out[i] == nil {
			out[i] = &Vector{Type: v.Type, Enc: Dict, Len: v.Len, Dict: borrowed}
			out[i].Codes, out[i].Valid = make([]int32, v.Len), make([]byte, v.Len)
		}
	}
	return out
}

// ConstAsDict returns a Const vector that is not NULL as a Dict vector, and any other vector unchanged.
func (v *Vector) ConstAsDict() *Vector {
	if v.Enc != Const {
		return v
	}
	entry := v.Slice(0, 1).Flatten()
	entry.Valid = nil
	return &Vector{Type: v.Type, Enc: Dict, Len: v.Len, Dict: &Dictionary{Values: entry}, Codes: make([]int32, v.Len)}
}

// mergeDictionaries returns the union of the dictionaries and stores each one's code mapping in dicts.
func mergeDictionaries(typ schema.Type, dicts map[*Dictionary][]int32, list []*Vector) *Dictionary {
	b, seen := NewBuilder(typ, 0), map[schema.Value]int32{}
	for _, v := range list {
		if dicts[v.Dict] != nil {
			continue
		}

		to := make([]int32, v.Dict.Values.Len)
		for k := range to {
			x := v.Dict.Values.Value(k)
			key := x
			if typ.Class() == schema.ClassFloat64 { // as a key, -0 would equal 0, and NaN nothing
				key.I, key.F = int64(math.Float64bits(x.F)), 0
			}
			code, ok := seen[key]
			if !ok {
				code = int32(b.Len())
				seen[key] = code
				b.Value(x)
			}
			to[k] = code
		}
		dicts[v.Dict] = to
	}
	return &Dictionary{Values: b.Finish()}
}

// concatFlat copies all payloads into one preallocated vector.
func concatFlat(typ schema.Type, list []*Vector) *Vector {
	if len(list) == 1 && list[0].Enc == Flat {
		list[0].Type = typ
		return list[0]
	}

	ranges := make([]Range, len(list))
	for i, v := range list {
		ranges[i] = Range{v.Flatten(), 0, v.Len}
	}
	return Concat(typ, ranges)
}
