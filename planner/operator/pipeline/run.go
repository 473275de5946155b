package pipeline

import (
	"context"
	"errors"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/grouping"
	"github.com/assaydb/assay/planner/operator/join"
	"github.com/assaydb/assay/storage/errs"
)

// Run builds the operators of a fragment. No rows are read until the first call to Next. The returned stream owns the
// inputs and closes them.
func Run(ctx context.Context, env operator.Env, f *fragment.Fragment, inputs operator.Inputs) (operator.Stream, error) {
	return RunTask(ctx, env, f, inputs, nil)
}

// RunTask is Run for a fragment that shares the tables of its broadcast joins with other tasks.
func RunTask(
	ctx context.Context, env operator.Env, f *fragment.Fragment, inputs operator.Inputs, tables *join.SharedTables,
) (operator.Stream, error) {
	rt, err := operator.NewRuntime(ctx, env, f, inputs)
	if err != nil {
		return nil, err
	}

	b := &builder{rt: rt, inputs: inputs, scans: newPushdown(rt.Env.Debug), demands: grouping.FindDemands(f.Root)}
	b.tables = tables
	b.needed = neededBranches{}
	if !rt.Env.Debug.NoUnusedColumns {
		b.used = findUsedColumns(f.Root)
	}
	if f.Output.Grouped {
		b.scans.pushNumbered(&fragment.Aggregate{Input: f.Root, Keys: f.Output.Keys, Mode: fragment.Complete})
	}

	root, err := b.build(f.Root)
	if err == nil && len(root.Fields) != len(f.Root.Fields()) {
		err = errs.New(errs.Internal, "bug", "BUG: %T has %d columns, but its fragment declares %d",
			f.Root, len(root.Fields), len(f.Root.Fields()))
	}
	if err != nil {
		return nil, errors.Join(err, rt.Shutdown(err))
	}
	return operator.NewStream(rt, f.Root, root), nil
}
