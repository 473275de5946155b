package encode

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math"

	"github.com/apache/arrow/go/v17/arrow/ipc"
	flatbuffers "github.com/google/flatbuffers/go"
)

// CopyArrowRows copies up to limit rows of an Arrow stream, starting at row offset. The stream is trusted; see
// ArrowRows.
func CopyArrowRows(ctx context.Context, w io.Writer, in io.ReaderAt, offset, limit int64) error {
	rest, offset, err := skipBatches(in, offset)
	if err != nil {
		return fmt.Errorf("seek in the result: %w", err)
	}

	r, err := ipc.NewReader(rest)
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

// skipBatches returns the stream without the batches that end before a row, and that row's position in what remains.
// It reads only their headers, so the last page of a result costs little more than the first.
func skipBatches(in io.ReaderAt, row int64) (io.Reader, int64, error) {
	schema, err := readMessage(in, 0)
	if err != nil {
		return nil, 0, err
	}

	for at := schema.size; ; {
		m, err := readMessage(in, at)
		if err != nil {
			return nil, 0, err
		}
		if !m.isBatch || m.rows > row {
			rest := io.NewSectionReader(in, at, math.MaxInt64-at)
			return io.MultiReader(io.NewSectionReader(in, 0, schema.size), rest), row, nil
		}
		at, row = at+m.size, row-m.rows
	}
}

// arrowMessage describes a message of an Arrow stream. The zero value is the end of the stream.
type arrowMessage struct {
	size    int64 // with prefix and body
	isBatch bool
	rows    int64
}

// Field numbers and a header type from Arrow's Message.fbs. The Arrow module does not export its decoder.
const (
	messageHeaderType = 1
	messageHeader     = 2
	messageBodyLength = 3
	batchLength       = 0
	recordBatchType   = 3
)

// readMessage reads a message's prefix (0xFFFFFFFF and a length) and the flatbuffer behind it, but not its body.
func readMessage(in io.ReaderAt, at int64) (m arrowMessage, err error) {
	var prefix [8]byte
	if _, err := in.ReadAt(prefix[:], at); err != nil {
		return m, err
	}
	header := make([]byte, binary.LittleEndian.Uint32(prefix[4:]))
	if len(header) == 0 {
		return m, nil
	}
	if _, err := in.ReadAt(header, at+int64(len(prefix))); err != nil {
		return m, err
	}

	message := flatbuffers.Table{Bytes: header, Pos: flatbuffers.GetUOffsetT(header)}
	m.size = int64(len(prefix)+len(header)) + message.GetInt64Slot(slot(messageBodyLength), 0)
	if m.isBatch = message.GetByteSlot(slot(messageHeaderType), 0) == recordBatchType; m.isBatch {
		var batch flatbuffers.Table
		message.Union(&batch, flatbuffers.UOffsetT(message.Offset(slot(messageHeader))))
		m.rows = batch.GetInt64Slot(slot(batchLength), 0)
	}
	return m, nil
}

// slot returns the position of a field in a flatbuffer's vtable.
func slot(field flatbuffers.VOffsetT) flatbuffers.VOffsetT { return 4 + 2*field }
