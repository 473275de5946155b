package rewrite

import (
	"bytes"
	"context"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Frames are batches in the encoding in which they travel between nodes.

func fieldsOf(t *schema.Table) (fields []batch.Field) {
	for _, c := range t.Columns {
		fields = append(fields, batch.Field{Name: c.Name, Type: c.Type})
	}
	return fields
}

// encodeFrames encodes the next rows, up to about size bytes. It returns nil if there are none. more is false once the
// stream has ended.
func encodeFrames(ctx context.Context, t *schema.Table, rows storage.Stream, size int) (_ []byte, more bool, _ error) {
	var buf bytes.Buffer
	w := batch.NewFrameWriter(&buf, fieldsOf(t))
	for buf.Len() < size {
		b, err := rows(ctx)
		if err != nil {
			return nil, false, err
		}
		more = b != nil
		if !more {
			break
		}
		if err := w.Write(b); err != nil {
			return nil, false, err
		}
	}

	if buf.Len() == 0 {
		return nil, false, nil
	}
	err := w.Close()
	return buf.Bytes(), more, err
}

func readFrames(t *schema.Table, frames []byte) storage.Stream {
	r := batch.NewFrameReader(bytes.NewReader(frames), fieldsOf(t))
	ended := frames == nil
	return func(context.Context) (*batch.Batch, error) {
		if ended {
			return nil, nil
		}
		b, err := r.Next()
		ended = b == nil
		return b, err
	}
}
