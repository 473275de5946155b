package extsort

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A merge keeps one block per run and a few batches in memory. Both are bounded in bytes as well as rows, because rows
// may hold long reports or thousands of columns.
const (
	blockBytes = 512 << 10 // unless a single row is longer
	batchBytes = 4 << 20   // text in a merged batch; may be exceeded by one block
	wideBytes  = 32 << 20  // cells in a merged batch
	minRows    = 64        // amortizes the per-column vector overhead
)

// rowsOfBlock returns the rows per block, ignoring text.
func rowsOfBlock(rowBytes int) int {
	return min(blockRows, max(minRows, blockBytes/max(1, rowBytes)))
}

// rowsOfBatch returns the rows per merged batch, ignoring text.
func rowsOfBatch(columns int) int {
	return min(batch.MaxRows, max(minRows, wideBytes/(cellCost*max(1, columns))))
}

// textEnds returns the cumulative text size per row, summed over all flat text columns, or nil if there are none.
func textEnds(cols []*batch.Vector) (ends []uint32) {
	own := false
	for _, v := range cols {
		switch {
		case v.Enc == batch.Dict || v.Type.Class() != schema.ClassBytes:
			continue
		case ends == nil:
			ends = v.Off
			continue
		case !own:
			ends, own = slices.Clone(ends), true
		}
		for i, end := range v.Off {
			ends[i] += end
		}
	}
	return ends
}

func textBytes(ends []uint32, from, to int) int {
	if ends == nil {
		return 0
	}
	return int(ends[to] - ends[from])
}
