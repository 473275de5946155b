package node

import (
	"context"
	"net"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// joinLogEvery is how often a node that waits to be taken in says so.
const joinLogEvery = 15 * time.Second

// member is this node as the catalog should have it.
func (n *Node) member() catalog.Member {
	s := n.settings
	m := catalog.Member{ID: n.peers.self, Address: n.peers.port.Addr().String(), Role: s.Role, Zone: s.Zone, HTTP: httpURL(s.HTTP, n.peers.port.Addr().String(), s.TLSCert != "")}
	if s.Weight > 1 {
		m.Weight = uint32(s.Weight)
	}
	return m
}

// httpURL is where others find the API: on the host of the peer port when it listens on all.
func httpURL(listen, peerAddress string, secure bool) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return ""
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host, _, _ = net.SplitHostPort(peerAddress)
	}
	scheme := "http://"
	if secure {
		scheme = "https://"
	}
	return scheme + net.JoinHostPort(host, port)
}

// joinOthers makes this node a member. A new one waits until some member has taken it in: without that it knows nothing. One that was a member
// before goes on at once, and tells in the background where it is now.
func (n *Node) joinOthers(ctx context.Context) error {
	if !n.peers.anew && (len(n.settings.Join) == 0 || n.catalog.HasJoined()) {
		return nil // keepMember tells where it is
	}
	n.peers.anew = true
	n.log.Info("waiting for the cluster to take this node in", "node", n.peers.self, "join", n.settings.Join)
	err := n.patiently(ctx, "the cluster to take this node in", func(ctx context.Context) error { return n.catalog.Join(ctx, n.member(), n.askAny) })
	n.peers.joined.Store(err == nil)
	return err
}

// patiently does what needs the others until it is done, however long they are away. Only what a person must mend ends it with an error.
func (n *Node) patiently(ctx context.Context, what string, do func(context.Context) error) error {
	for told := time.Now(); ; wait(ctx, joinPause) {
		err := do(ctx)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case !errs.Is(err, errs.Unavailable) && !errs.Is(err, errs.Timeout):
			return err
		case time.Since(told) > joinLogEvery:
			n.log.Warn("still waiting for "+what, "error", err)
			told = time.Now()
		}
	}
}

// askAny asks one member after another.
func (n *Node) askAny(ctx context.Context, kind string, body []byte) ([]byte, error) {
	err := errs.New(errs.Unavailable, "nobody-there", "none of the nodes to join answers the gossip: %v", n.settings.Join).
		WithHint("look whether they run, whether their gossip addresses are right, and whether gossip.key is the same")
	var last error = err
	for _, seen := range n.peers.gossip.Members() {
		if seen.ID == n.peers.self {
			continue
		}
		answer, err := n.peers.forward(ctx, seen.ID, kind, body)
		if err == nil {
			return answer, nil
		}
		last = err
		if ctx.Err() != nil || !errs.Is(err, errs.Unavailable) && !errs.Is(err, errs.Timeout) {
			return nil, err
		}
	}
	return nil, last
}

// keepMember tells the others where this node is, until they have it.
func (n *Node) keepMember(ctx context.Context) {
	for ctx.Err() == nil {
		err := n.catalog.Join(ctx, n.member(), nil)
		if err == nil {
			n.peers.joined.Store(true)
			return
		}
		n.log.Debug("the cluster does not know yet where this node is", "error", err)
		wait(ctx, joinPause)
	}
}

func wait(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
