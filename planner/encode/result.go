package encode

import (
	"context"
	"encoding/json"
	"io"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/batch"
)

// CopyRows encodes a result whose first batch, b, has already been fetched. It calls flush after each batch and returns
// the row count.
func CopyRows(
	ctx context.Context, w io.Writer, res *planner.Result, b *batch.Batch, f Format, opts Options, flush func() error,
) (int64, error) {
	opts.Warnings = WarningsJSON(res.Warnings)
	enc, err := New(f, w, res.Fields, opts)
	if err != nil {
		return 0, err
	}
	defer Release(enc)

	rows := int64(0)
	for b != nil {
		rows += int64(b.NumSelected())
		if err := enc.Batch(b); err != nil {
			return rows, err
		}
		if err := flush(); err != nil {
			return rows, err
		}
		if b, err = res.Next(ctx); err != nil {
			return rows, err
		}
	}

	work := res.Stats()
	if opts.NoElapsed {
		work.Elapsed = 0
	}
	stats, err := json.Marshal(StatsOf(work))
	if err != nil {
		return rows, err
	}
	return rows, enc.Finish(Footer{Rows: rows, Stats: stats, Warnings: WarningsJSON(res.Warnings)})
}

// WriteAll encodes a whole result to a file and returns the row count.
func WriteAll(ctx context.Context, w io.Writer, res *planner.Result, f Format, opts Options) (int64, error) {
	first, err := res.Next(ctx)
	if err != nil {
		return 0, err
	}
	return CopyRows(ctx, w, res, first, f, opts, func() error { return nil })
}

// WarningsJSON is the value of "warnings" in a JSON result, nil if there are none.
func WarningsJSON(list []planner.Warning) []byte {
	if len(list) == 0 {
		return nil
	}
	text, _ := json.Marshal(list) // strings and integers always encode
	return text
}

func (f Footer) warnings() (list []struct{ Code, Message string }) {
	_ = json.Unmarshal(f.Warnings, &list) // it is empty, or comes from WarningsJSON
	return list
}
