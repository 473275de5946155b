package batch

import (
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
// they have few dictionary entries in total, and Flat otherwise.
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

// concatDict concatenates Dict vectors. It returns nil if some vector is not Dict or entries repeat too rarely.
func concatDict(typ schema.Type, list []*Vector, rows int) *Vector {
	entries := 0
	dicts := map[*Dictionary][]int32{}
	for _, v := range list {
		if v.Enc != Dict {
			return nil
		}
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
			code, ok := seen[x]
			if !ok {
				code = int32(b.Len())
				seen[x] = code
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
