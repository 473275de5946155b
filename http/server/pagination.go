package server

import (
	"cmp"
	"encoding/base64"
	"iter"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/storage/errs"
)

// writePage responds with the requested page of seq. show converts an item to its JSON form.
func writePage[T any](
	w http.ResponseWriter, r *http.Request, seq iter.Seq[T], key func(T) string, show func(T) any,
) error {
	page, err := paginate(paramsOf(r), seq, key, show)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, page)
}

func asIs[T any](v T) any { return v }

// matches reports whether a value passes an optional list filter.
func matches(filter, value string) bool { return filter == "" || filter == value }

// paginate returns up to limit items after the cursor, which encodes the key of the last item seen. Keys and their
// order are stable, so an item that exists throughout is neither skipped nor repeated.
func paginate[T any](q *urlParams, seq iter.Seq[T], key func(T) string, show func(T) any) (*api.Page[any], error) {
	limit := int(q.count("limit", api.DefaultPageSize, api.MaxPageSize))
	if q.err != nil {
		return nil, q.err
	}
	if limit == 0 {
		limit = api.DefaultPageSize
	}
	after, err := base64.RawURLEncoding.DecodeString(q.text("cursor"))
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-cursor", "cursor=%q was not issued by this server", q.text("cursor"))
	}

	out := &api.Page[any]{Items: []any{}}
	skipping := len(after) > 0
	last := ""
	for item := range seq {
		if skipping {
			skipping = key(item) != string(after)
			continue
		}
		if len(out.Items) == limit {
			next := base64.RawURLEncoding.EncodeToString([]byte(last))
			out.NextCursor = &next
			return out, nil
		}
		last = key(item)
		out.Items = append(out.Items, show(item))
	}
	if skipping {
		return nil, errs.New(errs.Gone, "cursor-gone", "the item at the cursor no longer exists").
			WithHint("restart the listing without a cursor")
	}
	return out, nil
}

// keyedItem is an opaque list item with its pagination key.
type keyedItem struct {
	key  string
	view any
}

// paginated returns a handler that responds with the requested page of a list.
func paginated(list func(*http.Request) []keyedItem) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		key := func(item keyedItem) string { return item.key }
		return writePage(w, r, slices.Values(list(r)), key, func(item keyedItem) any { return item.view })
	}
}

// clusterLister lists node-local resources across the cluster.
type clusterLister struct {
	node  string
	relay *relay.Relay // nil on a standalone node
}

// write merges this node's items with those of the other members and responds with the requested page, which names any
// nodes that did not respond. shared are the items that every node knows. Each is listed once, in the version of a node
// that has it among its own if there is one.
func (l clusterLister) write(
	w http.ResponseWriter, r *http.Request, items []relay.Item, order func(a, b string) int, shared ...relay.Item,
) error {
	for i := range items {
		items[i].Node = l.node
	}

	var remote []relay.Item
	var unreachable []string
	if l.relay != nil && !stateOf(r).relayed {
		remote, unreachable = l.relay.Gather(r)
		items = append(items, remote...)
		items = append(items, shared...)
		slices.SortStableFunc(items, func(a, b relay.Item) int { return order(a.Key, b.Key) })
		if len(shared) > 0 {
			items = slices.CompactFunc(items, func(a, b relay.Item) bool { return a.Key == b.Key })
		}
	}

	page, err := paginate(paramsOf(r), slices.Values(items), func(item relay.Item) string { return item.Key }, asIs)
	if err != nil {
		return err
	}

	page.Unreachable = unreachable
	return writeJSON(w, http.StatusOK, page)
}

// localItems encodes this node's resources for a clusterLister.
func localItems[T any](resources []T, key func(T) string, show func(T) any) []relay.Item {
	items := make([]relay.Item, len(resources))
	for i, v := range resources {
		items[i] = relay.Item{Key: key(v), JSON: api.MustMarshal(show(v))}
	}
	return items
}

// newestFirst orders IDs, which begin with a timestamp.
func newestFirst(a, b string) int { return cmp.Compare(b, a) }
