package fragment

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Values produces constant rows.
type Values struct {
	Rows  [][]schema.Value
	Names []string
	Types []schema.Type

	// Feed, if set, streams further rows that are too many to materialize. Encoding a fragment drains it, up to
	// MaxFeedRows.
	Feed schema.Feed
}

// drainFeed returns Rows followed by all rows of Feed.
func (n *Values) drainFeed() ([][]schema.Value, error) {
	rows, bytes := slices.Clone(n.Rows), 0
	err := n.Feed(context.Background(), func(row []schema.Value) error {
		for _, v := range row {
			bytes += len(v.S) + 16
		}
		if len(rows) == MaxFeedRows || bytes > MaxFeedBytes {
			return errs.New(errs.Limit, "too-many-rows-sent",
				"the statement would send more than %d rows or %d bytes of a system table to another node",
				MaxFeedRows, MaxFeedBytes).
				WithHint("name a delivery: WHERE delivery_id = '...', or a table, source or period")
		}
		rows = append(rows, row)
		return nil
	})
	return rows, err
}

// Inputs is empty: constants are a leaf.
func (*Values) Inputs() []Node { return nil }

// Fields are the names and types.
func (n *Values) Fields() []batch.Field {
	out := make([]batch.Field, len(n.Types))
	for i, t := range n.Types {
		out[i].Type = t
		if i < len(n.Names) {
			out[i].Name = n.Names[i]
		}
	}
	return out
}

// Limits on the rows of a Feed that can be sent to another node.
const (
	MaxFeedRows  = 1_000_000
	MaxFeedBytes = 256 << 20
)
