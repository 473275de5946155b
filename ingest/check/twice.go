package check

import (
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
)

// lineCounts counts how often the first lines of a file occur in it. An export that was written twice, or that joins
// each result to two other rows, has each of them exactly twice. A nil lineCounts counts nothing.
type lineCounts struct {
	hashes []uint64
	counts []int
	filter [4]uint64 // a bit for the low byte of each hash, so that most lines need no search
	lines  int
}

func (c *lineCounts) add(ch *csvscan.Chunk) {
	const maxFollowed, maxLines = 32, 1 << 17 // a larger file that is doubled stands out by its size
	for i := 0; c != nil && i < len(ch.Records) && c.lines < maxLines; i++ {
		c.lines++
		hash := xxh3.Hash(ch.Raw(&ch.Records[i]))
		word, bit := &c.filter[uint8(hash)/64], uint64(1)<<(hash%64)
		at := -1
		if *word&bit != 0 {
			at = slices.Index(c.hashes, hash)
		}
		if at >= 0 {
			c.counts[at]++
		} else if len(c.hashes) < maxFollowed {
			c.hashes, c.counts = append(c.hashes, hash), append(c.counts, 1)
			*word |= bit
		}
	}
}

// areDoubled allows for a few lines that the source really has twice, and so the doubled file four times.
func (c *lineCounts) areDoubled() bool {
	const minLines = 3
	if c == nil {
		return false
	}
	twice := 0
	for _, count := range c.counts {
		if count == 2 {
			twice++
		}
	}
	return twice >= minLines && 5*twice >= 4*len(c.counts)
}

// sameRows finds the previous period's rows in another order or notation, in which their bytes do not give them away.
// The hash of a column does not depend on the order.
func (c *comparer) sameRows() {
	isOther := func(col receipt.Column) bool {
		old := columnOf(c.before, col.Name)
		return old == nil || old.Hash != col.Hash
	}
	isComparable := c.now.Accepted == c.before.Accepted && c.now.Accepted > 2 && c.now.SHA256 != c.before.SHA256
	if t := c.file.Table; isComparable && !t.Reference && !t.HasKey() && !slices.ContainsFunc(c.now.Columns, isOther) {
		c.add(receipt.Difference{
			Kind: finding.DoubledMonth, Check: "same_rows",
			Text: "the file has the same rows as an earlier one, so they would count twice",
		})
	}
}
