// Package catalogtest provides an unreplicated catalog for tests.
//
// Test it with: make test PKG=./raft/saved
package catalogtest

import (
	"context"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Log is an in-process substitute for consensus.Log that several test nodes may share. Commands pass through the real
// codec and state machine. It is safe for concurrent use.
type Log struct {
	mu       sync.Mutex
	machine  *catalog.Machine
	commands [][]byte // element i has catalog index i+1; nil once compacted
	more     chan struct{}
}

// New returns an empty catalog.
func New() *Log { return &Log{machine: catalog.New(), more: make(chan struct{})} }

// Snapshot returns the current catalog.
func (l *Log) Snapshot() *catalog.Snapshot { return l.machine.Snapshot() }

// Propose applies a command, after raising the format level as far as its kinds need.
func (l *Log) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	level, err := catalog.CheckKinds(c)
	if level > catalog.LevelUsers { // any record implies the level below
		_, err = l.apply(catalog.RaiseLevel(level))
	}
	if err != nil {
		return catalog.Result{}, err
	}
	return l.apply(c)
}

func (l *Log) apply(c catalog.Command) (catalog.Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	data, before := catalog.Encode(c), l.machine.Snapshot().Index()
	res, err := l.machine.Apply(data)
	if res.Index > before {
		l.commands = append(l.commands, data)
		close(l.more)
		l.more = make(chan struct{})
	}
	return res, err
}

// Barrier returns immediately, because commands are applied synchronously.
func (l *Log) Barrier(context.Context) error { return nil }

// WaitIndex waits until the catalog reaches index.
func (l *Log) WaitIndex(ctx context.Context, index uint64) error {
	if index == 0 {
		return nil
	}
	_, err := l.command(ctx, index-1)
	if errs.Is(err, errs.Gone) {
		return nil
	}
	return err
}

// Applied calls fn with every command after an index, as consensus.Log does.
func (l *Log) Applied(ctx context.Context, after uint64, fn func(index uint64, command []byte) error) error {
	for i := after; ; i++ {
		command, err := l.command(ctx, i)
		if err == nil {
			err = fn(i+1, command)
		}
		if err != nil {
			return err
		}
	}
}

func (l *Log) command(ctx context.Context, i uint64) ([]byte, error) {
	for {
		l.mu.Lock()
		if i < uint64(len(l.commands)) {
			defer l.mu.Unlock()
			if l.commands[i] == nil {
				return nil, errs.New(errs.Gone, "log-compacted", "command %d is gone", i+1)
			}
			return l.commands[i], nil
		}

		more := l.more
		l.mu.Unlock()
		select {
		case <-more:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Compact discards the commands logged so far.
func (l *Log) Compact() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.commands)
}
