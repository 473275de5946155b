package operator

import (
	"context"
	"errors"
	"iter"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// valuesOp emits the constant rows, followed by the rows of the feed.
type valuesOp struct {
	node  *fragment.Values
	size  int
	at    int
	feed  func() ([]schema.Value, error, bool)
	stats *Counters
}

// NewValues returns a single worker that emits the rows of n.
func NewValues(r *Runtime, n *fragment.Values) (*Pipe, error) {
	for _, row := range n.Rows {
		if len(row) != len(n.Types) {
			return nil, errs.New(errs.Invalid, "bad-fragment", "a constant row has %d columns, not %d",
				len(row), len(n.Types))
		}
	}

	c := &Counters{Name: "Values"}
	v := &valuesOp{node: n, size: r.Env.Debug.BatchRows, stats: c}
	if n.Feed != nil {
		next, stop := iter.Pull2(feedRows(r.ctx, n.Feed))
		v.feed = next
		r.closers = append(r.closers, func() error { stop(); return nil })
	}
	return &Pipe{Workers: []Operator{v}, Fields: n.Fields(), Stats: c}, nil
}

// errStopFeed ends a feed early.
var errStopFeed = errors.New("feed stopped")

// feedRows adapts a feed to an iterator. An error, if any, comes last.
func feedRows(ctx context.Context, feed schema.Feed) iter.Seq2[[]schema.Value, error] {
	return func(yield func([]schema.Value, error) bool) {
		err := feed(ctx, func(row []schema.Value) error {
			if !yield(row, nil) {
				return errStopFeed
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopFeed) {
			yield(nil, err)
		}
	}
}

func (v *valuesOp) Next(context.Context) (*batch.Batch, error) {
	rows := v.node.Rows[v.at:min(len(v.node.Rows), v.at+v.size)]
	v.at += len(rows)
	if len(rows) == 0 && v.feed != nil {
		var err error
		if rows, err = v.readFeed(); err != nil {
			return nil, err
		}
	}
	if len(rows) == 0 {
		return nil, nil
	}

	b := &batch.Batch{Len: len(rows)}
	for i, t := range v.node.Types {
		if v.node.Feed != nil && hasLongTexts(rows, i) {
			b.Cols = append(b.Cols, dictionaryOfTexts(t, rows, i))
			continue
		}
		col := batch.NewBuilder(t, len(rows))
		for _, row := range rows {
			col.Value(row[i])
		}
		b.Cols = append(b.Cols, col.Finish())
	}
	v.stats.CountOutput(b)
	return b, nil
}

// longTextBytes is the average length from which a feed's texts get a dictionary. The audit log repeats a list of 2,000
// hospitals in most rows, which is then copied and searched once for each batch.
const longTextBytes = 256

func hasLongTexts(rows [][]schema.Value, column int) bool {
	bytes := 0
	for _, row := range rows {
		if !row[column].Null {
			bytes += len(row[column].S)
		}
	}
	return bytes >= longTextBytes*len(rows)
}

// dictionaryOfTexts encodes a column that has at least one text.
func dictionaryOfTexts(t schema.Type, rows [][]schema.Value, column int) *batch.Vector {
	v := &batch.Vector{Type: t, Enc: batch.Dict, Len: len(rows), Codes: make([]int32, len(rows))}
	entries, codes := batch.NewBuilder(t, 0), map[string]int32{}
	valid := make([]byte, len(rows))
	for i, row := range rows {
		text := row[column]
		if text.Null {
			v.Valid = valid
			continue
		}

		code, known := codes[text.S]
		if !known {
			code = int32(len(codes))
			codes[text.S] = code
			entries.Value(text)
		}
		v.Codes[i], valid[i] = code, 1
	}
	v.Dict = &batch.Dictionary{Values: entries.Finish()}
	return v
}

// maxFeedBytes bounds the text in one batch from a feed, whose rows may be wide.
const maxFeedBytes = 4 << 20

// readFeed returns up to one batch of rows from the feed.
func (v *valuesOp) readFeed() (rows [][]schema.Value, err error) {
	for bytes := 0; len(rows) < v.size && bytes < maxFeedBytes; {
		row, err, ok := v.feed()
		if err != nil || !ok {
			v.feed = nil
			return rows, err
		}
		if len(row) != len(v.node.Types) {
			return nil, errs.New(errs.Internal, "bug", "BUG: a row of a feed has %d columns, not %d",
				len(row), len(v.node.Types))
		}

		rows = append(rows, row)
		for i := range row {
			bytes += len(row[i].S)
		}
	}
	return rows, nil
}
