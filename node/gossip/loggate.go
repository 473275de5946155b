package gossip

import (
	"context"
	"log/slog"
	"sync"
)

// gatedHandler drops log records once closed. memberlist's timers outlive its Shutdown and would report healthy nodes
// as dead.
type gatedHandler struct {
	slog.Handler
	gate *gate
}

type gate struct {
	mu     sync.RWMutex
	closed bool
}

func newGatedHandler(log *slog.Logger) *gatedHandler { return &gatedHandler{log.Handler(), &gate{}} }

// close waits for records that are being written.
func (q *gatedHandler) close() {
	q.gate.mu.Lock()
	defer q.gate.mu.Unlock()
	q.gate.closed = true
}

func (q *gatedHandler) Handle(ctx context.Context, r slog.Record) error {
	q.gate.mu.RLock()
	defer q.gate.mu.RUnlock()
	if q.gate.closed {
		return nil
	}
	return q.Handler.Handle(ctx, r)
}

func (q *gatedHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &gatedHandler{q.Handler.WithAttrs(attrs), q.gate}
}

func (q *gatedHandler) WithGroup(name string) slog.Handler {
	return &gatedHandler{q.Handler.WithGroup(name), q.gate}
}
