package rewrite

import (
	"context"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// pieceRows says where the rows of a piece come from. The zero value has none.
type pieceRows struct {
	Plan   []byte `json:"plan,omitempty"`
	Frames []byte `json:"frames,omitempty"`

	open func(context.Context) (storage.Stream, func() error, error) // only on the node that drives
}

// readPiece calls consume with the rows of a piece. If they come from a query, it returns what the query has read.
func (rw *Rewriter) readPiece(
	ctx context.Context, t *schema.Table, from pieceRows, consume func(storage.Stream) error,
) (none pieces.Reading, _ error) {
	switch {
	case from.Plan != nil:
		return rw.cfg.RunPlan(ctx, from.Plan, consume)
	case from.Frames != nil:
		return none, consume(readFrames(t, from.Frames))
	case from.open == nil:
		return none, consume(stored.NoRows)
	}
	rows, end, err := from.open(ctx)
	if err != nil {
		return none, err
	}
	defer end() //nolint:errcheck // by then all rows were read, or another error is returned
	return none, consume(rows)
}
