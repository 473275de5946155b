package peer

import (
	"net/http"
	"sync/atomic"
)

// counters is the atomic form of Counters.
type counters struct {
	calls, errors, served, failed, sent, received atomic.Int64
	open                                          atomic.Int64
}

// Counters describes the traffic with one peer since startup.
type Counters struct {
	Calls    int64 // outgoing calls
	Errors   int64 // outgoing calls that failed, even mid-response
	Served   int64 // incoming calls
	Failed   int64 // incoming calls that failed
	Sent     int64 // bytes, excluding TLS overhead
	Received int64
	Open     int64 // current inbound connections
}

// remote is the connection pool and counters of one peer.
type remote struct {
	node      string
	transport *http.Transport
	counters
}

// remote returns a node's entry, creating it if needed.
func (n *Network) remote(node string) *remote {
	n.mu.Lock()
	defer n.mu.Unlock()
	r := n.nodes[node]
	if r == nil {
		r = &remote{node: node}
		r.transport = n.newTransport(r)
		n.nodes[node] = r
	}
	return r
}

// Stats returns the counters of every peer seen so far, by node ID.
func (n *Network) Stats() map[string]Counters {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := make(map[string]Counters, len(n.nodes))
	for id, r := range n.nodes {
		all[id] = Counters{
			r.calls.Load(), r.errors.Load(), r.served.Load(), r.failed.Load(), r.sent.Load(), r.received.Load(),
			r.open.Load(),
		}
	}
	return all
}
