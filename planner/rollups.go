package planner

import (
	"context"
	"sync"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

// rollupUse says which of a statement's plans may read rollups and indexes. Those of a write do not: its pieces
// name segments.
type rollupUse uint8

const (
	noRollups rollupUse = iota
	rollupsForAnswers
	rollupsForProbes // which only ask whether there is a row
)

// rollupOptions returns physical.Options.Rollups.
func (s *execution) rollupOptions(debug Debug) *physical.Rollups {
	isOff := s.rollupsOff || debug.NoRollups || debug.NoRules
	if isOff || s.rollupUse == noRollups {
		return nil
	}

	layouts := map[*schema.Table]*rollup.Layout{} // nil for a table without one
	layoutOf := func(t *schema.Table) (rollup.Layout, bool) {
		if _, known := layouts[t]; !known {
			layouts[t] = nil
			if l, has := measure.RollupLayout(s.snap, t); has {
				layouts[t] = &l
			}
		}
		if l := layouts[t]; l != nil {
			return *l, true
		}
		return rollup.Layout{}, false
	}
	newest := s.catalog.Snapshot()
	isRedefined := func(t *schema.Table) bool {
		now, exists := newest.TableByID(t.ID)
		return !exists || now.Version != t.Version
	}
	return &physical.Rollups{
		Layout: layoutOf, IsRedefined: isRedefined, Secret: s.guard.Rights().Policy().HashKey(rollup.KeyLabel),
		AnyRow: s.rollupUse == rollupsForProbes,
	}
}

// restrictedRollupLines is what EXPLAIN tells a reader from whom rows are hidden.
func restrictedRollupLines(plan *physical.Plan) []string {
	switch {
	case plan.ReadsRollups():
		return []string{"rollup: used where there is one"}
	case len(plan.Rollups) > 0:
		return []string{"rollup: not used; the query or your rules need more than it has, or these rows have none"}
	}
	return nil
}

// fallbackStream is the result of a plan that reads rollups or an index. If such a file is lost before the first row,
// it starts again from the segments.
type fallbackStream struct {
	restart func() (operator.Stream, error) // nil after the first call of Next

	mu       sync.Mutex // Stats may be called at any time
	stream   operator.Stream
	isClosed bool
}

// withRowsAsFallback runs a plan, and the same plan without rollups and indexes if that is needed.
func withRowsAsFallback(
	plan *physical.Plan, run func(*physical.Plan) (operator.Stream, error),
) (operator.Stream, error) {
	stream, err := run(plan)
	if err != nil || plan.FromSegments == nil {
		return stream, err
	}
	return &fallbackStream{stream: stream, restart: func() (operator.Stream, error) {
		rows, err := plan.FromSegments()
		if err != nil {
			return nil, err
		}
		return run(rows)
	}}, nil
}

// Next implements operator.Stream.
func (f *fallbackStream) Next(ctx context.Context) (*batch.Batch, error) {
	restart := f.restart
	f.restart = nil
	b, err := f.current().Next(ctx)
	if restart == nil || !errcode.Is(err, storage.CodeRollupLost) {
		return b, err
	}

	_ = f.Close() // it has failed
	second, err := restart()
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	f.stream, f.isClosed = second, false
	f.mu.Unlock()
	return second.Next(ctx)
}

func (f *fallbackStream) current() operator.Stream {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.stream
}

// Fields returns the columns of the result.
func (f *fallbackStream) Fields() []batch.Field { return f.current().Fields() }

// Stats describes the plan that has given the result.
func (f *fallbackStream) Stats() *operator.Stats { return f.current().Stats() }

// Close stops the query.
func (f *fallbackStream) Close() error {
	f.mu.Lock()
	stream, wasClosed := f.stream, f.isClosed
	f.isClosed = true
	f.mu.Unlock()
	if wasClosed {
		return nil
	}
	return stream.Close()
}
