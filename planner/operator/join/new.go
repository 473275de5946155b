package join

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// CheckKeys rejects a join whose keys do not pair up. It must pass before n is used in any other way.
func CheckKeys(n *fragment.HashJoin) error {
	if len(n.ProbeKeys) != len(n.BuildKeys) {
		return errs.New(errs.Invalid, "bad-fragment", "a join has %d keys on one side and %d on the other",
			len(n.ProbeKeys), len(n.BuildKeys))
	}
	if n.Kind == fragment.NotInJoin && (len(n.ProbeKeys) != 1 || n.Cond != nil) {
		return errs.New(errs.Invalid, "bad-fragment", "a NOT IN join takes one key and no condition")
	}

	if (n.Kind == fragment.AsofJoin) != (len(n.Nearest) > 0) {
		return errs.New(errs.Invalid, "bad-fragment", "an ASOF join needs an order, and no other join has one")
	}

	for i, k := range n.ProbeKeys {
		if k.Type().Class() != n.BuildKeys[i].Type().Class() {
			return errs.New(errs.Invalid, "bad-fragment", "a join compares %s with %s", k.Type(), n.BuildKeys[i].Type())
		}
	}
	return nil
}

// New returns the workers of a HashJoin node. used marks the output columns that are read, nil meaning all; the
// others may come back NULL. The filters receive the keys of the build side, or of the probe side if ShouldSwap or
// LooksAhead.
func New(
	r *operator.Runtime, n *fragment.HashJoin, probe, build *operator.Pipe, used []bool, filters []KeyFilter,
	shared *SharedTables,
) (*operator.Pipe, error) {
	if err := checkColumns(n, len(probe.Fields), len(build.Fields)); err != nil {
		return nil, err
	}

	c := &operator.Counters{
		Name:   "Hash join",
		Detail: n.Kind.String(),
		Inputs: []*operator.Counters{probe.Stats, build.Stats},
	}
	j := &hashJoin{
		rt:      r,
		node:    n,
		probe:   probe,
		build:   build,
		fields:  n.Fields(),
		stats:   c,
		used:    used,
		filters: filters,
	}
	if used == nil {
		j.used = slices.Repeat([]bool{true}, len(j.fields))
	}

	if ShouldSwap(r, n) {
		return j.swappedPipe()
	}

	j.shared = shared.tableOf(n)
	if LooksAhead(n) && len(filters) > 0 {
		j.holdProbeSide()
	}
	p := &operator.Pipe{Fields: j.fields, Stats: c}
	for _, worker := range j.probe.Workers {
		w, err := j.newWorker(worker)
		if err != nil {
			return nil, err
		}
		p.Workers = append(p.Workers, w)
	}
	return p, nil
}

// checkColumns rejects keys and conditions that refer to nonexistent columns.
func checkColumns(n *fragment.HashJoin, probe, build int) error {
	check := func(what string, e expr.Expr, columns int) error {
		if e == nil {
			return nil
		}
		for _, c := range expr.Columns(e) {
			if c < 0 || c >= columns {
				return operator.ColumnError(what, c, columns)
			}
		}
		return nil
	}
	for i := range n.ProbeKeys {
		if err := check("a join key", n.ProbeKeys[i], probe); err != nil {
			return err
		}
		if err := check("a join key", n.BuildKeys[i], build); err != nil {
			return err
		}
	}
	for _, k := range n.Nearest {
		if k.Column < 0 || k.Column >= build {
			return operator.ColumnError("the order of a join", k.Column, build)
		}
	}
	return check("a join condition", n.Cond, probe+build)
}
