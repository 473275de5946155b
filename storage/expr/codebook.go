package expr

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// codebook builds the dictionary of a computed column. It numbers values in order of first appearance: 7, 3, 7 get the
// codes 0, 1, 0. Values are only appended, so codes stay valid and all its dictionaries share their memory.
type codebook struct {
	ids    intern.Table
	values batch.Vector
	dict   *batch.Dictionary
	small  [256]int32 // the code plus one of lengths, ages and the like, which spares a lookup

	found   []uint32 // scratch
	unknown []int32
}

const (
	// maxDistinctResults bounds a dictionary of numeric results. Beyond it, codes gain nothing.
	maxDistinctResults = 4096
	// codebookTile is the number of values between two checks of such a limit.
	codebookTile = 256
)

func newCodebook(typ schema.Type) *codebook {
	c := &codebook{values: batch.Vector{Type: typ}}
	if typ.Class() == schema.ClassBytes {
		c.values.Off = []uint32{0}
	}
	return c
}

func (c *codebook) number(x int64) int32 {
	code := int(c.ids.InternKey(intern.Number(x)))
	if code == c.values.Len {
		c.appendInt(x)
	}
	return int32(code)
}

func (c *codebook) text(s []byte) int32 {
	code, fresh := c.ids.Intern(s)
	if fresh {
		c.appendText(s)
	}
	return int32(code)
}

func (c *codebook) appendText(s []byte) {
	c.values.Data = append(c.values.Data, s...)
	c.values.Off = append(c.values.Off, uint32(len(c.values.Data)))
	c.values.Len++
}

// encodeTexts sets the codes of the listed rows of a flat vector, which must not be NULL.
func (c *codebook) encodeTexts(codes []int32, v *batch.Vector, rows []int32) {
	c.found = resize(c.found, len(rows))
	c.ids.InternRows(c.found, v, rows)
	c.values.Data = slices.Grow(c.values.Data, len(v.Data))
	c.values.Off = slices.Grow(c.values.Off, c.ids.Len()-c.values.Len)
	for i, row := range rows {
		if codes[row] = int32(c.found[i]); int(c.found[i]) == c.values.Len {
			c.appendText(v.Data[v.Off[row]:v.Off[row+1]])
		}
	}
}

// encodeNumbers is encodeTexts for numbers. It returns false, and leaves c unusable, if there would be more than limit
// or one exceeds 64 bits.
func (c *codebook) encodeNumbers(codes []int32, v *batch.Vector, rows []int32, limit int) bool {
	for tile := range slices.Chunk(rows, codebookTile) {
		if v.Type.Class() == schema.ClassInt64 {
			tile = c.encodeSmall(codes, v.I, tile)
		}
		if !numberKeys(c.ids.Keys(len(tile)), v, tile) {
			return false
		}
		c.found = resize(c.found, len(tile))
		if c.ids.InternKeys(c.found); c.ids.Len() > limit {
			return false
		}
		for i, row := range tile {
			if codes[row] = int32(c.found[i]); int(c.found[i]) == c.values.Len {
				c.appendNumber(v, row)
			}
		}
	}
	return true
}

// encodeSmall sets the codes of known small numbers, and returns the other rows.
func (c *codebook) encodeSmall(codes []int32, values []int64, rows []int32) []int32 {
	unknown := c.unknown[:0]
	for _, row := range rows {
		if x := uint64(values[row]); x < uint64(len(c.small)) && c.small[x] != 0 {
			codes[row] = c.small[x] - 1
		} else {
			unknown = append(unknown, row)
		}
	}
	c.unknown = unknown
	return unknown
}

func numberKeys(keys []intern.Key, v *batch.Vector, rows []int32) (fit bool) {
	class := v.Type.Class()
	for i, row := range rows {
		switch class {
		case schema.ClassInt64:
			keys[i] = intern.Number(v.I[row])
		case schema.ClassFloat64:
			keys[i] = intern.Number(int64(math.Float64bits(v.F[row])))
		default:
			x, fits := v.W[row].Int64()
			if !fits {
				return false
			}
			keys[i] = intern.Number(x)
		}
	}
	return true
}

func (c *codebook) appendNumber(v *batch.Vector, row int32) {
	switch v.Type.Class() {
	case schema.ClassInt64:
		c.appendInt(v.I[row])
	case schema.ClassFloat64:
		c.values.F, c.values.Len = append(c.values.F, v.F[row]), c.values.Len+1
	default:
		c.values.W, c.values.Len = append(c.values.W, v.W[row]), c.values.Len+1
	}
}

func (c *codebook) appendInt(x int64) {
	c.values.I, c.values.Len = append(c.values.I, x), c.values.Len+1
	if uint64(x) < uint64(len(c.small)) {
		c.small[x] = int32(c.values.Len)
	}
}

// dictionary returns the values so far, as the same pointer until there is a new one. An empty book of texts or
// integers gets an entry for the codes of NULL rows.
func (c *codebook) dictionary() *batch.Dictionary {
	switch {
	case c.values.Len > 0:
	case c.values.Type.Class() == schema.ClassBytes:
		c.text(nil)
	default:
		c.number(0)
	}
	if c.dict == nil || c.dict.Values.Len < c.values.Len {
		values := c.values
		c.dict = &batch.Dictionary{Values: &values}
	}
	return c.dict
}
