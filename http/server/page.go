package server

import (
	"encoding/base64"
	"iter"

	"github.com/assaydb/assay/storage/errs"
)

// Page sizes.
const (
	defaultLimit = 100
	maxLimit     = 10_000
)

// page is one piece of a list. The cursor of the next piece is opaque to clients.
type page struct {
	Items      []any   `json:"items"`
	NextCursor *string `json:"next_cursor"`

	Unreachable []string `json:"unreachable_nodes,omitempty"` // what they have is missing
}

// paginate returns up to limit items after the cursor, which encodes the key of the last item seen. Keys and their order are stable, so an item that exists throughout is neither skipped nor repeated.
func paginate[T any](q *urlParams, seq iter.Seq[T], key func(T) string, show func(T) any) (*page, error) {
	limit := int(q.count("limit", defaultLimit, maxLimit))
	if q.err != nil {
		return nil, q.err
	}
	if limit == 0 {
		limit = defaultLimit
	}
	after, err := base64.RawURLEncoding.DecodeString(q.text("cursor"))
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-cursor", "cursor=%q was not issued by this server", q.text("cursor"))
	}
	out, skipping, last := &page{Items: []any{}}, len(after) > 0, ""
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
		return nil, errs.New(errs.Gone, "cursor-gone", "the item at the cursor no longer exists").WithHint("restart the listing without a cursor")
	}
	return out, nil
}
