package queue

import (
	"context"
	"io"

	"github.com/assaydb/assay/raft/access/fair"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// stepBytes is how much is spooled between two looks at the free space.
	stepBytes = 256 << 10
	// streamFromBytes is the size from which a file gains by being converted while it arrives.
	streamFromBytes = 4 << 20
)

// Body is a file on its way from a sender. Its first Read returns when the load has its turn, so a load that is refused
// before it reads makes nobody wait and receives nothing.
//
// Usually the whole file is spooled first, and then waits for a slot. A large file is instead converted while the rest
// arrives, if one of the few slots for streams is free. A slow sender can hold only such a slot, which no spooled file
// needs. When there is no room to spool, the sender waits for one of them, and TCP holds the rest back.
type Body struct {
	// Whole forbids streaming, for a caller that must not act before the sender's last byte has passed a check.
	Whole bool

	ctx   context.Context
	queue *Queue
	table string
	user  string
	from  io.Reader

	spool   *spool
	release func()
	reader  io.Reader // nil until the load has its turn
	err     error
}

// Receive returns the file that a sender is about to send for a table. The caller closes it after the load.
func (q *Queue) Receive(ctx context.Context, table string, from io.Reader) *Body {
	return &Body{ctx: ctx, queue: q, table: table, user: fair.UserOf(ctx), from: from}
}

// Read implements io.Reader.
func (b *Body) Read(p []byte) (int, error) {
	if b.reader == nil && b.err == nil {
		b.reader, b.err = b.awaitTurn()
	}
	if b.err != nil {
		return 0, b.err
	}
	return b.reader.Read(p)
}

// awaitTurn spools the file or its beginning, takes a slot, and returns a reader of the whole file.
func (b *Body) awaitTurn() (_ io.Reader, err error) {
	q := b.queue
	b.spool = q.newSpool(b.user)
	reserve := q.ReserveFor(b.table)

	for q.hasRoom(b.user, stepBytes, reserve) {
		if _, err := io.CopyN(b.spool, b.from, stepBytes); err == io.EOF {
			b.release, err = q.Acquire(b.ctx, b.table)
			return b.spool, err
		} else if err != nil {
			return nil, err
		}

		if b.spool.written >= streamFromBytes && !b.Whole && q.streams.TryAcquire(b.user) {
			b.release = func() { q.streams.Release(b.user) }
			return io.MultiReader(b.spool, b.from), nil
		}
	}

	switch {
	case b.Whole:
		return nil, errs.New(errs.DiskFull, "upload-space", "there is no room to keep the request until it is checked").
			WithHint("send each file in a request of its own")
	case q.isUrgent(b.table):
		b.release, err = acquire(b.ctx, q.urgent)
	default:
		b.release, err = acquire(b.ctx, q.streams)
	}
	return io.MultiReader(b.spool, b.from), err
}

// Close frees the slot and removes the spool. It does not close the sender's reader.
func (b *Body) Close() error {
	if b.release != nil {
		b.release()
	}
	if b.spool != nil {
		b.spool.remove()
	}
	return nil
}
