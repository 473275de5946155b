package sink

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// sortLayout describes the rows being sorted: the table's columns, any lines, and computed partition values.
type sortLayout struct {
	table  *schema.Table
	types  []schema.Type
	stored int // the number of columns before the computed ones
	keys   []int
	parts  []int // ordinals of the partition values
}

func newSortLayout(t *schema.Table) *sortLayout {
	l := &sortLayout{table: t}
	for _, c := range t.Columns {
		l.types = append(l.types, c.Type)
	}
	if t.KeepsLines() {
		l.types = append(l.types, schema.TypeInt64)
	}
	l.stored = len(l.types)

	for _, p := range t.PartitionBy {
		at := t.ColumnByID(p.Column)
		if p.Kind != schema.Identity {
			l.types = append(l.types, p.ResultType(t.Columns[at].Type))
			at = len(l.types) - 1
		}
		l.parts = append(l.parts, at)
	}

	l.keys = append(l.keys, l.parts...)
	for _, id := range t.SortBy {
		l.keys = append(l.keys, t.ColumnByID(id))
	}
	return l
}

// extend appends the computed partition values to a batch.
func (l *sortLayout) extend(b *batch.Batch) *batch.Batch {
	out := WithLines(l.table, b)
	for _, p := range l.table.PartitionBy {
		if p.Kind != schema.Identity {
			out.Cols = append(out.Cols, transform(p, b.Cols[l.table.ColumnByID(p.Column)]))
		}
	}
	return out
}

// partitionOf returns the partition of a row of an extended batch.
func (l *sortLayout) partitionOf(b *batch.Batch, row int) []schema.Value {
	values := make([]schema.Value, len(l.parts))
	for i, column := range l.parts {
		values[i] = b.Cols[column].Value(row)
	}
	return values
}

// sort reads a stream to its end and returns its rows in order.
func (l *sortLayout) sort(ctx context.Context, sorter *extsort.Sorter, next storage.Stream) (*extsort.Iterator, error) {
	for {
		b, err := next(ctx)
		if err != nil {
			return nil, err
		}
		if b == nil {
			return sorter.Sort()
		}
		if err := sorter.Add(l.extend(b)); err != nil {
			return nil, err
		}
	}
}

// writePartitions writes sorted rows, one partition at a time.
func (l *sortLayout) writePartitions(ctx context.Context, it *extsort.Iterator, draft *storage.Draft) error {
	c := &partitionSplitter{layout: l, it: it}
	for n := 0; ; n++ {
		b, err := c.peek(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			return nil
		}
		if n == MaxPartitions {
			return TooManyPartitions(l.table)
		}

		values := l.partitionOf(b, c.pos)
		if err := draft.Write(ctx, values, func(ctx context.Context) (*batch.Batch, error) {
			return c.next(ctx, values)
		}); err != nil {
			return fmt.Errorf("write partition %q: %w", l.table.PartitionPath(values), err)
		}
	}
}

// transform applies a partition transform to a column, memoized per dictionary entry or per day.
func transform(p schema.Transform, v *batch.Vector) *batch.Vector {
	out := batch.NewBuilder(schema.TypeInt32, v.Len)
	memo := map[int64]schema.Value{}
	for i := range v.Len {
		if v.IsNull(i) {
			out.Null()
			continue
		}

		key, ok := transformKey(p, v, i)
		if !ok {
			out.Value(p.Apply(v.Value(i)))
			continue
		}

		x, seen := memo[key]
		if !seen {
			x = p.Apply(v.Value(i))
			memo[key] = x
		}
		out.Value(x)
	}
	return out.Finish()
}

func transformKey(p schema.Transform, v *batch.Vector, i int) (int64, bool) {
	switch {
	case v.Enc == batch.Dict:
		return int64(v.Codes[i]), true
	case v.Type.Class() != schema.ClassInt64:
		return 0, false
	case p.Kind != schema.Bucket && v.Type.Kind == schema.Timestamp:
		return schema.DayOf(v.Int64(i)), true
	}
	return v.Int64(i), true
}
