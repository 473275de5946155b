package relay

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Kind is a type of node-local resource: one that stays on the node that created it but is reachable through any node.
type Kind string

// Each Kind is a collection under /v1.
const (
	Jobs    Kind = "jobs"
	Uploads Kind = "uploads"
	Queries Kind = "queries"
	Inboxes Kind = "inboxes"
)

const maxOwners = 10_000 // capacity of the owner cache

// NameIn returns the name or ID of the resource that r addresses.
func (kind Kind) NameIn(r *http.Request) string {
	if kind == Inboxes {
		return r.PathValue("name")
	}
	return r.PathValue("id")
}

// Owner asks all members in parallel and returns the one that has a resource, or "". Jobs, uploads and queries never
// move, so their owners are cached.
//
// If a member does not respond, the resource may be there. The error is then Unavailable, so that clients retry; a 404
// would make them start over.
func (rl *Relay) Owner(ctx context.Context, kind Kind, name string) (string, error) {
	key := string(kind) + "/" + name
	if node := rl.owners.get(key); node != "" && slices.Contains(rl.members.PeerIDs(), node) {
		return node, nil
	}

	found, unreachable := "", []string(nil)
	probe := func(ctx context.Context, node string) (bool, error) { return rl.probe(ctx, node, kind, name) }
	for node, reply := range fanOut(ctx, rl.members, probe) {
		if reply.err != nil {
			unreachable = append(unreachable, node)
		} else if reply.value {
			found = node
			break
		}
	}

	switch {
	case found != "" && kind != Inboxes:
		rl.owners.set(key, found)
	case found == "" && len(unreachable) > 0:
		return "", errs.New(errs.Unavailable, errcode.NodeUnreachable,
			"%s was not found on any reachable node, and %s did not respond", key, nodeList(unreachable)).
			WithHint("try again, or check assay cluster status")
	}
	return found, nil
}

// nodeList formats node IDs for a message.
func nodeList(nodes []string) string {
	slices.Sort(nodes)
	if len(nodes) == 1 {
		return "node " + nodes[0]
	}
	return "nodes " + strings.Join(nodes, ", ")
}

// probe asks one member whether it has a resource.
func (rl *Relay) probe(ctx context.Context, node string, kind Kind, name string) (has bool, err error) {
	err = rl.getJSON(ctx, node, hasPath+string(kind)+"/"+url.PathEscape(name), &has)
	return has, err
}

// ownerCache is a bounded map from resource to owning member.
type ownerCache struct {
	mu    sync.Mutex
	nodes map[string]string
}

func (o *ownerCache) get(key string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.nodes[key]
}

func (o *ownerCache) set(key, node string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.nodes == nil || len(o.nodes) >= maxOwners {
		o.nodes = map[string]string{} // evict everything; a miss costs only one fan-out
	}
	o.nodes[key] = node
}
