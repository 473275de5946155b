package scatter

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// maxInlineRows is the largest task output that is sent to the coordinator instead of being buffered. However many
	// tasks send one, they share a buffer there that counts against the query and spills.
	maxInlineRows = batch.MaxRows
	// maxInlineBytes bounds it too, since one state of a median or a distinct count may hold millions of values.
	maxInlineBytes = 4 << 20
	// frameRows is the target number of rows per frame.
	frameRows = batch.MaxRows / 2
	// holdbackBytes bounds a query's memory for the rows of incomplete tasks. The excess spills, so the 200 tasks of
	// 100 nodes need disk but no more memory.
	holdbackBytes = 64 << 20
)

// exchangeBuffer holds the output of one fragment. A small output stays in its original batches. A larger one is
// hash-partitioned and encoded into frames, which spill to a file once the memory grant is used up. The buffer is
// immutable after fill.
type exchangeBuffer struct {
	fields     []batch.Field
	keys       []int
	byNumber   bool
	partitions int
	grant      *operator.Grant
	dir        string
	reserve    *diskspace.Reserve
	// transient marks a buffer that keeps its original batches for as long as the grant allows.
	transient bool
	// asides have the rows of each SetAside of the fragment. They are addressed as further partitions.
	asides []*exchangeBuffer

	batches     []*batch.Batch
	frames      [][]extent     // by partition; nil while the output is small
	writer      *shuffleWriter // of frames, until finish
	rows        int64
	inlineBytes int // of the texts in batches
	bytes       int64
	reserved    int64
	file        *os.File
	fileWriter  io.Writer
	writeFailed bool
	readFailed  atomic.Bool // of the file
	fileSize    int64
	closed      bool
}

// extent is one frame, either in memory or as a range of the spill file.
type extent struct {
	b        []byte
	at, size int64
}

// fill reads a stream to its end.
func (buf *exchangeBuffer) fill(ctx context.Context, in operator.Stream) error {
	for {
		b, err := in.Next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			return buf.finish()
		}

		if buf.frames == nil {
			b = operator.Retain(in, b)
		}
		if err := buf.add(b); err != nil {
			return err
		}
	}
}

// add stores a batch, which it may keep unless there are frames already.
func (buf *exchangeBuffer) add(b *batch.Batch) error {
	buf.rows += int64(b.NumSelected())
	if buf.frames != nil {
		return buf.writer.writeBatch(b)
	}
	if buf.batches = append(buf.batches, b); buf.tryRetain(b) {
		return nil
	}

	buf.writer = buf.newWriter()
	retained := buf.reserved
	for _, x := range buf.batches {
		if err := buf.writer.writeBatch(x); err != nil {
			return err
		}
	}
	buf.batches = nil
	buf.grant.Release(retained)
	buf.reserved -= retained
	return nil
}

// setAside returns the operator.Env.SetAside of a fragment with those nodes.
func (buf *exchangeBuffer) setAside(nodes []*fragment.SetAside) func(*fragment.SetAside, *batch.Batch) error {
	var mu sync.Mutex
	return func(n *fragment.SetAside, b *batch.Batch) error {
		mu.Lock()
		defer mu.Unlock()
		return buf.asides[slices.Index(nodes, n)].add(b)
	}
}

func (buf *exchangeBuffer) finish() (err error) {
	if buf.writer != nil {
		err = buf.writer.finish()
		buf.writer = nil
	}
	for _, aside := range buf.asides {
		err = errors.Join(err, aside.finish())
	}
	return err
}

// kept returns the size of a buffer that must stay on its node, and zero for one whose batches are sent instead.
func (buf *exchangeBuffer) kept() BufferSize {
	size := BufferSize{Rows: buf.rows, Bytes: buf.bytes}
	for _, aside := range buf.asides {
		size.Rows, size.Bytes = size.Rows+aside.rows, size.Bytes+aside.bytes
	}
	if buf.frames == nil && size.Rows == buf.rows {
		return BufferSize{}
	}
	return size
}

// tryRetain reports whether b can be stored without encoding, and reserves memory for it if required.
func (buf *exchangeBuffer) tryRetain(b *batch.Batch) bool {
	if !buf.transient {
		for _, v := range b.Cols {
			buf.inlineBytes += v.TextBytes()
		}
		return buf.rows <= maxInlineRows && buf.inlineBytes <= maxInlineBytes
	}
	n := b.MemBytes()
	if !buf.grant.Reserve(n) {
		return false
	}
	buf.reserved += n
	return true
}

func (buf *exchangeBuffer) spill(frame []byte) (err error) {
	defer func() { buf.writeFailed = buf.writeFailed || err != nil }()
	wayExchangeSpill.Hit()
	if buf.file == nil {
		if buf.dir == "" {
			return errs.New(errs.Limit, "memory-limit-exceeded",
				"an exchange buffer does not fit in the query's memory, and this node has no spill directory")
		}
		f, err := os.CreateTemp(buf.dir, "spill-kept-*")
		if err != nil {
			return spill.DiskError("create spill file", err)
		}
		buf.file = f
		buf.fileWriter = spill.Guard(f, buf.reserve)
	}

	if _, err := buf.fileWriter.Write(frame); err != nil {
		return spill.DiskError("write spill file", err)
	}
	buf.fileSize += int64(len(frame))
	return nil
}

// release frees the memory and removes the spill file. A concurrent reader of the file gets an error.
func (buf *exchangeBuffer) release() error {
	if buf.closed {
		return nil
	}
	buf.closed = true
	buf.grant.Release(buf.reserved)
	var err error
	for _, aside := range buf.asides {
		err = errors.Join(err, aside.release())
	}
	if buf.file == nil {
		return err
	}
	return errors.Join(err, buf.file.Close(), os.Remove(buf.file.Name()))
}
