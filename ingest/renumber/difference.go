package renumber

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// maxRowsCompared bounds the rows of other patients that a difference holds in memory.
const maxRowsCompared = 1 << 17

// The sides of a comparison.
const (
	earlierSide = iota
	laterSide
)

// comparison has the segments whose rows count in only one of two versions.
type comparison struct {
	table *schema.Table
	sides [2][]schema.Segment
}

func (f *Finder) comparisonOf(old, d *catalog.Delivery) comparison {
	return compare(f.definitionOf(old), f.Snap.RowsOf(old.ID), f.Snap.RowsOf(d.ID))
}

func compare(t *schema.Table, old, next []schema.Segment) comparison {
	return comparison{t, [2][]schema.Segment{currentOnlyIn(old, next), currentOnlyIn(next, old)}}
}

// eachCompared visits the whole rows of the patients who pass a test, which may be nil. The earlier side comes first.
func (f *Finder) eachCompared(
	ctx context.Context, c comparison, only func(Patient) bool, visit func(side int, r row),
) error {
	for side, segments := range c.sides {
		if err := f.eachRow(ctx, c.table, segments, true, only, func(r row) { visit(side, r) }); err != nil {
			return err
		}
	}
	return nil
}

func contentOf(r row) version { return version{Patient: r.Patient, content: r.content} }

// difference returns the rows that are on only one side, in the smallest groups it can. It has at least the groups with
// a followed patient. involved passes those patients and all with whom they have exchanged rows; nil passes everybody.
func (f *Finder) difference(ctx context.Context, c comparison, followed, involved func(Patient) bool) ([]group, error) {
	changed, fits, err := f.changedRows(ctx, c, involved, nil, maxRowsCompared)
	if err == nil && !fits {
		changed, fits, err = f.changedRowsLike(ctx, c, followed)
	}
	if err != nil || fits {
		return splitByPatient(changed.splitByCells(len(c.table.Columns))), err
	}

	// Too many rows look alike. A row of nobody on each side stands for the others, so that nothing counts as paired.
	changed = group{before: []row{{}}, after: []row{{}}}
	own, _, err := f.changedRows(ctx, c, followed, nil, -1)
	changed.before, changed.after = append(changed.before, own.before...), append(changed.after, own.after...)
	return []group{changed}, err
}

// changedRows returns the rows that pass two tests, which may be nil, and that are on only one side. It gives up once
// it would hold more rows than a limit, unless that is negative.
func (f *Finder) changedRows(
	ctx context.Context, c comparison, ofPatient func(Patient) bool, ofRow func(row) bool, limit int,
) (changed group, fits bool, _ error) {
	held := 0
	hasRoom := func() bool { return limit < 0 || held <= limit }
	only := func(p Patient) bool { return hasRoom() && (ofPatient == nil || ofPatient(p)) }

	gone := map[version][]row{}
	err := f.eachCompared(ctx, c, only, func(side int, r row) {
		switch id := contentOf(r); {
		case ofRow != nil && !ofRow(r):
		case side == earlierSide:
			gone[id] = append(gone[id], r)
			held++
		case len(gone[id]) > 0:
			gone[id] = gone[id][1:]
		default:
			changed.after = append(changed.after, r)
			held++
		}
	})
	if err != nil || !hasRoom() {
		return group{}, false, err
	}
	for _, rows := range gone {
		changed.before = append(changed.before, rows...)
	}
	return changed, true, nil
}

// changedRowsLike is changedRows for the rows that agree with a followed patient's in all columns that were left alone.
// No other row can have become one of theirs.
func (f *Finder) changedRowsLike(
	ctx context.Context, c comparison, followed func(Patient) bool,
) (_ group, fits bool, _ error) {
	kept, err := f.keptColumns(ctx, c)
	if err != nil {
		return group{}, false, err
	}
	signatures, rows := map[uint64]bool{}, 0
	err = f.eachCompared(ctx, c, followed, func(_ int, r row) {
		signatures[r.signature(kept)] = true
		rows++
	})
	if err != nil || rows == 0 {
		return group{}, true, err
	}

	isAlike := func(r row) bool { return signatures[r.signature(kept)] }
	return f.changedRows(ctx, c, nil, isAlike, maxRowsCompared+2*rows) // each row has a partner
}

// keptColumns returns the ordinals of the columns that have the same values in both versions. If rows were lost or
// gained, no column has, and it returns all of them.
func (f *Finder) keptColumns(ctx context.Context, c comparison) (kept []int, _ error) {
	var rows [2]int64
	sums := make([][2]uint64, len(c.table.Columns))
	err := f.eachCompared(ctx, c, nil, func(side int, r row) {
		rows[side]++
		for column, cell := range r.cells {
			sums[column][side] += cell
		}
	})
	for column, sum := range sums {
		if sum[earlierSide] == sum[laterSide] || rows[earlierSide] != rows[laterSide] {
			kept = append(kept, column)
		}
	}
	return kept, err
}
