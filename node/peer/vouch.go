package peer

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// All members are asked at once, and only about a node that the catalog lacks. Among 100 nodes, one such node causes at
// most 50 lookups a second on each member.
const (
	vouchPath    = "/peer/known"
	vouchTimeout = 3 * time.Second
	memberTTL    = time.Minute     // bounds how long a removed node is still admitted
	nonMemberTTL = 2 * time.Second // keeps a non-member from flooding members with lookups
)

// vouchCache caches the members' verdicts on nodes missing from the local catalog.
type vouchCache struct {
	mu       sync.Mutex
	verdicts map[string]verdict
}

type verdict struct {
	member bool
	until  time.Time
}

func (v *vouchCache) get(node string) (member, found bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	cached := v.verdicts[node]
	return cached.member, time.Now().Before(cached.until)
}

func (v *vouchCache) put(node string, member bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.verdicts == nil {
		v.verdicts = map[string]verdict{}
	}

	for id, cached := range v.verdicts {
		if time.Now().After(cached.until) {
			delete(v.verdicts, id)
		}
	}

	ttl := nonMemberTTL
	if member {
		ttl = memberTTL
	}
	v.verdicts[node] = verdict{member, time.Now().Add(ttl)}
}

// isMember checks the local catalog and then, since it may be stale, the catalogs of the other members.
func (n *Network) isMember(ctx context.Context, node string) bool {
	if n.cfg.Known(node) {
		return true
	}
	if n.cfg.Members == nil {
		return false
	}

	member, found := n.vouched.get(node)
	if !found {
		member = n.anyVouches(ctx, node)
		if ctx.Err() == nil {
			n.vouched.put(node, member)
		}
	}
	return member
}

// anyVouches asks all members in parallel and returns at the first confirmation.
func (n *Network) anyVouches(ctx context.Context, node string) bool {
	ctx, cancel := context.WithTimeout(ctx, vouchTimeout)
	defer cancel()
	members := n.cfg.Members()
	answers := make(chan bool, len(members))
	asked := 0
	for _, m := range members {
		if m == node || m == n.cfg.Identity.Node() {
			continue
		}
		asked++
		go func() { answers <- n.vouches(ctx, m, node) }()
	}

	for range asked {
		if <-answers {
			return true
		}
	}
	return false
}

func (n *Network) vouches(ctx context.Context, member, node string) bool {
	r, err := http.NewRequest(http.MethodGet, vouchPath+"?node="+url.QueryEscape(node), nil)
	if err != nil {
		return false
	}
	resp, err := n.Call(ctx, member, r)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return true
}

// handleVouch consults only the local catalog, so that lookups cannot loop.
func (n *Network) handleVouch(_ http.ResponseWriter, r *http.Request) error {
	from, node := From(r), r.URL.Query().Get("node")
	if !n.cfg.Known(from) {
		return errs.New(errs.Denied, "not-a-member", "node %s is not a member of the cluster", from)
	}
	if !n.cfg.Vouches(node) {
		return errs.New(errs.NotFound, "not-a-member", "node %s is not a member of the cluster", node)
	}
	return nil
}
