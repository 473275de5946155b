package supersede

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// ErasedLines holds the keys of the lines that a load leaves out because their patients are erased. Such a line may say
// that a result which counts for somebody else is the erased patient's. The file then gets a tombstone with that key
// and no other cell, which withdraws the result. It must be closed.
type ErasedLines struct {
	spool      *Spool
	keptBefore []int64 // for each line, how many of the file's other rows precede it
}

// NewErasedLines returns nil if a key of the table cannot pass from one patient to another.
func NewErasedLines(dir string, t *schema.Table) *ErasedLines {
	if !t.HasKey() || slices.ContainsFunc(t.Key.ColumnIDs(), t.Identifies) {
		return nil
	}
	return &ErasedLines{spool: NewSpool(dir, t)}
}

// Add takes some ascending rows of a batch. kept is the number of rows that the file's earlier batches have kept.
func (e *ErasedLines) Add(b *batch.Batch, rows []int32, kept int64) error {
	if e == nil || len(rows) == 0 {
		return nil
	}
	for i, row := range rows {
		e.keptBefore = append(e.keptBefore, kept+int64(row)-int64(i))
	}
	lines := (&batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols), Sel: rows}).Compact()
	return e.spool.Add(withNulls(lines, valueColumns(e.spool.table), everyRow))
}

func everyRow(int) bool { return true }

// Close may be called on nil.
func (e *ErasedLines) Close() {
	if e != nil {
		e.spool.Close()
	}
}

// Compare takes the request for the rest of the file. It returns the tombstones, and their number.
func (e *ErasedLines) Compare(ctx context.Context, req Request) (tombstones []*batch.Batch, n int64, _ error) {
	if e == nil || e.spool.rows == 0 {
		return nil, 0, nil
	}
	req.erased = e
	req.Arriving = []Rows{{Delivery: req.Arriving[0].Delivery, Spool: e.spool}, req.Arriving[0]}
	req.Foreign, req.LastLines = nil, nil
	req.Ignored = allColumns(req.Table)
	c, err := newComparison(ctx, req, false)
	if err != nil {
		return nil, 0, err
	}
	defer c.Close()

	var copier extsort.Copier
	err = req.eachBatch(ctx, c.inputs[0], allColumns(req.Table), func(b *cursor) error {
		marks, err := c.marks.of(b.positions)
		marked := &batch.Batch{Len: len(marks), Cols: slices.Clone(b.columns)}
		for row, m := range marks {
			if m != 0 {
				marked.Sel = append(marked.Sel, int32(row))
			}
		}
		if len(marked.Sel) > 0 {
			n += int64(len(marked.Sel))
			tombstones = append(tombstones, withNulls(copier.Batch(marked), identifyingColumns(req.Table), everyRow))
		}
		return err
	})
	return tombstones, n, err
}

// decideErased marks an erased line if another version of its result would count without it. The erased lines are the
// first input, and the file's other rows the second.
func (c *Comparison) decideErased(versions []version) error {
	line := find(versions, func(v *version) bool { return v.input == c.inputs[0] })
	if line == nil {
		return nil
	}
	if kept := find(versions, func(v *version) bool { return v.input == c.inputs[1] }); kept != nil {
		isLastLine := kept.position-kept.first >= c.req.erased.keptBefore[line.position]
		if isLastLine || kept.withdraws {
			return nil
		}
		return errs.New(errs.Meaning, "reused-keys", "the file has one key (%s) for two patients, and the patient of "+
			"its last line was erased; nothing was loaded", strings.Join(c.req.Table.KeyNames(), ", ")).
			WithHint("send only the right line for each result")
	}

	top := find(versions, func(v *version) bool { return v.role == staying && v.shelf != schema.Overruled })
	if top == nil || top.rank > line.rank || top.stub || top.patient == line.patient {
		return nil
	}
	successorLeaves := slices.ContainsFunc(versions, func(v version) bool {
		return v.role == leaving && v.rank > top.rank && !isOutOfPlay(v.shelf)
	})
	if top.shelf == schema.Current || top.shelf == schema.Superseded && successorLeaves {
		c.move(*line, schema.Deleted)
	}
	return nil
}

// withNulls copies a batch without a selection, and empties some columns in the rows that pass a test.
func withNulls(b *batch.Batch, columns []int, test func(row int) bool) *batch.Batch {
	out := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols)}
	for _, at := range columns {
		v := b.Cols[at].Flatten()
		cells := batch.NewBuilder(v.Type, b.Len)
		for row := range b.Len {
			if test(row) {
				cells.Null()
			} else {
				cells.Row(v, row)
			}
		}
		out.Cols[at] = cells.Finish()
	}
	return out
}
