package peer

import (
	"context"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"
)

// pollInterval bounds the delay in noticing a lost connection. A poll makes one system call for each connection, so
// at a microsecond each the 17,000 that 100 nodes may open take 2% of a core.
const pollInterval = time.Second

// monitor detects failures that reads and writes would report late or never: a peer that closed the connection behind
// unread data, or that stopped acknowledging packets.
type monitor struct {
	mu     sync.Mutex
	lastID int
	conns  map[int]*watched
}

type watched struct {
	node        string
	socket      syscall.RawConn
	reportClose bool // a close by the peer counts as a loss
	onLost      func(why error)
}

// Reasons for aborting a connection.
var (
	errDead       = errors.New("the peer stopped acknowledging packets")
	errPeerClosed = errors.New("it has closed the connection")
	errDropped    = errors.New("it seems to be dead")
	errClosing    = errors.New("this node is stopping")
)

func newMonitor() *monitor { return &monitor{conns: map[int]*watched{}} }

// watch calls onLost once when the connection dies or, with reportClose, when the peer closes it.
func (l *monitor) watch(raw net.Conn, node string, reportClose bool, onLost func(cause error)) (unwatch func()) {
	w := &watched{node: node, reportClose: reportClose, onLost: onLost}
	if s, ok := raw.(syscall.Conn); ok {
		w.socket, _ = s.SyscallConn() // nil on error, which disables polling
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastID++
	id := l.lastID
	l.conns[id] = w
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.conns, id)
	}
}

func (l *monitor) run(ctx context.Context) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			l.poll()
		}
	}
}

// poll checks the TCP state of every connection.
func (l *monitor) poll() {
	l.abortIf(func(w *watched) error {
		if w.socket == nil {
			return nil
		}
		ended, dead := tcpState(w.socket)
		switch {
		case dead:
			return errDead
		case ended && w.reportClose:
			return errPeerClosed
		}
		return nil
	})
}

// abortIf aborts the connections for which reason returns an error.
func (l *monitor) abortIf(reason func(*watched) error) {
	gone := map[*watched]error{}
	l.mu.Lock()
	for id, w := range l.conns {
		if cause := reason(w); cause != nil {
			gone[w] = cause
			delete(l.conns, id)
		}
	}
	l.mu.Unlock()
	for w, cause := range gone {
		w.onLost(cause)
	}
}
