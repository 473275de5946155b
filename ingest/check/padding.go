package check

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A spreadsheet turns the patient 004400 into 4400, who is somebody else to counts, opt-outs and erasures.

const zerosCheck = "zeros"

// padding describes the identifiers that consist of digits, among the first rows of each batch.
type padding struct {
	shortest, longest int
	hasZeros          bool
}

func (p *padding) add(t *schema.Table, b *batch.Batch) {
	const rows = 256
	at := t.ColumnByID(t.Subject.Column)
	if !t.HasSubject() || at < 0 || b.Cols[at].Type.Class() != schema.ClassBytes {
		return
	}
	for row := range min(b.Len, rows) {
		if b.Cols[at].IsNull(row) {
			continue
		}
		if id := subject.Canonical(b.Cols[at].Bytes(row)); subject.IsNumeral(id) {
			p.shortest, p.longest = min(cmp.Or(p.shortest, len(id)), len(id)), max(p.longest, len(id))
			p.hasZeros = p.hasZeros || id[0] == '0' && len(id) > 1
		}
	}
}

// PaddedTo returns the number of digits to which leading zeros fill all sampled patient numbers, or 0.
func (s *Sample) PaddedTo() int {
	p := &s.identifiers
	if p.hasZeros && p.shortest == p.longest {
		return p.longest
	}
	return 0
}

func (c *comparer) lostZeros(column string) {
	was := cmp.Or(c.before.Record, &receipt.StoredRecord{}).PaddedTo
	now := c.sample.identifiers
	if !now.hasZeros && 0 < now.shortest && now.shortest < was {
		c.add(receipt.Difference{
			Check: zerosCheck, Column: column, Before: strconv.Itoa(was), Now: strconv.Itoa(now.shortest),
			Text: fmt.Sprintf("the numbers in column %q had %d digits and have lost their leading zeros, so they "+
				"name other patients; export the file again, and do not save it from a spreadsheet", column, was),
		})
	}
}
