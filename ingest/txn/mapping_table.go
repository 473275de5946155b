package txn

import (
	"context"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A mapping table translates each hospital's test codes and units, and its rows must not overlap; see measure.Problems.
// Loads, statements, approvals and reverts all end in a commit, so none gets around the check here.
//
// Two nodes can each accept one of two overlapping rows at the same moment. The standard view then uses one of them,
// and the table takes only changes that leave it with fewer problems.

// changedMappingTable returns the mapping table whose rows a command changes, or nil. ALTER TABLE and UNDO are not
// checked, whether or not they move rows.
func changedMappingTable(snap *catalog.Snapshot, cmd catalog.Command) *schema.Table {
	switch catalog.Cause(cmd).(type) {
	case *catalog.PutTable, *catalog.Undo:
		return nil
	}
	if t, ok := snap.TableByID(snap.ChangedTable(cmd)); ok && measure.IsMapping(snap, t) {
		return t
	}
	return nil
}

// checkMappingChange refuses a command that leaves a mapping table with problems, unless they become fewer.
func (tx *Tx) checkMappingChange(ctx context.Context, table uint32, cmd catalog.Command) error {
	w := tx.destination()
	before := w.Snapshot()
	after, refusal := before.After(cmd)
	if refusal != nil {
		return nil //nolint:nilerr // the catalog refuses it too, and has the last word on why
	}

	problems, err := mappingProblems(ctx, w.Rows(), after, table)
	if len(problems) == 0 {
		return err
	}
	earlier, err := mappingProblems(ctx, w.Rows(), before, table)
	if err != nil || len(problems) < len(earlier) {
		return err
	}
	return problems[0]
}

// CheckMapping returns why an existing table cannot become a mapping table, or nil.
func (c *Committer) CheckMapping(ctx context.Context, t *schema.Table) error {
	if err := c.cfg.Writer.Caller(ctx).Whole(t); err != nil {
		return err
	}
	problems, err := mappingProblems(ctx, c.cfg.Writer.Rows(), c.Snapshot(), t.ID)
	if len(problems) == 0 {
		return err
	}
	return problems[0]
}

// mappingProblems reads a mapping table, and returns what is wrong with its rows.
func mappingProblems(ctx context.Context, reader stored.Rows, snap *catalog.Snapshot, table uint32) ([]error, error) {
	t, ok := snap.TableByID(table)
	if !ok {
		return nil, nil
	}
	columns, err := measure.MappingColumnIDs(t)
	if err != nil {
		return nil, err
	}
	if snap.Totals(table).Rows > measure.MaxRows {
		return nil, errs.New(errs.TooLarge, "bad-unit-mapping", "a mapping table has at most %d rows", measure.MaxRows).
			WithHint("a row without a source applies to all")
	}

	var segments []schema.Segment
	for s := range snap.Segments(table) {
		segments = append(segments, *s)
	}
	var rows []measure.Row
	values := make([]schema.Value, len(columns))
	err = reader.Read(ctx, t, columns, segments, func(b *batch.Batch) {
		for row := range b.Len {
			for i := range values {
				values[i] = b.Cols[i].Value(row)
			}
			rows = append(rows, measure.NewRow(values))
		}
	})
	if err != nil {
		return nil, err
	}
	return measure.Problems(rows, calendar.Canonical), nil
}
