package server

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/assaydb/assay/storage/errs"
)

// Item is an entry in a cluster-wide list.
type Item struct {
	Key, Node string
	JSON      json.RawMessage // a JSON object; items from other nodes already include "node"
}

// MarshalJSON inserts "node" as the first field of a local item.
func (l Item) MarshalJSON() ([]byte, error) {
	if l.Node == "" {
		return l.JSON, nil
	}
	return append(append([]byte(`{"node":`), marshal(l.Node)...), append([]byte{','}, l.JSON[1:]...)...), nil
}

// listOf makes a list's items of this node's own things.
func listOf[T any](s *Server, own []T, key func(T) string, show func(T) any) []Item {
	all := make([]Item, len(own))
	for i, v := range own {
		all[i] = Item{key(v), s.cfg.Node, marshal(show(v))}
	}
	return all
}

// writeEverywhere answers with a page of what this node and the others have, in the order of keys. Nodes that do not answer in time are
// named in the page.
func (s *Server) writeEverywhere(w http.ResponseWriter, r *http.Request, all []Item, order func(a, b string) int) error {
	var silent []string
	if s.deps.Members != nil && !stateOf(r).relayed {
		all, silent = s.gather(r, all)
		slices.SortStableFunc(all, func(a, b Item) int { return order(a.Key, b.Key) })
	}
	out, err := paginate(paramsOf(r), slices.Values(all), func(l Item) string { return l.Key }, func(l Item) any { return l })
	if err != nil {
		return err
	}
	out.Unreachable = silent
	return writeJSON(w, http.StatusOK, out)
}

// newestFirst orders IDs, which begin with a timestamp.
func newestFirst(a, b string) int { return cmp.Compare(b, a) }

// Gather sends a list request to every other member. It returns their items and the nodes that did not respond.
func (s *Server) gather(r *http.Request, all []Item) ([]Item, []string) {
	q := url.Values{"limit": {strconv.Itoa(maxLimit)}}
	for name, v := range paramsOf(r).values {
		if name != "limit" && name != "cursor" {
			q[name] = v
		}
	}
	path := MemberPattern + r.URL.Path[1:] + "?" + q.Encode()
	var silent []string
	for node, a := range fanOut(r.Context(), s.deps.Members, func(ctx context.Context, node string) ([]Item, error) {
		return s.fetchList(ctx, node, path, principalOf(r))
	}) {
		if a.err != nil {
			silent = append(silent, node)
		}
		all = append(all, a.value...)
	}
	slices.Sort(silent)
	return all, silent
}

// fetchList reads one member's list.
func (s *Server) fetchList(ctx context.Context, node, path, principal string) ([]Item, error) {
	var got struct {
		Items []json.RawMessage `json:"items"`
	}
	if err := s.getJSON(ctx, node, path, principal, &got); err != nil {
		return nil, err
	}
	all := make([]Item, len(got.Items))
	for i, raw := range got.Items {
		var item struct{ ID, Name string }
		if err := json.Unmarshal(raw, &item); err != nil || len(raw) == 0 || raw[0] != '{' {
			return nil, errs.New(errs.Unavailable, "bad-answer", "node %s returned a list item that is not an object", node)
		}
		all[i] = Item{Key: cmp.Or(item.ID, item.Name), JSON: raw}
	}
	return all, nil
}
