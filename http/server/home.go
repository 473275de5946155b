package server

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Kind is a type of node-local resource: one that stays on the node that created it but is reachable through any node.
type Kind string

// Each Kind is a collection under /v1.
const (
	jobsHome    Kind = "jobs"
	uploadsHome Kind = "uploads"
	queriesHome Kind = "queries"
	inboxesHome Kind = "inboxes"
)

const maxOwners = 10_000 // capacity of the owner cache

// NameIn returns the name or ID of the resource that r addresses.
func (h Kind) NameIn(r *http.Request) string {
	if h == inboxesHome {
		return r.PathValue("name")
	}
	return r.PathValue("id")
}

// isLocal reports whether this node should respond for a resource: either it owns it or the name is malformed.
func (s *Server) isLocal(h Kind, name string) bool {
	if h == inboxesHome {
		_, err := s.deps.Inboxes.Get(name)
		return !errs.Is(err, errs.NotFound)
	}
	id, err := schema.ParseID(name)
	if err != nil {
		return true
	}
	switch h {
	case jobsHome:
		_, err = s.deps.Jobs.Get(id)
	case uploadsHome:
		_, err = s.deps.Uploads.Get(id)
	case queriesHome:
		return s.queries.Has(id) || s.runs(id) != nil
	}
	return !errs.Is(err, errs.NotFound)
}

// remoteOwner returns the member that owns the resource r addresses, or "" if this node or no node does.
func (s *Server) remoteOwner(rt route, r *http.Request) (string, error) {
	if rt.home == "" || s.deps.Members == nil || stateOf(r).relayed {
		return "", nil
	}
	name := rt.home.NameIn(r)
	if s.isLocal(rt.home, name) {
		return "", nil
	}
	return s.Owner(r.Context(), rt.home, name)
}

// Owner asks all members in parallel and returns the one that has a resource, or "". Jobs, uploads and queries never move, so their owners are cached.
//
// If a member does not respond, the resource may be there. The error is then Unavailable, so that clients retry; a 404 would make them start over.
func (s *Server) Owner(ctx context.Context, h Kind, name string) (string, error) {
	key := string(h) + "/" + name
	if node := s.owners.get(key); node != "" && slices.Contains(s.deps.Members.Others(), node) {
		return node, nil
	}
	found, unreachable := "", []string(nil)
	for node, a := range fanOut(ctx, s.deps.Members, func(ctx context.Context, node string) (bool, error) { return s.probe(ctx, node, h, name) }) {
		if a.err != nil {
			unreachable = append(unreachable, node)
		} else if a.value {
			found = node
			break
		}
	}
	switch {
	case found != "" && h != inboxesHome:
		s.owners.set(key, found)
	case found == "" && len(unreachable) > 0:
		return "", errs.New(errs.Unavailable, "node-unreachable", "%s was not found on any reachable node, and %s did not respond", key, nodeList(unreachable)).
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

type memberReply[T any] struct {
	value T
	err   error
}

// fanOut calls all members in parallel, each with its own timeout, and yields the responses as they arrive. Stopping early cancels the remaining calls.
func fanOut[T any](ctx context.Context, members Members, call func(ctx context.Context, node string) (T, error)) func(yield func(string, memberReply[T]) bool) {
	return func(yield func(string, memberReply[T]) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var wait sync.WaitGroup
		defer wait.Wait()
		defer cancel()
		type nodeReply struct {
			node string
			memberReply[T]
		}
		nodes := members.Others()
		results := make(chan nodeReply, len(nodes))
		for _, node := range nodes {
			wait.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, members.Patience(node))
				defer cancel()
				got, err := call(ctx, node)
				results <- nodeReply{node, memberReply[T]{got, err}}
			})
		}
		for range nodes {
			if a := <-results; !yield(a.node, a.memberReply) {
				return
			}
		}
	}
}

// probe asks one member whether it has a resource.
func (s *Server) probe(ctx context.Context, node string, h Kind, name string) (has bool, err error) {
	err = s.getJSON(ctx, node, hasPath+string(h)+"/"+url.PathEscape(name), "", &has)
	return has, err
}

// getJSON sends a GET to a member on behalf of a principal and decodes the response.
func (s *Server) getJSON(ctx context.Context, node, path, principal string, out any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, path, nil)
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	r.Header.Set(principalHeader, principal)
	resp, err := s.deps.Members.Call(ctx, node, r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if status := resp.Header.Get(statusHeader); status != "" && status != "200" {
		return errs.New(errs.Unavailable, "bad-answer", "node %s responded with status %s", node, status)
	}
	if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
		return errs.New(errs.Unavailable, "bad-answer", "read response from node %s: %w", node, err)
	}
	return nil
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
