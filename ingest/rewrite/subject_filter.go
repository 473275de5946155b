package rewrite

import (
	"context"
	"encoding/json"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A subject filter lets an erasure skip the segments that cannot hold a patient. Segments from before the table named
// its subject have none, and the job here patches them.

// Filtered is the result of a job that adds subject filters.
type Filtered struct {
	Segments  int `json:"segments"`  // live ones
	Rewritten int `json:"rewritten"` // since the job last began
}

// CheckFilters returns the table to whose segments the caller wants to add subject filters, if it can have any.
func (rw *Rewriter) CheckFilters(ctx context.Context, table string) (*schema.Table, error) {
	t, err := rw.writer.Caller(ctx).Table(table)
	if err != nil {
		return nil, err
	}
	if !t.HasSubject() {
		return nil, errs.New(errs.Meaning, "no-subject", "table %q names no subject", t.Name).
			WithHint("run ALTER TABLE ... SET SUBJECT first")
	}
	return t, t.CheckNotAttached("they get no filters")
}

// driveFilters rewrites the live segments that lack a subject filter. Its input is the table's ID.
func (rw *Rewriter) driveFilters(ctx context.Context, input json.RawMessage) (any, error) {
	table, err := claimForPatches(ctx, input)
	if err != nil {
		return nil, err
	}

	var out Filtered
	for range maxAttempts {
		if err = rw.addFilters(ctx, table, &out); !errs.Is(err, errs.Conflict) {
			break
		}
	}
	return out, err
}

func (rw *Rewriter) addFilters(ctx context.Context, table uint32, out *Filtered) error {
	snap := rw.writer.Snapshot()
	t, ok := snap.TableByID(table)
	if !ok {
		return errs.New(errs.NotFound, "unknown-table", "the table was dropped")
	}
	var segments []schema.Segment
	for seg := range snap.Segments(table) {
		segments = append(segments, *seg)
	}

	rewritten, err := rw.patchAndSettle(ctx, NewPatching(nil, "", t), segments)
	out.Segments = len(segments)
	out.Rewritten += rewritten
	return err
}
