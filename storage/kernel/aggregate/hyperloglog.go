package aggregate

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// HyperLogLog with 2^12 registers of the 64-bit XXH3 hash; a group begins as a list of the registers set and becomes an
// array when the list is no longer smaller. The estimate is Ertl's ("New cardinality estimation algorithms for
// HyperLogLog sketches", 2017), a function of the registers alone, so it does not depend on the order of rows or
// merges.
const (
	sketchBits      = 12
	sketchRegisters = 1 << sketchBits
	sketchRanks     = 64 - sketchBits
	sketchSparse    = 512 // list entries of 4 bytes
)

// hyperLogLog implements APPROX_COUNT_DISTINCT.
type hyperLogLog struct {
	dense     [][]byte
	sparse    [][]uint32 // register<<8 | rank, unordered, one entry per register
	heapBytes int64
	buf       []byte
	dict      *batch.Dictionary
	hashes    []uint64
}

func newHyperLogLog(Spec) (accum.State, []schema.Type) {
	return &hyperLogLog{}, []schema.Type{schema.TypeBinary}
}

func (a *hyperLogLog) Grow(n int) {
	a.dense, a.sparse = accum.Grow(a.dense, n), accum.Grow(a.sparse, n)
}

func (a *hyperLogLog) Bytes() int64 {
	return int64(24*(cap(a.dense)+cap(a.sparse))+8*cap(a.hashes)) + a.heapBytes
}

func (a *hyperLogLog) Update(r *accum.Rows, args []*batch.Vector) error {
	v := args[0]
	if v.Enc == batch.Dict {
		a.setDictionary(v.Dict)
		r.Each(v, func(row int, g int32) { a.add(g, a.hashes[v.Codes[row]]) })
		return nil
	}
	r.Each(v, func(row int, g int32) { a.add(g, a.hash(v, row)) })
	return nil
}

// setDictionary hashes the entries of a new dictionary.
func (a *hyperLogLog) setDictionary(d *batch.Dictionary) {
	if a.dict == d {
		return
	}
	a.dict = d
	waySketchCodes.Hit()
	a.hashes = accum.Resize(a.hashes, d.Values.Len)
	for i := range a.hashes {
		a.hashes[i] = a.hash(d.Values, i)
	}
}

func (a *hyperLogLog) hash(v *batch.Vector, row int) uint64 {
	if v.Type.Class() == schema.ClassBytes {
		return xxh3.Hash(v.Bytes(row))
	}
	a.buf = accum.AppendValue(a.buf[:0], v, row)
	return xxh3.Hash(a.buf)
}

func (a *hyperLogLog) add(g int32, h uint64) {
	rank := bits.LeadingZeros64(h<<sketchBits|1<<(sketchBits-1)) + 1
	a.set(g, uint32(h>>sketchRanks), byte(rank))
}

func (a *hyperLogLog) set(g int32, register uint32, rank byte) {
	if d := a.dense[g]; d != nil {
		d[register] = max(d[register], rank)
		return
	}

	list := a.sparse[g]
	for i, e := range list {
		if e>>8 == register {
			list[i] = max(e, register<<8|uint32(rank))
			return
		}
	}

	old := cap(list)
	if list = append(list, register<<8|uint32(rank)); len(list) > sketchSparse/8 {
		a.densify(g, list)
		a.heapBytes -= int64(4 * old)
		return
	}
	a.heapBytes += int64(4 * (cap(list) - old))
	a.sparse[g] = list
}

func (a *hyperLogLog) densify(g int32, list []uint32) {
	waySketchDense.Hit()
	d := make([]byte, sketchRegisters)
	for _, e := range list {
		d[e>>8] = byte(e)
	}
	a.dense[g], a.sparse[g] = d, nil
	a.heapBytes += sketchRegisters
}

// eachRegister calls f for the registers of a group that are set, in order.
func (a *hyperLogLog) eachRegister(g int32, f func(register uint32, rank byte)) {
	if d := a.dense[g]; d != nil {
		for i, rank := range d {
			if rank != 0 {
				f(uint32(i), rank)
			}
		}
		return
	}

	list := slices.Clone(a.sparse[g])
	slices.Sort(list)
	for _, e := range list {
		f(e>>8, byte(e))
	}
}

func (a *hyperLogLog) Absorb(other accum.State, from, to []int32) error {
	o := other.(*hyperLogLog)
	for i, g := range from {
		o.eachRegister(g, func(register uint32, rank byte) { a.set(to[i], register, rank) })
	}
	return nil
}

// AppendState writes version, the register bits, and the set registers in order, four bytes each.
func (a *hyperLogLog) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		buf := []byte{accum.StateVersion, sketchBits}
		a.eachRegister(g, func(register uint32, rank byte) {
			buf = binary.LittleEndian.AppendUint32(buf, register<<8|uint32(rank))
		})
		out[0].Bytes(buf)
	}
}

func (a *hyperLogLog) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if len(b) < 2 || len(b)%4 != 2 || b[0] != accum.StateVersion || b[1] != sketchBits {
			err = accum.CorruptState("approximate count")
			return
		}

		for b = b[2:]; len(b) > 0; b = b[4:] {
			e := binary.LittleEndian.Uint32(b)
			if e>>8 >= sketchRegisters || byte(e) > sketchRanks+1 {
				err = accum.CorruptState("approximate count")
				return
			}
			a.set(g, e>>8, byte(e))
		}
	})
	return err
}

func (a *hyperLogLog) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		counts := a.rankCounts(g)
		out.Int64(int64(math.Round(estimateCardinality(&counts))))
	}
	return nil
}

// rankCounts returns how many registers of a group have each rank.
func (a *hyperLogLog) rankCounts(g int32) (counts [sketchRanks + 2]int) {
	if a.dense[g] == nil {
		counts[0] = sketchRegisters - len(a.sparse[g])
		for _, e := range a.sparse[g] {
			counts[byte(e)]++
		}
		return counts
	}

	var lanes [4][256]uint16 // most registers have the same few ranks, and each increment waits for the last
	for d := a.dense[g]; len(d) >= 4; d = d[4:] {
		lanes[0][d[0]]++
		lanes[1][d[1]]++
		lanes[2][d[2]]++
		lanes[3][d[3]]++
	}
	for k := range counts {
		counts[k] = int(lanes[0][k] + lanes[1][k] + lanes[2][k] + lanes[3][k])
	}
	return counts
}

// estimateCardinality is Ertl's improved raw estimator from the histogram of ranks.
func estimateCardinality(counts *[sketchRanks + 2]int) float64 {
	const m = float64(sketchRegisters)
	z := m * tau(1-float64(counts[sketchRanks+1])/m)
	for k := sketchRanks; k >= 1; k-- {
		z = 0.5 * (z + float64(counts[k]))
	}
	z += m * sigma(float64(counts[0])/m)
	return m * m / (2 * math.Ln2) / z
}

func sigma(x float64) float64 {
	if x == 1 {
		return math.Inf(1)
	}

	y, z := 1.0, x
	for {
		x *= x
		old := z
		z += float64(x * y)
		y += y
		if z == old {
			return z
		}
	}
}

func tau(x float64) float64 {
	if x == 0 || x == 1 {
		return 0
	}

	y, z := 1.0, 1-x
	for {
		x = math.Sqrt(x)
		old := z
		y *= 0.5
		z -= float64((1 - x) * (1 - x) * y)
		if z == old {
			return z / 3
		}
	}
}
