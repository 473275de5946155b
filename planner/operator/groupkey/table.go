package groupkey

import (
	"iter"
	"math/bits"
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// Table assigns IDs to distinct keys, from 0 in order of first appearance. Intern needs exclusive access; the other
// methods only read.
type Table interface {
	// Intern writes the group IDs of the rows sel (nil means the first len(dst)) to dst, adding new keys. Like append,
	// it returns the table to use from now on: one that cannot hold a key moves to one that can, with the same IDs.
	Intern(dst []int32, cols []*batch.Vector, sel []int32) Table
	// Emit returns one key column of the listed groups, in the cheapest encoding.
	Emit(column int, groups []int32) *batch.Vector
	// Len returns the number of groups.
	Len() int
	// Bytes returns the memory in use.
	Bytes() int64
}

// RowTable is a Table for one partition of packed rows. It never moves.
type RowTable interface {
	Table
	// InternRows is Intern for rows of width words, whose out-of-line texts are in texts.
	InternRows(dst []int32, rows []uint64, width int, texts *intern.Arena)
	// Reset empties the table for another partition, and retains its memory.
	Reset(partition int)
}

// Keys describes the key columns of one aggregation and creates its tables. It is safe for concurrent use.
type Keys struct {
	// OneSource says that all rows are expected from one source, whose patients' keys share a prefix. It affects only
	// speed, and must be set before the first table is created.
	OneSource bool

	types       []schema.Type
	debug       operator.Debug
	directBits  uint  // of the widest key that indexes an array
	packedBytes int64 // of the largest copy that Packed makes

	once    sync.Once
	layout  *RowLayout // shared by all tables, so that they hash alike
	packers sync.Pool  // of *RowPacker for layout
}

// New describes keys of the given types. memoryBytes is one worker's share of the grant, 0 if unlimited.
func New(types []schema.Type, memoryBytes int64, debug operator.Debug) *Keys {
	k := &Keys{types: types, debug: debug, directBits: maxDirectBits, packedBytes: 32 << 20}
	if memoryBytes > 0 { // an index may take an eighth
		k.directBits = min(k.directBits, uint(bits.Len64(uint64(memoryBytes/64))))
		k.packedBytes = min(k.packedBytes, memoryBytes/8)
	}
	return k
}

// NewTable returns an empty table for batches.
func (k *Keys) NewTable() Table { return newCodedTable(k) }

// NewRowTable returns an empty table for one partition of rows in the given layout.
func (k *Keys) NewRowTable(layout *RowLayout, partition int) RowTable {
	if layout.Dense != nil {
		return newDenseTable(k.types[0], layout.Dense, partition)
	}
	return newHashedTable(k)
}

// ReusedTable returns an empty table for keys like those of sample, in the memory of an earlier one unless that is
// nil. It suits one partition after another, whose values hardly repeat, so that coding each column would not pay.
func (k *Keys) ReusedTable(earlier Table, sample []*batch.Vector) Table {
	if t, ok := earlier.(*hashedTable); ok && t.keys == k {
		t.tuples.Reset()
		return t
	}
	k.fitLayout(func() []*batch.Vector { return sample })
	return newHashedTable(k)
}

// fitLayout chooses the layout of packed keys from a sample, unless it has been chosen.
func (k *Keys) fitLayout(sample func() []*batch.Vector) {
	k.once.Do(func() {
		k.layout = k.newLayout(sample())
		k.packers.New = func() any { return NewRowPacker(k.layout) }
	})
}

func (k *Keys) fitLayoutTo(t Table) {
	k.fitLayout(func() []*batch.Vector {
		groups := make([]int32, min(t.Len(), chunkGroups(t), sampleRows))
		for i := range groups {
			groups[i] = int32(i * t.Len() / len(groups))
		}
		return k.emit(t, groups)
	})
}

// Absorb interns the listed groups of from, writes their IDs to dst, and returns the table as Table.Intern does. Keys
// travel as columns, so no table knows another's representation, unless both hold packed rows.
func (k *Keys) Absorb(into Table, dst []int32, from Table, groups []int32) Table {
	if to, ok := into.(*hashedTable); ok {
		if source, ok := from.(*hashedTable); ok {
			to.absorb(dst, source, groups)
			return to
		}
	}

	for chunk := range slices.Chunk(groups, chunkGroups(from)) {
		into = into.Intern(dst[:len(chunk)], k.emit(from, chunk), nil)
		dst = dst[len(chunk):]
	}
	return into
}

// Hashes returns the hash of every group's key. All tables of k agree on it.
func (k *Keys) Hashes(t Table) []uint32 {
	if h, ok := t.(*hashedTable); ok {
		return h.tuples.Hashes()
	}

	hashes := make([]uint32, 0, t.Len())
	for _, rows := range k.packChunks(t) {
		for at := 0; at < len(rows); at += k.layout.Width {
			hashes = append(hashes, uint32(rows[at]>>32))
		}
	}
	return hashes
}

// Packed returns a copy of t that is cheap to hash and to absorb in any order, or t if the copy would be large. Without
// it, a table that is merged by partition decodes each key twice, the second time with several cache misses.
func (k *Keys) Packed(t Table) Table {
	if _, ok := t.(*hashedTable); ok || t.Len() == 0 {
		return t
	}

	k.fitLayoutTo(t)
	packed := newHashedTable(k)
	for p, rows := range k.packChunks(t) {
		var texts intern.Arena
		p.StoreLongTexts(func(uint64) *intern.Arena { return &texts })
		packed.tuples.Append(rows, &texts)
		if packed.Bytes() > k.packedBytes || int64(8*k.layout.Width*t.Len()) > k.packedBytes {
			return t
		}
	}
	wayPackedCopy.Hit()
	return packed
}

// packChunks yields the keys of t as packed rows, each chunk with the packer that holds its long texts.
func (k *Keys) packChunks(t Table) iter.Seq2[*RowPacker, []uint64] {
	return func(yield func(*RowPacker, []uint64) bool) {
		if t.Len() == 0 {
			return
		}
		k.fitLayoutTo(t)
		p := k.packers.Get().(*RowPacker)
		defer k.packers.Put(p)
		for chunk := range slices.Chunk(kernel.FirstRows(t.Len()), chunkGroups(t)) {
			if !yield(p, p.Pack(k.emit(t, chunk), nil, len(chunk), nil)) {
				return
			}
		}
	}
}

func (k *Keys) emit(t Table, groups []int32) []*batch.Vector {
	cols := make([]*batch.Vector, len(k.types))
	for i := range cols {
		cols[i] = t.Emit(i, groups)
	}
	return cols
}

// chunkGroups returns how many groups to emit at a time: fewer if their keys are long.
func chunkGroups(t Table) int {
	const chunkBytes = 4 << 20
	return int(min(batch.MaxRows/2, 1+chunkBytes*int64(t.Len())/(t.Bytes()+1)))
}
