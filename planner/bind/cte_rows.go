package bind

import (
	"context"
	"strconv"

	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// rowBuffer holds the rows of a recursive CTE. A schema.Value is seven times the size of an integer, so full batches
// are stored by column.
type rowBuffer struct {
	columns []batch.Field
	packed  []*batch.Batch
	loose   [][]schema.Value // the rows after those
	rows    int64
	bytes   int64 // once all rows are packed
}

func (b *rowBuffer) add(row []schema.Value) {
	b.rows++
	for _, v := range row {
		b.bytes += 8 + int64(len(v.S))
		if v.Type.Class() == schema.ClassInt128 {
			b.bytes += 8
		}
	}
	if b.loose = append(b.loose, row); len(b.loose) < batch.MaxRows {
		return
	}

	full := &batch.Batch{Len: len(b.loose)}
	for i, f := range b.columns {
		if f.Type.Unrounded { // a fraction
			f.Type = schema.TypeBinary
		}
		column := batch.NewBuilder(f.Type, full.Len)
		for _, row := range b.loose {
			column.Value(row[i])
		}
		full.Cols = append(full.Cols, column.Finish())
	}
	b.packed, b.loose = append(b.packed, full), nil
}

// plan returns a node with the rows, in the order they were added. None may be added afterwards.
func (b *rowBuffer) plan() logical.Node {
	if len(b.packed) == 0 {
		return quotient.ConstantRows(b.columns, b.loose)
	}
	return fedRows(b.columns, b.rows, b.feed)
}

func (b *rowBuffer) feed(ctx context.Context, yield func([]schema.Value) error) error {
	for _, full := range b.packed {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := EachRow(full, yield); err != nil {
			return err
		}
	}
	for _, row := range b.loose {
		if err := yield(row); err != nil {
			return err
		}
	}
	return nil
}

// EachRow passes the selected rows of b to yield, which may keep them.
func EachRow(b *batch.Batch, yield func([]schema.Value) error) error {
	b = b.Compact()
	for r := range b.Len {
		row := make([]schema.Value, len(b.Cols))
		for i, c := range b.Cols {
			row[i] = c.Value(r)
		}
		if err := yield(row); err != nil {
			return err
		}
	}
	return nil
}

// fedRows is quotient.ConstantRows for rows that come from a feed.
func fedRows(columns []batch.Field, count int64, feed schema.Feed) logical.Node {
	return logical.BottomUp(quotient.ConstantRows(columns, nil), func(n logical.Node) logical.Node {
		if v, ok := n.(*logical.Values); ok {
			v.Feed, v.FeedRows = feed, count
		}
		return n
	})
}

// unknownRows stands for the rows of a CTE that has not run. Were it empty, the optimizer would drop the tables that
// are joined with it, and their bytes would be missing from the estimate.
func unknownRows(columns []batch.Field) logical.Node {
	return fedRows(columns, 1, func(context.Context, func([]schema.Value) error) error { return nil })
}

// recursionResult accumulates the rows of all rounds.
type recursionResult struct {
	all       rowBuffer
	fresh     *rowBuffer      // those that the current round has added
	seen      map[string]bool // nil for UNION ALL
	seenBytes int64
}

// entryBytes is the approximate size of an entry of seen, besides its key.
const entryBytes = 40

func (g *recursionResult) add(row []schema.Value) error {
	if g.seen != nil {
		key := rowKey(row)
		if g.seen[key] {
			return nil
		}
		g.seen[key] = true
		g.seenBytes += entryBytes + int64(len(key))
	}

	g.all.add(row)
	g.fresh.add(row)
	if g.all.bytes+g.seenBytes > maxRecursionBytes {
		return errs.New(errs.Limit, "recursion-limit-exceeded",
			"the rows of a recursive expression take more than %d MiB", maxRecursionBytes>>20).
			WithHint("select fewer columns, or end it earlier; GENERATE_SERIES has no such limit")
	}
	return nil
}

// rowKey encodes a row for duplicate detection.
func rowKey(row []schema.Value) string {
	var key []byte
	for _, v := range row {
		if v.Null {
			key = append(key, '-')
			continue
		}
		text := v.String()
		key = append(strconv.AppendInt(key, int64(len(text)), 10), ':')
		key = append(key, text...)
	}
	return string(key)
}
