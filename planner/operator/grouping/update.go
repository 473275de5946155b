package grouping

import (
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// selectColumns returns the listed columns of b, reusing dst.
func selectColumns(dst []*batch.Vector, b *batch.Batch, ordinals []int) []*batch.Vector {
	dst = dst[:0]
	for _, c := range ordinals {
		dst = append(dst, b.Cols[c])
	}
	return dst
}

// assignGroups finds the group of every selected row.
func (t *aggTable) assignGroups(b *batch.Batch, rows *accum.Rows) {
	t.gids = sizedGroups(t.gids, rows.Len)
	if !t.internRepeats(rows) {
		t.keys = t.keys.Intern(t.gids, t.keyCols, b.Sel)
	}
	if t.detectRuns(rows); rows.Groups != nil && t.shouldCluster(b) {
		t.cluster(rows)
	}
}

// internRepeats looks adjacent equal keys up once, and reports false if that does not pay.
func (t *aggTable) internRepeats(rows *accum.Rows) bool {
	t.rowsPerLookup = 1
	_, direct := groupkey.CodeBits(t.keys, logGroups)
	if direct || !t.hasManyGroups() || t.agg.rt.Env.Debug.KeepRepeats {
		return false
	}
	heads, cols := t.repeats.Drop(rows, t.keyCols)
	if heads == rows {
		return false
	}

	wayKeyRepeats.Hit()
	t.keys, t.rowsPerLookup = t.keys.Intern(t.gids[:heads.Len], cols, nil), rows.Len/heads.Len
	run, starts := heads.Len-1, t.repeats.Kept()
	for k := rows.Len - 1; k >= 0; k-- { // backward, so that the groups [7 3] can become [7 7 3 3] in place
		t.gids[k] = t.gids[run]
		run -= int(starts[k])
	}
	return true
}

func sizedGroups(s []int32, n int) []int32 {
	if cap(s) < n {
		return make([]int32, max(n, batch.MaxRows))[:n]
	}
	return s[:n]
}

// minGroupRun is the mean run length at which updating states run by run pays off.
const minGroupRun = 8

// runSample is the number of runs after which detectRuns may give up early.
const runSample = 64

// detectRuns sets rows.Runs if the group IDs form long runs, and rows.Groups otherwise.
func (t *aggTable) detectRuns(rows *accum.Rows) {
	gids := t.gids
	limit := len(gids) / minGroupRun
	t.runs = t.runs[:0]
	for i := 1; i < len(gids); i++ {
		if gids[i] == gids[i-1] {
			continue
		}
		if n := len(t.runs); n >= limit || n > runSample && n*minGroupRun > 2*i {
			rows.Groups = gids
			return
		}
		t.runs = append(t.runs, accum.Run{End: int32(i), Group: gids[i-1]})
	}
	rows.Runs = append(t.runs, accum.Run{End: int32(len(gids)), Group: gids[len(gids)-1]})
	t.runs = rows.Runs
}

// assignRuns looks up one group per run of equal keys. Sort key columns, and columns that depend on them, arrive in
// runs. It returns false if some key column does not, or if the combined runs are too short.
func (t *aggTable) assignRuns(b *batch.Batch, rows *accum.Rows) bool {
	for _, v := range t.keyCols {
		if !groupkey.HasRuns(v) || t.agg.rt.Env.Debug.NoDirectGroups {
			return false
		}
	}

	s := &t.keyRuns
	if !s.Split(b, t.keyCols, minGroupRun) {
		return false
	}

	t.gids = sizedGroups(t.gids, len(s.Heads))
	t.keys = t.keys.Intern(t.gids, t.keyCols, s.Heads)
	t.runs = t.runs[:0]
	for k, g := range t.gids {
		t.runs = append(t.runs, accum.Run{End: s.Ends[k], Group: g})
	}
	rows.Runs = t.runs
	return true
}

func (t *aggTable) updateDirect(b *batch.Batch) error {
	n := b.NumSelected()
	if n == 0 {
		return nil
	}

	rows := accum.Rows{Len: n, Sel: b.Sel}
	if t.keys == nil {
		if t.groups == 0 {
			t.growTo(1)
		}
	} else {
		t.keyCols = selectColumns(t.keyCols, b, t.keyOrdinals)
		hadRuns := t.inRuns
		if t.inRuns = t.assignRuns(b, &rows); !t.inRuns {
			t.assignGroups(b, &rows)
		}
		wayKeyRuns.HitIf(t.inRuns)
		wayKeyRunsLate.HitIf(t.inRuns && !hadRuns && t.groups > 0)
		wayKeyRunsLeft.HitIf(hadRuns && !t.inRuns)
	}
	return t.updateStates(b, rows)
}

// updateStates aggregates rows whose keys have been interned.
func (t *aggTable) updateStates(b *batch.Batch, rows accum.Rows) error {
	if t.keys != nil {
		t.growTo(t.keys.Len())
	}
	var filtered *filteredRows
	if t.agg.hasFilters {
		filtered = filteredRowsPool.Get().(*filteredRows)
		filtered.column = -1
		defer filteredRowsPool.Put(filtered)
	}
	for i, st := range t.states {
		own := rows
		if in := t.inputs[i]; in.filter >= 0 {
			if own = filtered.admitted(&rows, b, in); own.Len == 0 {
				continue
			}
		}
		if err := t.updateCall(i, st, b, own); err != nil {
			return err
		}
	}
	return nil
}

func (t *aggTable) updateCall(i int, st accum.State, b *batch.Batch, rows accum.Rows) error {
	t.argCols = selectColumns(t.argCols, b, t.inputs[i].args)
	if t.merge {
		return st.Merge(&rows, t.argCols)
	}
	if w := t.weights(b); w != nil {
		if st, ok := st.(accum.Weighted); ok {
			return st.UpdateWeighted(&rows, t.argCols, w)
		}
	}
	return st.Update(&rows, t.argCols)
}

// weights returns the number of source rows behind each pre-aggregated row of b. It returns nil for ordinary rows,
// which include all logged rows.
func (t *aggTable) weights(b *batch.Batch) []int64 {
	if t.merge || t.agg.node.Weight == 0 {
		return nil
	}
	v := b.Cols[t.agg.node.Weight-1]
	if v == nil || v.Enc == batch.Const && v.I[0] == 1 {
		return nil
	}
	return v.Flatten().I
}
