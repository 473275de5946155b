package pieces

import (
	"context"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// These types connect the planner, which knows how to compute rows, with ingest, which knows how to store them.

// Query is the rows of a statement, of which any node can compute a part. Calls never overlap.
type Query struct {
	// Segments, unless nil, are the input of an INSERT whose rows each come from one of them.
	Segments []schema.Segment
	// Periods are those of a materialized view that are computed anew.
	Periods []string
	// Restricted says that it reads a table which its caller sees only in part.
	Restricted bool

	// Plan returns the encoded plan for a part. It is the same for as long as the rows are.
	Plan func(Selection) ([]byte, error)
	// Account charges the statement for a part.
	Account func(Reading)
}

// Selection is a part of a Query.
type Selection struct {
	Delivery schema.ID   // of an UPDATE or DELETE
	Segments []schema.ID // nil for the whole delivery
	Period   string
}

// Reading is what computing a part has read and noticed.
type Reading struct {
	Estimate int64          `json:"estimate,omitempty"` // bytes
	Bytes    int64          `json:"bytes,omitempty"`
	Warnings []expr.Warning `json:"warnings,omitempty"` // they may quote the statement
}

// PlanRunner runs the result of Query.Plan, and passes its rows to consume.
type PlanRunner func(ctx context.Context, plan []byte, consume func(storage.Stream) error) (Reading, error)
