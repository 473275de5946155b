package segment

import (
	"context"
	"crypto/sha256"
	"hash"
	"io"
	"sync"
	"sync/atomic"

	"github.com/zeebo/xxh3"
	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// HashColumns decodes every page through the query reader, using parallel goroutines. It returns the hash of each
// column in Columns and the row count, which a load compares with those of its input.
func (f *File) HashColumns(ctx context.Context, parallel int) ([]schema.ColumnHash, int64, error) {
	if f.index.rows < parallelRows {
		parallel = 1
	}
	h := &columnHasher{f: f, sums: make([]schema.ColumnHash, len(f.index.columns))}
	group, ctx := errgroup.WithContext(ctx)
	for range max(1, parallel) {
		group.Go(func() error { return h.run(ctx) })
	}
	if err := group.Wait(); err != nil {
		return nil, 0, err
	}
	return h.sums, f.index.rows, nil
}

// columnHasher hashes the chunks of a file in any order: sums do not depend on it.
type columnHasher struct {
	f    *File
	next atomic.Int64 // index of the next chunk
	mu   sync.Mutex
	sums []schema.ColumnHash
}

func (h *columnHasher) run(ctx context.Context) error {
	var r ChunkReader
	var dense encoding.Compactor
	columns := len(h.f.index.columns)
	for {
		i := int(h.next.Add(1) - 1)
		if i >= columns*len(h.f.index.groups) {
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}

		var sum schema.ColumnHash
		r.Reset(h.f, i/columns, i%columns)
		if err := r.hash(&sum, h.f.Pages(i/columns), &dense); err != nil {
			return err
		}

		h.mu.Lock()
		h.sums[i%columns].Add(sum)
		h.mu.Unlock()
	}
}

// hash adds the chunk's values to sum, hashing each dictionary entry only once. It also verifies the stored sum and
// entry counts, since queries rely on them.
func (r *ChunkReader) hash(sum *schema.ColumnHash, pages int, dense *encoding.Compactor) error {
	dict, err := r.Dictionary()
	if err != nil {
		return err
	}

	var counts []uint64
	if dict != nil {
		counts = make([]uint64, dict.Values.Len)
	}

	var total decimal.Int128
	for i := range pages {
		v, err := r.storedPage(i)
		if err != nil {
			return err
		}
		if k := constantEntry(dict, v); k >= 0 {
			counts[k] += uint64(v.Len)
			continue
		}
		if rows := v.Len; v.Enc != batch.Const {
			v = dense.NonNull(v, 0, rows)
			sum.AddTimes(schema.HashNull(), uint64(rows-v.Len))
		}
		hashVector(sum, v, counts)
		if r.chunk.hasSum {
			total = addValues(total, v)
		}
	}

	if err := r.checkTotals(total, counts); err != nil {
		return err
	}

	for k, n := range counts {
		sum.AddTimes(hashPayload(dict.Values, k), n)
	}
	return nil
}

// storedPage is like Page but always reads the bytes, even if statistics show that the page is constant.
func (r *ChunkReader) storedPage(i int) (*batch.Vector, error) {
	err := r.guard(func() error { return r.decodePage(i) })
	return &r.vec, err
}

// hashVector adds the values of v to sum, or its codes to counts. Only a Const vector may be NULL.
func hashVector(sum *schema.ColumnHash, v *batch.Vector, counts []uint64) {
	switch {
	case v.Enc == batch.Dict:
		countCodes(counts, v.Codes)
	case v.Enc == batch.Flat:
		addHashes(sum, v)
	case v.Valid == nil:
		sum.AddTimes(hashPayload(v, 0), uint64(v.Len))
	default:
		sum.AddTimes(schema.HashNull(), uint64(v.Len))
	}
}

// addHashes adds the hashes of a flat vector without NULLs.
func addHashes(sum *schema.ColumnHash, v *batch.Vector) {
	switch v.Type.Class() {
	case schema.ClassInt64:
		sum.AddInt64s(v.I[:v.Len])
	case schema.ClassFloat64:
		sum.AddFloat64s(v.F[:v.Len])
	case schema.ClassBytes:
		sum.AddTexts(v.Off[:v.Len+1], v.Data)
	default:
		for i := range v.Len {
			sum.Add(hashPayload(v, i))
		}
	}
}

// hashFile writes a whole file to h.
func hashFile(ctx context.Context, h hash.Hash, r io.ReaderAt, size int64, name string) error {
	buf := make([]byte, min(size, 256<<10))
	for at := int64(0); at < size; {
		if err := ctx.Err(); err != nil {
			return err
		}
		n := min(size-at, int64(len(buf)))
		if err := readAt(r, buf[:n], at); err != nil {
			return location{file: name, group: -1}.classify(err)
		}
		h.Write(buf[:n])
		at += n
	}
	return nil
}

// VerifyChecksum checks that a file holds what its Writer wrote. That takes a tenth of the time of Verify, or less.
func VerifyChecksum(ctx context.Context, r io.ReaderAt, size int64, name string, want xxh3.Uint128) error {
	h := xxh3.New()
	if err := hashFile(ctx, h, r, size, name); err != nil || h.Sum128() == want {
		return err
	}
	return errs.New(errs.Corrupt, "corrupt-segment", "segment %s is damaged: it differs from what was written", name)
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
