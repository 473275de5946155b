package check

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// LosesMany reports whether losing some rows out of a total is suspicious. A corrected file may drop a tenth of them,
// or two of a small file's.
func LosesMany(lost, of int64) bool { return 2*lost > of || lost > 2 && 10*lost > of }

// maxSampledResults is about how many results of one delivery an Overlap follows. A share of 10% is then right to
// within half a percentage point.
const maxSampledResults = 1 << 15

// Overlap finds out which results of earlier deliveries a file has too. It first samples those deliveries, and then
// watches the file's rows, so its memory does not grow with either. A nil Overlap ignores all rows.
type Overlap struct {
	identities [][]int            // sets of ordinals, each of which recognizes a result by itself
	inFile     []map[uint64]int32 // for each identity, the number of the file's rows by sampled hash
	samples    map[schema.Digest]resultSample
	hasher     RowHasher
}

// resultSample has some results of one delivery.
type resultSample struct {
	rows   int64      // of the whole delivery
	hashes [][]uint64 // for each identity, one for each sampled row
}

// NewOverlap takes the sets of columns that recognize a result, such as the key, and the patient, time and test. It
// returns nil if there are none.
func NewOverlap(identities [][]int) *Overlap {
	if len(identities) == 0 {
		return nil
	}
	o := &Overlap{identities: identities, samples: map[schema.Digest]resultSample{}}
	for range identities {
		o.inFile = append(o.inFile, map[uint64]int32{})
	}
	return o
}

// Sample reads the identifying columns of the rows of a delivery that count. It must precede Add.
func (o *Overlap) Sample(
	ctx context.Context, rows stored.Rows, snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery,
) error {
	sample := resultSample{hashes: make([][]uint64, len(o.identities))}
	step := uint64(d.Rows/maxSampledResults + 1)
	hashes := make([][]uint64, len(o.identities))
	err := rows.ReadCurrent(ctx, snap, t, d, slices.Concat(o.identities...), func(b *batch.Batch) {
		sample.rows += int64(b.Len)
		for i, columns := range o.identities {
			hashes[i] = append(hashes[i][:0], o.hasher.Hash(b, columns)...)
		}
		for row, first := range hashes[0] {
			// Sampling by hash keeps rows with one identity together, so that their number can be compared.
			if (first>>16)%step != 0 {
				continue
			}
			for i := range hashes {
				sample.hashes[i] = append(sample.hashes[i], hashes[i][row])
				o.inFile[i][hashes[i][row]] = 0
			}
		}
	})
	if err == nil {
		o.samples[d.SHA256] = sample // unlike its ID, the digest outlasts a new version of the delivery
	}
	return err
}

// Add watches a batch of the file.
func (o *Overlap) Add(b *batch.Batch) {
	if o == nil {
		return
	}
	for i, columns := range o.identities {
		for _, hash := range o.hasher.Hash(b, columns) {
			if n, isSampled := o.inFile[i][hash]; isSampled {
				o.inFile[i][hash] = n + 1
			}
		}
	}
}

// Lacking returns how many results some deliveries have, and how many of them the file lacks. isKnown is false if one
// of the deliveries was not sampled.
func (o *Overlap) Lacking(deliveries ...*catalog.Delivery) (lacking, of int64, isKnown bool) {
	if o == nil {
		return 0, 0, len(deliveries) == 0
	}
	type hashOfIdentity struct {
		identity int
		hash     uint64
	}
	matched := map[hashOfIdentity]int32{} // one row of the file stands for one earlier result only

	for _, d := range deliveries {
		sample, isSampled := o.samples[d.SHA256]
		if !isSampled {
			return 0, 0, false
		}
		sampled, missing := len(sample.hashes[0]), int64(0)
		for row := range sampled {
			isKept := false
			for i, hashes := range sample.hashes {
				key := hashOfIdentity{i, hashes[row]}
				matched[key]++
				isKept = isKept || matched[key] <= o.inFile[i][key.hash]
			}
			if !isKept {
				missing++
			}
		}
		if sampled == 0 && sample.rows > 0 { // so few different results that the sample has missed them all
			return 0, 0, false
		}
		of += sample.rows
		lacking += sample.rows * missing / int64(max(sampled, 1))
	}
	return lacking, of, true
}

// RowHasher hashes some columns of each row. The zero value is ready for use.
type RowHasher struct {
	hasher kernel.Hasher
	hashes []uint64
}

// Hash takes a batch without a selection. The result is valid until the next call.
func (h *RowHasher) Hash(b *batch.Batch, columns []int) []uint64 {
	h.hashes = slices.Grow(h.hashes[:0], b.Len)[:b.Len]
	for i, at := range columns {
		h.hasher.Hash(h.hashes, b.Cols[at], nil, i > 0)
	}
	return h.hashes
}

// WarnOfUndoneStatements warns if the file replaces deliveries whose rows a statement has changed.
func (f *File) WarnOfUndoneStatements(ctx context.Context, old []*catalog.Delivery, r *receipt.Receipt) {
	edits := map[schema.ID]bool{}
	for _, d := range old {
		if stored.IsInserted(d) && d.Accepted > 0 {
			edits[d.ID] = true
		}
		if d.Changed.IsZero() {
			continue
		}
		before, err := f.Receipts.Decode(ctx, d)
		if err != nil {
			continue // its files are lost, and this load mends that
		}
		for _, change := range before.Changes {
			if change.Kind == "update" || change.Kind == "delete" { // retypes and erasures apply to new files too
				edits[change.ID] = true
			}
		}
	}

	if n := int64(len(edits)); n > 0 {
		r.WarnOfLoss("replaced_changes", n, "this file replaces rows that were changed since their load, which "+
			"undoes %s (UPDATE, DELETE or INSERT)", plural.Count(n, "statement"))
	}
}
