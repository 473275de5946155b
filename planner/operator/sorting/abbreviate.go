package sorting

import (
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// abbreviator computes abbreviated keys: one word per row, such that a row with a smaller word sorts first. Rows with
// equal words may still differ. Limits use them to drop most rows without comparing or copying them.
//
// The word holds 60 bits of the first key and a bit for NULL. If that key is a BOOLEAN, as NULLS LAST makes it, it
// takes two bits above those of the second.
type abbreviator struct {
	order rowOrder
	words []uint64
	flags []uint64
	at    []int32
}

const (
	valueBits = 60
	notNull   = 1 << valueBits
)

// abbreviate returns the words of the listed rows, in their order. They are valid until the next call.
func (a *abbreviator) abbreviate(b *batch.Batch, rows []int32) []uint64 {
	a.words = accum.Resize(a.words, len(rows))
	first := a.order[0]
	if len(a.order) == 1 || b.Cols[first.Column].Type.Kind != schema.Boolean {
		a.load(a.words, b, first, rows)
		return a.words
	}

	a.flags = accum.Resize(a.flags, len(rows))
	a.load(a.flags, b, first, rows)
	a.load(a.words, b, a.order[1], rows)
	for i, flag := range a.flags {
		a.words[i] |= flag&notNull<<2 | flag&1<<(valueBits+1)
	}
	return a.words
}

func (a *abbreviator) load(dst []uint64, b *batch.Batch, key fragment.SortKey, rows []int32) {
	v := b.Cols[key.Column]
	if v.Enc != batch.Flat && v.Enc != batch.Dict {
		v = v.Flatten()
	}
	payload, at := v, rows
	if v.Enc == batch.Dict {
		a.at = accum.Resize(a.at, len(rows))
		for i, row := range rows {
			a.at[i] = v.Codes[row]
		}
		payload, at = v.Dict.Values, a.at
	}

	abbreviateValues(dst, payload, at)
	if v.Valid != nil {
		for i, row := range rows {
			dst[i] &= -uint64(v.Valid[row])
		}
	}
	if key.Desc {
		for i := range dst {
			dst[i] ^= 2*notNull - 1
		}
	}
}

// abbreviateValues clamps integers, whose low bits matter most, and truncates other values.
func abbreviateValues(dst []uint64, v *batch.Vector, at []int32) {
	const half = 1 << (valueBits - 1)
	clamp := func(x int64) uint64 { return notNull + uint64(half+min(max(x, -half), half-1)) }
	switch class := v.Type.Class(); {
	case v.Type.Kind == schema.Uint64:
		for i, k := range at {
			dst[i] = notNull + min(uint64(v.I[k]), notNull-1)
		}
	case class == schema.ClassInt64:
		for i, k := range at {
			dst[i] = clamp(v.I[k])
		}
	case class == schema.ClassInt128:
		for i, k := range at {
			x, fits := v.W[k].Int64()
			if !fits {
				x = v.W[k].Hi>>63 ^ math.MaxInt64
			}
			dst[i] = clamp(x)
		}
	case class == schema.ClassFloat64:
		for i, k := range at {
			dst[i] = notNull + sortkey.Float64(v.F[k])>>(64-valueBits)
		}
	default:
		for i, k := range at {
			dst[i] = notNull + sortkey.Text(v.Data[v.Off[k]:v.Off[k+1]])>>(64-valueBits)
		}
	}
}
