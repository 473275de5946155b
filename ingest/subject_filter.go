package ingest

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Filtered is the result of a job that adds filters of subjects.
type Filtered struct {
	Segments  int `json:"segments"`  // live ones
	Rewritten int `json:"rewritten"` // since the job last began
}

// CheckFilters returns the table whose earlier segments the caller wants to give filters of subjects.
func (l *Loader) CheckFilters(ctx context.Context, table string) (*schema.Table, error) {
	t, err := l.caller(ctx).Table(table)
	if err != nil {
		return nil, err
	}
	if !t.HasSubject() {
		return nil, errs.New(errs.Meaning, "no-subject", "table %q names no subject", t.Name).
			WithHint("run ALTER TABLE ... SET SUBJECT first")
	}
	return t, t.CheckNotAttached("they get no filters")
}

// driveFilters rewrites the live segments of a table, given by its ID, that lack a filter of subjects.
func (l *Loader) driveFilters(ctx context.Context, input json.RawMessage) (_ any, err error) {
	var table uint32
	if err := json.Unmarshal(input, &table); err != nil {
		return nil, err
	}
	if err := pieces.Of(ctx).Claim(func(c *catalog.Claim) { c.Table, c.Patches = table, true }); err != nil {
		return nil, err
	}

	var out Filtered
	for range maxAttempts {
		if err = l.addFilters(ctx, table, &out); !errs.Is(err, errs.Conflict) {
			break
		}
	}
	return out, err
}

func (l *Loader) addFilters(ctx context.Context, table uint32, out *Filtered) error {
	snap := l.cfg.Catalog.Snapshot()
	t, ok := snap.TableByID(table)
	if !ok {
		return errs.New(errs.NotFound, "unknown-table", "the table was dropped")
	}
	var segments []schema.Segment
	for seg := range snap.Segments(table) {
		segments = append(segments, *seg)
	}

	purpose := NewPatching(nil, "", t)
	rewritten, damaged, err := l.PatchSegments(ctx, purpose, segments)
	out.Segments, out.Rewritten = len(segments), out.Rewritten+rewritten
	if err == nil {
		err = l.Settle(ctx, purpose, Unsettled(l.cfg.Catalog.Snapshot(), table))
	}
	return cmp.Or(err, cmp.Or(slices.Collect(maps.Values(damaged))...))
}

// Unsettled lists the deliveries and compactions of a table that need Settle.
func Unsettled(snap *catalog.Snapshot, table uint32) (ids []schema.ID) {
	for _, entries := range []iter.Seq[*catalog.Delivery]{snap.Deliveries(table), snap.Compactions(table)} {
		for d := range entries {
			if d.Unsettled && d.HasFiles() {
				ids = append(ids, d.ID)
			}
		}
	}
	return ids
}
