package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// tryNode implements TRY: rows on which the operand fails become NULL. It finds them by bisection, so a few bad rows
// cost only a few extra evaluations.
type tryNode struct {
	arg   node
	typ   schema.Type
	fixed bool // the operand reads no column
}

func (n *tryNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if !isValueError(err) {
		return v, err
	}
	if n.fixed {
		return constant(schema.NullValue(n.typ), b.Len), nil
	}
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	out := batch.NewBuilder(n.typ, b.Len)
	if err := n.bisect(b, rows, out); err != nil {
		return nil, err
	}

	for out.Len() < b.Len {
		out.Null()
	}
	return out.Finish(), nil
}

// isValueError excludes limits and cancellation, which TRY must not swallow.
func isValueError(err error) bool { return errs.Is(err, errs.Meaning) }

// bisect appends the results of the listed rows, some of which fail, and NULL for the rows in between.
func (n *tryNode) bisect(b *batch.Batch, rows []int32, out *batch.Builder) error {
	if len(rows) == 1 {
		for out.Len() < int(rows[0])+1 {
			out.Null()
		}
		return nil
	}

	for _, half := range [][]int32{rows[:len(rows)/2], rows[len(rows)/2:]} {
		v, err := n.arg.eval(b, half)
		switch {
		case isValueError(err):
			if err := n.bisect(b, half, out); err != nil {
				return err
			}
		case err != nil:
			return err
		default:
			for _, row := range half {
				for out.Len() < int(row) {
					out.Null()
				}
				out.Row(v, int(row))
			}
		}
	}
	return nil
}
