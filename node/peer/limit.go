package peer

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

const (
	// connectionsPerMember is what each member adds to the default of Limits.Connections: its pool of idle connections,
	// and as many in use. With 16 queries it holds 16 leases and runs about 32 fragments here; its fetches and polls
	// take a few more. 100 nodes thus get about 17,000, a quarter of the open files that `assay doctor` asks for.
	connectionsPerMember = 2 * maxIdleConns
	// baseConnections lets the nodes of a small cluster all reach Limits.PerNode.
	baseConnections = 4096
	// excessPerNode is how many connections of one node may be open beyond the limits, until their first bytes show
	// whether they are Raft's. Only calls that have just dialed are in that state, besides Raft's half dozen streams.
	excessPerNode = 4096
)

func (n *Network) maxConnections() int {
	switch {
	case n.cfg.Limits.Connections > 0:
		return n.cfg.Limits.Connections
	case n.cfg.Members == nil:
		return baseConnections
	}
	return baseConnections + connectionsPerMember*len(n.cfg.Members())
}

// countConnection counts an inbound connection until it is closed. One that exceeds a limit may still carry Raft, so it
// is only marked, unless its node is far beyond the limit.
func (n *Network) countConnection(c *conn, from *remote) error {
	ofAll := int(n.open.Add(1))
	ofNode := int(from.open.Add(1))
	unwatch := c.onClose
	c.onClose = func() {
		unwatch()
		from.open.Add(-1)
		n.open.Add(-1)
	}

	if limit := n.maxConnections(); ofAll > limit {
		c.overLimit = errs.New(errs.Busy, "too-many-connections",
			"%d connections are open already, which is the limit", limit)
	}
	if ofNode > n.cfg.Limits.PerNode {
		c.overLimit = errs.New(errs.Busy, "too-many-connections",
			"node %s has %d connections open to node %s, which is the limit",
			c.node, n.cfg.Limits.PerNode, n.cfg.Identity.Node())
	}
	if ofNode > n.cfg.Limits.PerNode+excessPerNode {
		return c.overLimit
	}
	return nil
}

// isRaftCall reports whether a request is exempt from the limits on connections.
func (n *Network) isRaftCall(r *http.Request) bool {
	return n.cfg.RaftPath != "" && strings.HasPrefix(r.URL.Path, n.cfg.RaftPath)
}
