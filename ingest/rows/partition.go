package rows

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
)

// A block is the records of one part that become one chunk. All parts' unfinished blocks share partitionMemory.
const (
	partitionMemory = 16 << 20
	maxBlockBytes   = 256 << 10
	maxBlockRecords = 2048
)

// Partition holds a file's records on disk, divided into parts, so that reading a part costs only its own size. The
// records are stored as scanned and repaired, with their lines and offsets in the file. A Reader of a part reports the
// whole file's header, blank lines, trailer and findings.
type Partition struct {
	spool io.ReaderAt
	parts [][]block

	counts   Counts
	trailer  []dialect.SkippedLine
	findings dialect.Report
}

type block struct {
	offset int64
	bytes  int
	sum    uint64
}

// Spool is where a Partition keeps its records.
type Spool interface {
	io.Writer
	io.ReaderAt
}

// NewPartition scans a file once. It asks partOf about each data record in order, or in a wide file about each line
// that has results. The answer is below parts, and negative to leave the record out.
func NewPartition(
	ctx context.Context, file *dialect.File, spool Spool, parts int, partOf func() (int, error),
) (*Partition, error) {
	p := &Partition{spool: spool, parts: make([][]block, parts)}
	w := partitionWriter{
		Partition: p, out: spool, pending: make([]pendingBlock, parts),
		blockBytes: min(partitionMemory/max(parts, 1), maxBlockBytes),
	}

	reader := Scan(ctx, file)
	defer reader.Close()
	for {
		c, err := reader.Next()
		if err != nil {
			return nil, err
		}
		if c == nil {
			break
		}
		if err := w.addChunk(c, partOf); err != nil {
			return nil, err
		}
	}

	for part := range parts {
		if err := w.flush(part); err != nil {
			return nil, err
		}
	}
	p.counts, p.trailer, p.findings = reader.Counts, reader.Trailer, reader.Findings()
	return p, nil
}

type partitionWriter struct {
	*Partition
	out        io.Writer
	written    int64
	pending    []pendingBlock // by part
	blockBytes int
}

type pendingBlock struct {
	data    []byte
	records int
}

func (w *partitionWriter) addChunk(c *Chunk, partOf func() (int, error)) error {
	for i := range c.Records {
		lines, line := &c.Chunk, i
		if c.Origin != nil {
			if i > 0 && c.Records[i].Line == c.Records[i-1].Line {
				continue // a further result of a wide line
			}
			lines, line = c.Origin, c.LineOf(&c.Records[i])
		}

		part, err := partOf()
		if err != nil {
			return err
		}
		if part < 0 {
			continue
		}
		b := &w.pending[part]
		b.data = lines.AppendRecord(b.data, line)
		b.records++
		if len(b.data) >= w.blockBytes || b.records == maxBlockRecords {
			if err := w.flush(part); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *partitionWriter) flush(part int) error {
	b := &w.pending[part]
	if b.records == 0 {
		return nil
	}
	if _, err := w.out.Write(b.data); err != nil {
		return fmt.Errorf("write spool: %w", err)
	}
	w.parts[part] = append(w.parts[part], block{w.written, len(b.data), xxh3.Hash(b.data)})
	w.written += int64(len(b.data))

	b.data, b.records = b.data[:0], 0
	if cap(b.data) > 2*w.blockBytes { // or one long record in each part would pin a megabyte each
		b.data = nil
	}
	return nil
}

// Part is the records of one part of a Partition.
type Part struct {
	of     *Partition
	blocks []block
}

// Part returns one part, for Config.Part.
func (p *Partition) Part(index int) *Part { return &Part{p, p.parts[index]} }

// replay takes the place of scan for a part. It returns io.EOF after the last block.
func (r *Reader) replay(ctx context.Context) error {
	var data []byte
	for _, b := range r.part.blocks {
		c := r.acquire(ctx, 0)
		if c == nil {
			return context.Cause(ctx)
		}

		data = slices.Grow(data[:0], b.bytes)[:b.bytes]
		if _, err := r.part.of.spool.ReadAt(data, b.offset); err != nil {
			return fmt.Errorf("read spool: %w", err)
		}
		if xxh3.Hash(data) != b.sum {
			return errs.New(errs.Internal, "disk-io", "a temporary file does not read back as it was written").
				WithHint("check the disk and the kernel log")
		}
		c.skipped = Counts{}
		c.DecodeRecords(data)
		r.dispatchRepaired(c)
	}
	return io.EOF
}

// finishPart adds what lies outside the records of all parts. The other parts' records count as skipped bytes.
func (r *Reader) finishPart() {
	all := r.part.of.counts
	all.Records, all.Derived, all.RecordBytes = r.Counts.Records, r.Counts.Derived, r.Counts.RecordBytes
	r.Counts, r.Trailer = all, r.part.of.trailer
}
