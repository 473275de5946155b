package encode_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/apache/arrow/go/v17/arrow"
	"github.com/apache/arrow/go/v17/arrow/array"
	"github.com/apache/arrow/go/v17/arrow/ipc"
	"github.com/apache/arrow/go/v17/arrow/memory"

	"github.com/assaydb/assay/planner/encode"
)

// countingReader counts the bytes that are read.
type countingReader struct {
	*bytes.Reader
	read int
}

func (c *countingReader) ReadAt(p []byte, at int64) (int, error) {
	n, err := c.Reader.ReadAt(p, at)
	c.read += n
	return n, err
}

// numberedStream returns an Arrow stream of the numbers from 0, in batches of the given sizes.
func numberedStream(t *testing.T, sizes ...int) (stream []byte, numbers []int64) {
	t.Helper()
	var out bytes.Buffer
	fields := arrow.NewSchema([]arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Int64}}, nil)
	w, b := ipc.NewWriter(&out, ipc.WithSchema(fields)), array.NewRecordBuilder(memory.DefaultAllocator, fields)
	for _, size := range sizes {
		for range size {
			b.Field(0).(*array.Int64Builder).Append(int64(len(numbers)))
			numbers = append(numbers, int64(len(numbers)))
		}
		if err := w.Write(b.NewRecord()); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), numbers
}

func copyWindow(t *testing.T, stream []byte, offset, limit int) (numbers []int64, bytesRead int) {
	t.Helper()
	var out bytes.Buffer
	in := &countingReader{Reader: bytes.NewReader(stream)}
	if err := encode.CopyArrowRows(t.Context(), &out, in, int64(offset), int64(limit)); err != nil {
		t.Fatal(err)
	}

	r, err := ipc.NewReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	for r.Next() {
		numbers = append(numbers, r.Record().Column(0).(*array.Int64).Int64Values()...)
	}
	return numbers, in.read
}

func TestEveryWindow(t *testing.T) {
	for _, sizes := range [][]int{nil, {0}, {3, 0, 1, 4}} {
		stream, all := numberedStream(t, sizes...)
		for offset := range 10 {
			for limit := range 10 {
				want := all[min(offset, len(all)):min(offset+limit, len(all))]
				if got, _ := copyWindow(t, stream, offset, limit); !slices.Equal(got, want) {
					t.Errorf("batches %v, offset %d, limit %d: got %v, want %v", sizes, offset, limit, got, want)
				}
			}
		}
	}
}

func TestWindowSkipsEarlierBatches(t *testing.T) {
	stream, all := numberedStream(t, slices.Repeat([]int{4000}, 50)...)
	if got, read := copyWindow(t, stream, len(all)-1, 10); len(got) != 1 || read > len(stream)/20 {
		t.Errorf("%d rows cost %d of %d bytes", len(got), read, len(stream))
	}
}
