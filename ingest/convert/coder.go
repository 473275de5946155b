package convert

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// coder maps the cells of one column to dictionary codes. It caches codes by raw bytes, so a repeated cell is not
// parsed, validated or hashed again. Different bytes can share a code: in a DECIMAL column, 1.5 and 1.50 occupy two
// slots and one dictionary entry.
type coder struct {
	dict    *dictionary
	cache   *cellTable
	hasNull bool                              // some cell so far was NULL
	code    func(cell []byte) (int32, Reason) // called on a cache miss
	sums    []schema.ColumnHash               // hashes of the last vector's dictionary entries

	source  *csvscan.Cells // the dictionary of the latest columnar chunk
	ofEntry []int32        // the code of each of its entries, or noCode until a row has it
}

const (
	nullCode = -2 // the cell is NULL
	noCode   = -1 // the dictionary is full
)

// coded converts a column to codes. ok is false if the dictionary is full and the column must be converted flat.
func (c *Converter) coded(data []byte, cells []csvscan.Field, j int) (v *batch.Vector, bad, ok bool) {
	k := &c.coders[j]
	if !k.isOpen() {
		return nil, false, false
	}

	codes := reuse(c, len(cells), func(o *batch.Vector) []int32 { return o.Codes })
	for i := 0; ; i++ {
		known, hash := k.cache.probe(data, cells[i:], codes[i:])
		if i += known; i == len(cells) {
			return c.codedVector(j, codes), bad, true
		}

		var why Reason
		if codes[i], why = c.cacheMiss(data, cells[i], hash, j); why != OK {
			c.fault(i, j, why)
			bad = true
		} else if codes[i] == noCode {
			return nil, false, false
		}
	}
}

// isOpen reports whether the column is still converted to codes.
func (k *coder) isOpen() bool {
	switch {
	case !k.dict.isOpen():
		k.cache, k.source, k.ofEntry = nil, nil, nil
	case k.cache == nil:
		k.cache = newCellTable()
	}
	return k.cache != nil
}

// recoded is coded for a column that comes with a dictionary of its own. It converts each entry at its first use, and
// reads no text for the other rows.
func (c *Converter) recoded(column *csvscan.Column, j int) (v *batch.Vector, bad, ok bool) {
	k, source := &c.coders[j], column.Dictionary
	if source == nil || !k.isOpen() {
		return nil, false, false
	}
	if k.source != source {
		k.source, k.ofEntry = source, slices.Repeat([]int32{noCode}, len(source.Fields))
	}

	codes := reuse(c, len(column.Codes), func(o *batch.Vector) []int32 { return o.Codes })
	for i, entry := range column.Codes {
		if codes[i] = k.ofEntry[entry]; codes[i] != noCode {
			continue
		}
		var why Reason
		switch codes[i], why = c.codeOf(source.Text, source.Fields[entry], j); {
		case why != OK:
			c.fault(i, j, why)
			bad = true
		case codes[i] == noCode:
			return nil, false, false
		default:
			k.ofEntry[entry] = codes[i]
		}
	}
	return c.codedVector(j, codes), bad, true
}

// codeOf returns the code of one cell, nullCode for NULL, or noCode if the dictionary is full.
func (c *Converter) codeOf(data []byte, f csvscan.Field, j int) (int32, Reason) {
	var code [1]int32
	if known, hash := c.coders[j].cache.probe(data, []csvscan.Field{f}, code[:]); known == 0 {
		return c.cacheMiss(data, f, hash, j)
	}
	return code[0], OK
}

// cacheMiss converts a new cell and caches its code. A bad cell gets the code 0.
func (c *Converter) cacheMiss(data []byte, f csvscan.Field, hash uint32, j int) (int32, Reason) {
	k := &c.coders[j]
	code, why := c.encodeCell(j, data[f.Start:f.End()], f)
	if why == OK && code != noCode {
		k.cache.insert(data, f, hash, code)
		k.hasNull = k.hasNull || code == nullCode
	}
	return code, why
}

func (c *Converter) encodeCell(j int, cell []byte, f csvscan.Field) (int32, Reason) {
	r := &c.readers[j]
	null := len(cell) == 0 || r.rules.isNull(cell)
	if r.typ.Class() == schema.ClassBytes {
		r.sawValue = r.sawValue || c.watch != nil && !r.classifier.passes(wordSieve, cell)
		cell, null = r.text(cell, f)
	}
	if null {
		return nullCode, OK
	}
	return c.coders[j].code(cell)
}

// codedVector returns the vector of column j for codes that may include nullCode.
func (c *Converter) codedVector(j int, codes []int32) *batch.Vector {
	k, values := &c.coders[j], len(codes)
	v := &batch.Vector{Type: c.plan.Types[j], Enc: batch.Dict, Len: len(codes), Codes: codes}
	if k.hasNull {
		valid := reuse(c, len(codes), func(o *batch.Vector) []byte { return o.Valid })[:len(codes)]
		for i, code := range codes {
			null := code >> 31 // all ones for nullCode, the only negative one
			valid[i], codes[i] = byte(1+null), code&^null
		}
		if values = bytes.Count(valid, []byte{1}); values < len(codes) {
			v.Valid = valid
		}
	}

	if v.Dict, k.sums = k.dict.snapshot(values); v.Dict == nil {
		return batch.NewConst(schema.NullValue(v.Type), v.Len)
	}
	return v
}

// newCode returns the function that converts a new cell of column j to a code.
func (c *Converter) newCode(j int) func(cell []byte) (int32, Reason) {
	r, d := &c.readers[j], c.coders[j].dict
	switch r.typ.Class() {
	case schema.ClassBytes:
		return func(cell []byte) (int32, Reason) {
			if r.typ.Kind == schema.JSON && !json.Valid(cell) {
				return 0, NotJSON
			}
			return d.text(cell), OK
		}
	case schema.ClassFloat64:
		return codeOf(r, r.doubleParser(), func(x float64) int32 { return d.word(canonicalBits(x)) })
	}
	return codeOf(r, r.int64Parser(), func(x int64) int32 { return d.word(uint64(x)) })
}

func codeOf[T any](r *cellReader, parse func([]byte) (T, Reason), code func(T) int32) func([]byte) (int32, Reason) {
	return func(cell []byte) (int32, Reason) {
		x, why := parse(cell)
		if why == OK {
			r.watch(cell)
		} else {
			x, why = retry(r, cell, parse, why)
		}

		switch why {
		case OK:
			return code(x), OK
		case storeNull:
			return nullCode, OK
		}
		return 0, why
	}
}

// canonicalBits normalizes zero and NaN, because dictionary entries must be distinct.
func canonicalBits(f float64) uint64 {
	switch {
	case f == 0:
		return 0
	case f != f:
		return math.Float64bits(math.NaN())
	}
	return math.Float64bits(f)
}
