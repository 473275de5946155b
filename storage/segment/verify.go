package segment

import (
	"context"
	"crypto/sha256"
	"io"
	"sync"
	"sync/atomic"

	"github.com/zeebo/xxh3"
	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// HashColumns decodes every page through the query reader, using parallel goroutines. It returns the hash of each
// column in Columns and the row count.
func (f *File) HashColumns(ctx context.Context, parallel int) ([]schema.ColumnHash, int64, error) {
	columns := make([]ColumnStats, len(f.index.columns))
	if err := f.hashColumns(ctx, parallel, columns, nil); err != nil {
		return nil, 0, err
	}

	sums := make([]schema.ColumnHash, len(f.Columns()))
	for i := range sums {
		sums[i] = columns[i].Hash
	}
	return sums, f.index.rows, nil
}

// ReadBack decodes every page of the file that in describes, and sets each column's Hash and Distinct. The caller
// compares the hashes with those of its input, unless the file is a patch: that is compared with want here.
func (in *Info) ReadBack(ctx context.Context, f *File, parallel int, want *Expected) error {
	if f.index.rows != in.Rows {
		return errs.New(errs.Corrupt, "read-back", "segment %s has %d rows, %d were written",
			f.index.segment, f.index.rows, in.Rows)
	}

	columns := make([]ColumnStats, len(f.index.columns)) // with _delivery and the labels
	if err := f.hashColumns(ctx, parallel, columns, want); err != nil {
		return err
	}
	for i := range in.Columns {
		if known := want.knownStats(i); known != nil {
			columns[i] = *known
		} else if want != nil && want.input[i] != want.readBack[i] {
			return errs.New(errs.Corrupt, "read-back", "segment %s: column %q differs from what was written",
				f.index.segment, f.index.columns[i].Name)
		}
		in.Columns[i].Hash = columns[i].Hash
		if len(in.Columns) <= wideTableColumns {
			in.Columns[i].Distinct = columns[i].Distinct
		}
	}
	return nil
}

// hashColumns sets Hash and Distinct of each column. Neither depends on the order of the chunks. Of a column whose
// statistics want knows, it only verifies the checksums. want may be nil.
func (f *File) hashColumns(ctx context.Context, parallel int, columns []ColumnStats, want *Expected) error {
	if f.index.rows < parallelRows {
		parallel = 1
	}

	var next atomic.Int64
	var mu sync.Mutex
	verify := func(h *chunkHasher, chunk int) error {
		group, column := chunk/len(columns), chunk%len(columns)
		if want.knownStats(column) != nil {
			_, err := f.ReadChunk(ctx, group, f.index.columns[column].ID)
			return err
		}
		err := h.hash(f, group, column)

		mu.Lock()
		defer mu.Unlock()
		columns[column].Hash.Add(h.sum)
		if h.hasValues {
			columns[column].Distinct.Merge(h.distinct)
		}
		if want != nil && !want.copied[chunk] {
			want.readBack[column].Add(h.sum)
		}
		return err
	}

	group, ctx := errgroup.WithContext(ctx)
	for range max(1, parallel) {
		group.Go(panics.Guard(func() error {
			h := chunkHashers.Get().(*chunkHasher)
			defer h.recycle()
			h.sketches = len(f.Columns()) <= wideTableColumns+1+labelColumns
			for i := int(next.Add(1) - 1); i < len(columns)*len(f.index.groups); i = int(next.Add(1) - 1) {
				if err := ctx.Err(); err != nil {
					return err
				}
				if err := verify(h, i); err != nil {
					return err
				}
			}
			return nil
		}))
	}
	return group.Wait()
}

// chunkHasher hashes the values of one chunk after another.
type chunkHasher struct {
	sketches bool
	sum      schema.ColumnHash
	distinct Sketch
	// hasValues says that distinct has had a value added. Otherwise the column's sketch must not get registers.
	hasValues bool

	reader ChunkReader
	dense  encoding.Compactor
	hasher batch.Hasher
}

var chunkHashers = sync.Pool{New: func() any { return new(chunkHasher) }}

// recycle keeps the buffers, which hold one page, for the next file.
func (h *chunkHasher) recycle() {
	r := &h.reader
	h.reader = ChunkReader{raw: r.raw, body: r.body, dec: r.dec, valid: r.valid}
	if cap(r.raw)+cap(r.body)+cap(r.dec.Data) <= maxRecycledBytes {
		chunkHashers.Put(h)
	}
}

// hash sets sum and distinct, hashing each dictionary entry only once. It also verifies the stored sum and entry
// counts, since queries rely on them.
func (h *chunkHasher) hash(f *File, group, column int) error {
	r := &h.reader
	r.Reset(f, group, column)
	h.sum, h.hasValues = schema.ColumnHash{}, false
	clear(h.distinct.registers)
	dict, err := r.Dictionary()
	if err != nil {
		return err
	}

	var counts []uint64
	if dict != nil {
		counts = make([]uint64, dict.Values.Len)
	}

	var total decimal.Int128
	for i := range f.Pages(group) {
		v, err := r.storedPage(i)
		if err != nil {
			return err
		}
		if k := constantEntry(dict, v); k >= 0 {
			counts[k] += uint64(v.Len)
			continue
		}
		if v = h.addPage(v, counts); r.chunk.hasSum {
			total = addValues(total, v)
		}
	}

	if dict != nil {
		h.addValues(dict.Values, counts)
	}
	if r.chunk.bloom.size > 0 { // it has passed through the spool, which the file's checksum does not cover
		if _, err := r.MayContain(nil); err != nil {
			return err
		}
	}
	return r.checkTotals(total, counts)
}

// addPage adds the values of a page, or its codes to counts. It returns the page without NULLs, unless it is Const.
func (h *chunkHasher) addPage(v *batch.Vector, counts []uint64) *batch.Vector {
	rows := v.Len
	switch {
	case v.Enc == batch.Const && v.Valid != nil:
		h.sum.AddTimes(schema.HashNull(), uint64(rows))
		return v
	case v.Enc == batch.Const:
		one := *v
		one.Len = 1
		h.addValues(&one, []uint64{uint64(rows)})
		return v
	}

	v = h.dense.NonNull(v, 0, rows)
	h.sum.AddTimes(schema.HashNull(), uint64(rows-v.Len))
	if v.Enc == batch.Dict {
		countCodes(counts, v.Codes)
	} else {
		h.addValues(v, nil)
	}
	return v
}

// addValues adds each payload of v as often as counts says, or once if counts is nil.
func (h *chunkHasher) addValues(v *batch.Vector, counts []uint64) {
	for k := 0; k < v.Len; {
		tile := h.hasher.Tile(v, k)
		if h.sketches {
			h.distinct.add(tile)
			h.hasValues = true
		}
		if counts == nil {
			h.sum.AddAll(tile)
		} else {
			for i, n := range counts[k:][:len(tile)] {
				h.sum.AddTimes(tile[i], n)
			}
		}
		k += len(tile)
	}
}

// storedPage is like Page but always reads the bytes, even if statistics show that the page is constant.
func (r *ChunkReader) storedPage(i int) (*batch.Vector, error) {
	err := r.guard(func() error { return r.decodePage(i) })
	return &r.vec, err
}

const hashBufferBytes = 256 << 10

var hashBuffers = sync.Pool{New: func() any { return new([hashBufferBytes]byte) }}

// hashFile writes a whole file to h.
func hashFile(ctx context.Context, h io.Writer, r io.ReaderAt, size int64, name string) error {
	buf := hashBuffers.Get().(*[hashBufferBytes]byte)
	defer hashBuffers.Put(buf)
	for at := int64(0); at < size; {
		if err := ctx.Err(); err != nil {
			return err
		}
		n := min(size-at, int64(len(buf)))
		if err := readAt(r, buf[:n], at); err != nil {
			return location{file: name, group: -1}.classify(err)
		}
		_, _ = h.Write(buf[:n]) // a hash cannot fail
		at += n
	}
	return nil
}

// VerifyChecksum checks that a file holds what its Writer wrote, and returns the SHA-256 of the bytes that it checked.
func VerifyChecksum(
	ctx context.Context, r io.ReaderAt, size int64, name string, want xxh3.Uint128,
) (schema.Digest, error) {
	quick, digest := xxh3.New(), sha256.New()
	err := hashFile(ctx, io.MultiWriter(quick, digest), r, size, name)
	if err == nil && quick.Sum128() != want {
		err = errs.New(errs.Corrupt, "corrupt-segment", "segment %s is damaged: it differs from what was written", name)
	}
	return schema.Digest(digest.Sum(nil)), err
}

// Verify reads the whole file and checks its SHA-256.
func Verify(ctx context.Context, r io.ReaderAt, size int64, name string, want schema.Digest) error {
	h := sha256.New()
	if err := hashFile(ctx, h, r, size, name); err != nil {
		return err
	}

	var got schema.Digest
	if h.Sum(got[:0]); got != want {
		return errs.New(errs.Corrupt, "corrupt-segment", "segment %s is damaged: its SHA-256 is %s, the catalog has %s",
			name, got, want)
	}
	return nil
}
