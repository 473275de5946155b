package datagen

import (
	"context"
	"io"
	"math"
	"math/rand/v2"
	"path/filepath"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Retail is the data of a decision support benchmark: orders of parts from suppliers, with the sizes and distributions
// that TPC-H (revision 3, chapter 4) or the Star Schema Benchmark (O'Neil et al. 2009) ask for. It is immutable and
// safe to share.
type Retail struct {
	seed                                uint64
	suppliers, parts, customers, orders int64
	clerks                              int64
	text                                prose
	days                                []time.Time // from 1992 to 1998
	tables                              func(*Retail) []tableSpec
}

// tableSpec describes how to generate one table.
type tableSpec struct {
	name, header string
	count        int64 // rows, or orders where each makes several
	row          func(dst []byte, d sampler, i int64) []byte
}

// RetailScaleMax bounds the data at 6 TB of text.
const RetailScaleMax = 10_000

// NewTPCH plans the eight tables of TPC-H; scale 1 has 6 million line items.
func NewTPCH(scale float64, seed uint64) (*Retail, error) {
	r, err := newRetail(scale, seed)
	if err != nil {
		return nil, err
	}
	r.suppliers, r.parts, r.customers = scaledRows(scale, 10_000), scaledRows(scale, 200_000),
		scaledRows(scale, 150_000)
	r.tables = (*Retail).tpch
	return r, nil
}

// NewSSB plans the five tables of the Star Schema Benchmark; scale 1 has 6 million line items.
func NewSSB(scale float64, seed uint64) (*Retail, error) {
	r, err := newRetail(scale, seed)
	if err != nil {
		return nil, err
	}
	r.suppliers, r.parts, r.customers = scaledRows(scale, 2_000), scaledRows(scale, 200_000), scaledRows(scale, 30_000)
	if scale > 1 {
		r.parts = int64(200_000 * (1 + math.Floor(math.Log2(scale))))
	}
	r.tables = (*Retail).ssb
	return r, nil
}

func newRetail(scale float64, seed uint64) (*Retail, error) {
	if !(scale > 0 && scale <= RetailScaleMax) {
		return nil, errs.New(errs.Invalid, "bad-scale", "a scale of %g: must be above 0 and at most %d",
			scale, RetailScaleMax)
	}
	r := &Retail{seed: seed, orders: scaledRows(scale, 1_500_000), clerks: scaledRows(scale, 1_000), text: newProse()}
	for at := time.Date(1992, 1, 1, 0, 0, 0, 0, time.UTC); at.Year() < 1999; at = at.AddDate(0, 0, 1) {
		r.days = append(r.days, at)
	}
	return r, nil
}

// scaledRows returns a table's size at a scale factor, with a minimum so that joins find matches.
func scaledRows(scale float64, rows int64) int64 {
	return max(8, int64(math.Round(scale*float64(rows))))
}

// Lines returns the number of line items, about six million times the scale factor.
func (r *Retail) Lines() int64 {
	total := int64(0)
	for i := range r.orders {
		total += int64(r.linesOf(i))
	}
	return total
}

// WriteFiles writes dir/TABLE.csv for every table.
func (r *Retail) WriteFiles(ctx context.Context, dir string, workers int, progress Progress) error {
	for _, s := range r.tables(r) {
		write := func(w io.Writer) error { return r.write(ctx, w, s, workers, progress) }
		if err := writeAtomically(filepath.Join(dir, s.name+".csv"), write); err != nil {
			return err
		}
	}
	return nil
}

// Tables are the names of the tables with their headers.
func (r *Retail) Tables() (names, headers []string) {
	for _, s := range r.tables(r) {
		names, headers = append(names, s.name), append(headers, s.header)
	}
	return names, headers
}

func (r *Retail) write(ctx context.Context, w io.Writer, s tableSpec, workers int, progress Progress) error {
	return writeChunks(ctx, w, s.header, evenChunks(s.count, func(dst []byte, first, last int64) []byte {
		for i := first; i < last; i++ {
			dst = s.row(dst, r.rowSampler(s.name, i), i)
			dst[len(dst)-1] = '\n' // in place of the last cell's comma
		}
		return dst
	}), workers, progress)
}

// rowSampler returns the random stream of one row, so that two tables can derive the same order.
func (r *Retail) rowSampler(table string, i int64) sampler {
	h := r.seed
	for _, c := range table {
		h = mix(h ^ uint64(c))
	}
	return sampler{rand.NewPCG(h, mix(uint64(i)))}
}

// between is uniform from lo to hi.
func (d sampler) between(lo, hi int64) int64 { return lo + int64(d.below(uint64(hi-lo+1))) }

// oneOf picks a word uniformly.
func (d sampler) oneOf(of []string) string { return of[d.below(uint64(len(of)))] }
