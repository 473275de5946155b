package consensus

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"
)

// Applied calls fn, on the caller's goroutine, with every command that changed the catalog after the given index, in
// order and without gaps. It runs until ctx is done, fn fails or the node closes. Refused commands and no-ops have no
// index and are skipped. fn may retain cmd.
//
// If a command is no longer in the log, the error is Gone ("log-compacted"): ship a snapshot and resume from its index.
func (l *Log) Applied(ctx context.Context, after uint64, fn func(index uint64, cmd []byte) error) error {
	for index := after + 1; ; index++ {
		at, err := l.locate(ctx, index)
		if err != nil {
			return err
		}

		var entry raft.Log
		err = l.logs.GetLog(at, &entry)
		if errors.Is(err, raft.ErrLogNotFound) {
			return errCompacted(index)
		}
		if err != nil {
			return err
		}
		if err := fn(index, entry.Data); err != nil {
			return err
		}
	}
}

// locate waits for a catalog index and returns its Raft index.
func (l *Log) locate(ctx context.Context, index uint64) (uint64, error) {
	for {
		at, where, advanced := l.fsm.lookup(index)
		switch where {
		case indexInLog:
			return at, nil
		case indexCompacted:
			return 0, errCompacted(index)
		}

		select {
		case <-advanced:
		case <-l.done:
			return 0, l.Err()
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
}
