package extsort

import (
	"bufio"
	"io"
	"os"

	"github.com/pierrec/lz4/v4"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// run is a file of sorted rows, one frame per block. A frame is the compressed and raw lengths, the XXH3-64 of the
// body, and the body (LZ4, or raw if the lengths are equal). The file does not outlive its load, so it has no format
// version.
type run struct {
	file  *os.File
	dicts []*batch.Dictionary
	codec lz4.Compressor
}

const frameHeaderBytes = 16

type frameHeader struct {
	packed, raw uint32
	checksum    uint64
}

func (h *frameHeader) wire(w *wire.Codec) {
	wire.Fixed32(w, &h.packed)
	wire.Fixed32(w, &h.raw)
	wire.Fixed64(w, &h.checksum)
}

// write appends rows to the run. They must follow those that it has, and use the same dictionaries.
func (r *run) write(src *memoryRun) (err error) {
	w := bufio.NewWriterSize(r.file, 256<<10)
	r.dicts = src.dicts
	var raw, packed []byte
	for cols, rows, _ := src.block(nil); rows > 0; cols, rows, _ = src.block(nil) {
		var texts int
		raw, texts = appendBlock(raw[:0], cols, rows)
		if packed, err = r.writeFrame(w, raw, packed, 2*texts > len(raw)); err != nil {
			return err
		}
	}
	return w.Flush()
}

// writeFrame writes one frame. Only text is worth compressing; integers are already narrowed.
func (r *run) writeFrame(w *bufio.Writer, raw, packed []byte, compress bool) ([]byte, error) {
	body := raw
	if compress {
		packed = resize(packed, lz4.CompressBlockBound(len(raw)))
		n, err := r.codec.CompressBlock(raw, packed)
		if err != nil {
			return packed, err
		}
		if n > 0 && n < len(raw) {
			body = packed[:n]
		}
	}

	h := frameHeader{packed: uint32(len(body)), raw: uint32(len(raw)), checksum: xxh3.Hash(body)}
	head := wire.NewWriter(make([]byte, 0, frameHeaderBytes))
	h.wire(head)
	if _, err := w.Write(head.Output()); err != nil {
		return packed, err
	}
	_, err := w.Write(body)
	return packed, err
}

func (r *run) remove() {
	name := r.file.Name()
	r.file.Close()
	os.Remove(name)
}

// runReader reads the blocks of a run.
type runReader struct {
	run         *run
	r           *bufio.Reader
	raw, packed []byte
	types       []schema.Type
}

func (r *run) open(types []schema.Type) (*runReader, error) {
	if _, err := r.file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	return &runReader{run: r, r: bufio.NewReaderSize(r.file, 64<<10), types: types}, nil
}

// block implements blockSource.
func (r *runReader) block(spent []*batch.Vector) ([]*batch.Vector, int, error) {
	var head [frameHeaderBytes]byte
	if _, err := io.ReadFull(r.r, head[:]); err == io.EOF {
		return nil, 0, nil
	} else if err != nil {
		return nil, 0, r.corrupt(err)
	}

	var h frameHeader
	h.wire(wire.NewReader(head[:])) // cannot fail: every field has a fixed size
	packed, raw := int(h.packed), int(h.raw)
	r.packed = resize(r.packed, packed)
	if _, err := io.ReadFull(r.r, r.packed); err != nil {
		return nil, 0, r.corrupt(err)
	}
	if xxh3.Hash(r.packed) != h.checksum {
		return nil, 0, r.corrupt(errs.New(errs.Corrupt, "checksum-mismatch", "a block does not match its checksum"))
	}

	body := r.packed
	if packed != raw {
		r.raw = resize(r.raw, raw)
		if n, err := lz4.UncompressBlock(r.packed, r.raw); err != nil || n != raw {
			return nil, 0, r.corrupt(errs.New(errs.Corrupt, "bad-block", "cannot decompress block"))
		}
		body = r.raw
	}
	cols, rows := readBlock(body, r.types, r.run.dicts, spent)
	return cols, rows, nil
}

func (r *runReader) corrupt(err error) error {
	return errs.New(errs.Corrupt, "sort-run", "sort run %s cannot be read back: %w", r.run.file.Name(), err)
}

// resize returns n elements with any contents.
func resize[T any](b []T, n int) []T {
	if cap(b) < n {
		return make([]T, n)
	}
	return b[:n]
}
