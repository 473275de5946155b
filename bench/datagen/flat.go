package datagen

import (
	"context"
	"io"
	"math/rand/v2"
	"path/filepath"
)

// Flat is a set of tables whose rows do not depend on each other.
type Flat struct {
	seed   uint64
	tables []flatTable
}

type flatTable struct {
	name, header string
	rows         int64
	row          func(dst []byte, d sampler, i uint64) []byte // appends the cells, each followed by a comma
}

// WriteFiles writes each table to dir/NAME.csv.
func (f Flat) WriteFiles(ctx context.Context, dir string, workers int, progress Progress) error {
	for n, t := range f.tables {
		chunks := evenChunks(t.rows, func(dst []byte, first, last int64) []byte {
			d := sampler{rand.NewPCG(mix(f.seed)+uint64(n), mix(uint64(first)))}
			for i := first; i < last; i++ {
				dst = t.row(dst, d, uint64(i))
				dst[len(dst)-1] = '\n'
			}
			return dst
		})
		write := func(w io.Writer) error { return writeChunks(ctx, w, t.header+"\n", chunks, workers, progress) }
		if err := writeAtomically(filepath.Join(dir, t.name+".csv"), write); err != nil {
			return err
		}
	}
	return nil
}
