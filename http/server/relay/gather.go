package relay

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errs"
)

// Item is an entry in a cluster-wide list.
type Item struct {
	Key, Node string
	JSON      json.RawMessage // a JSON object; items from other nodes already include "node"
}

// MarshalJSON inserts "node" as the first field of a local item.
func (item Item) MarshalJSON() ([]byte, error) {
	if item.Node == "" {
		return item.JSON, nil
	}
	return append(append([]byte(`{"node":`), api.MustMarshal(item.Node)...),
		append([]byte{','}, item.JSON[1:]...)...), nil
}

// Gather sends a list request to every other member, with its filters but without pagination. It returns their items
// and the nodes that did not respond.
func (rl *Relay) Gather(r *http.Request) (items []Item, unreachable []string) {
	params := r.URL.Query()
	params.Set("limit", strconv.Itoa(api.MaxPageSize))
	params.Del("cursor")
	path := Pattern + r.URL.Path[1:] + "?" + params.Encode()

	fetch := func(ctx context.Context, node string) ([]Item, error) {
		return rl.fetchList(ctx, node, path)
	}
	for node, reply := range fanOut(r.Context(), rl.members, fetch) {
		if reply.err != nil {
			unreachable = append(unreachable, node)
		}
		items = append(items, reply.value...)
	}

	slices.Sort(unreachable)
	return items, unreachable
}

// fetchList reads one member's list.
func (rl *Relay) fetchList(ctx context.Context, node, path string) ([]Item, error) {
	var got api.Page[json.RawMessage]
	if err := rl.getJSON(ctx, node, path, &got); err != nil {
		return nil, err
	}

	all := make([]Item, len(got.Items))
	for i, raw := range got.Items {
		var item struct{ ID, Name string }
		if err := json.Unmarshal(raw, &item); err != nil || len(raw) == 0 || raw[0] != '{' {
			return nil, errs.New(errs.Unavailable, "bad-answer", "node %s returned a list item that is not an object",
				node)
		}
		all[i] = Item{Key: cmp.Or(item.ID, item.Name), JSON: raw}
	}
	return all, nil
}
