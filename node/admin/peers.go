package admin

import (
	"context"
	"net/http"
	"slices"
	"time"
)

// Timeouts for small peer requests.
const (
	peerTimeout    = 3 * time.Second
	suspectTimeout = 500 * time.Millisecond // gossip can be wrong, so a suspect node is still tried
)

// PeerIDs returns the ids of all members except this node.
func (a *Admin) PeerIDs() []string {
	return slices.DeleteFunc(a.memberIDs(), func(id string) bool { return id == a.cfg.Node })
}

// Timeout returns the timeout for a small request to a node.
func (a *Admin) Timeout(node string) time.Duration {
	if a.cfg.Alive == nil || a.cfg.Alive(node) {
		return peerTimeout
	}
	return suspectTimeout
}

// Call sends a request to another node through Config.Call. The HTTP API uses it to forward requests.
func (a *Admin) Call(ctx context.Context, node string, r *http.Request) (*http.Response, error) {
	return a.cfg.Call.Call(ctx, node, r)
}
