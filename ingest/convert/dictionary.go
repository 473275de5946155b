package convert

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Limits on the dictionaries of a load.
const (
	maxEntries    = 1 << 15 // distinct values after which a column becomes flat
	maxNumbers    = 1 << 11 // likewise for numbers and times, which are parsed faster than found in a large table
	maxDictBytes  = 8 << 20 // over all columns; a column that needs more becomes flat
	entryBytes    = 128     // approximate overhead per entry
	freeEntries   = 1024    // entries allowed regardless of the row count
	rowsPerEntry  = 8       // rows required for each further entry
	maxCachedCell = 16      // longest cell that its cache key identifies exactly
)

// Dictionaries holds the dictionaries of one load. All converters share them, so a code means the same in every chunk
// and later stages can sort, hash and write codes instead of values.
type Dictionaries struct {
	columns []dictionary
	bytes   atomic.Int64
}

// NewDictionaries returns empty dictionaries for a plan. off disables dictionary encoding.
func NewDictionaries(p *Plan, off bool) *Dictionaries {
	d := &Dictionaries{columns: make([]dictionary, len(p.Types))}
	for j, t := range p.Types {
		isUnique := len(p.Key) == 1 && p.Key[0] == j
		d.columns[j] = dictionary{
			all:    d,
			typ:    t,
			family: batch.NewFamily(),
			closed: off || isUnique || t.Class() == schema.ClassInt128,
		}
	}
	return d
}

// dictionary holds the distinct values of one column. It is append-only, so snapshots never change.
type dictionary struct {
	all    *Dictionaries
	typ    schema.Type
	family *batch.Family

	mu     sync.Mutex
	closed bool // the column is flat from now on
	words  map[uint64]int32
	texts  map[string]int32
	values *batch.Vector
	hashes []schema.ColumnHash
	rows   int64 // non-NULL rows encoded
	bytes  int64 // charged to maxDictBytes
	shared *batch.Dictionary
}

// word returns the code of a 64-bit payload, or -1 if the dictionary is full.
func (d *dictionary) word(x uint64) int32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	if code, ok := d.words[x]; ok {
		return code
	}
	if !d.reserve(0) {
		return -1
	}

	code := int32(d.values.Len)
	d.words[x] = code
	if d.typ.Class() == schema.ClassFloat64 {
		f := math.Float64frombits(x)
		d.values.F = append(d.values.F, f)
		d.hashes = append(d.hashes, schema.HashFloat64(f))
	} else {
		d.values.I = append(d.values.I, int64(x))
		d.hashes = append(d.hashes, schema.HashInt64(int64(x)))
	}
	d.values.Len++
	return code
}

// text does the same for text.
func (d *dictionary) text(b []byte) int32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	if code, ok := d.texts[string(b)]; ok {
		return code
	}
	if !d.reserve(len(b)) {
		return -1
	}

	code := int32(d.values.Len)
	d.texts[string(b)] = code
	d.values.Data = append(d.values.Data, b...)
	d.values.Off = append(d.values.Off, uint32(len(d.values.Data)))
	d.hashes = append(d.hashes, schema.HashBytes(b))
	d.values.Len++
	return code
}

// reserve accounts for one more entry, or closes the dictionary and returns false.
func (d *dictionary) reserve(size int) bool {
	if d.values == nil {
		d.values = &batch.Vector{Type: d.typ}
		if d.typ.Class() == schema.ClassBytes {
			d.values.Off, d.texts = []uint32{0}, map[string]int32{}
		} else {
			d.words = map[uint64]int32{}
		}
	}
	if d.closed {
		return false
	}

	d.bytes += int64(size) + entryBytes
	full := d.values.Len >= maxEntries || len(d.words) >= maxNumbers
	if d.all.bytes.Add(int64(size)+entryBytes) > maxDictBytes || full {
		d.close()
		return false
	}
	return true
}

// close stops encoding the column. Existing snapshots stay valid.
func (d *dictionary) close() {
	d.closed, d.words, d.texts = true, nil, nil
	d.all.bytes.Add(-d.bytes)
}

func (d *dictionary) isOpen() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return !d.closed
}

// snapshot counts encoded rows and returns the current entries with their hashes. It closes a dictionary that has too
// many entries for its rows.
func (d *dictionary) snapshot(rows int) (*batch.Dictionary, []schema.ColumnHash) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rows += int64(rows)
	if d.values == nil || d.values.Len == 0 {
		return nil, nil
	}

	n := d.values.Len
	if !d.closed && int64(n) > freeEntries+d.rows/rowsPerEntry {
		d.close()
	}
	if d.shared == nil || d.shared.Values.Len < n {
		v := &batch.Vector{Type: d.typ, Len: n}
		switch d.typ.Class() {
		case schema.ClassBytes:
			v.Off, v.Data = d.values.Off[:n+1:n+1], d.values.Data[:d.values.Off[n]:d.values.Off[n]]
		case schema.ClassFloat64:
			v.F = d.values.F[:n:n]
		default:
			v.I = d.values.I[:n:n]
		}
		d.shared = &batch.Dictionary{Values: v, Family: d.family}
	}
	return d.shared, d.hashes[:n:n]
}
