package encode

import (
	"context"
	"fmt"
	"io"

	"github.com/apache/arrow/go/v17/arrow/ipc"
)

// CopyArrowRows copies up to limit rows of an Arrow stream, starting at row offset. The stream is trusted; see
// ArrowRows.
func CopyArrowRows(ctx context.Context, w io.Writer, in io.Reader, offset, limit int64) error {
	r, err := ipc.NewReader(in)
	if err != nil {
		return fmt.Errorf("read the result: %w", err)
	}
	defer r.Release()

	out := ipc.NewWriter(w, ipc.WithSchema(r.Schema()))
	for limit > 0 && r.Next() {
		if err := ctx.Err(); err != nil {
			return err
		}

		rows := r.Record().NumRows()
		if n := min(limit, rows-offset); n > 0 {
			part := r.Record().NewSlice(offset, offset+n)
			err := out.Write(part)
			part.Release()
			if err != nil {
				return err
			}
			limit -= n
		}
		offset = max(0, offset-rows)
	}

	if err := r.Err(); err != nil {
		return fmt.Errorf("read the result: %w", err)
	}
	return out.Close()
}
