package scatter

import (
	"iter"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkPlan rejects cycles, references to missing stages, and stages with several receivers other than common subplans.
func checkPlan(p *fragment.Plan) error {
	if len(p.Stages) == 0 {
		return errs.New(errs.Invalid, "bad-plan", "a plan has no stage")
	}

	used, open := make([]bool, len(p.Stages)), make([]bool, len(p.Stages))
	used[0] = true
	var visit func(k int) error
	visit = func(k int) error {
		open[k] = true
		defer func() { open[k] = false }()
		for _, r := range fragment.Find[*fragment.Receive](p.Stages[k].Root) {
			switch {
			case r.Stage <= 0 || r.Stage >= len(p.Stages):
				return errs.New(errs.Invalid, "bad-plan", "stage %d receives from stage %d of %d",
					k, r.Stage, len(p.Stages))
			case len(r.Keys) > 0 && p.Stages[r.Stage].BySource:
				return errs.New(errs.Invalid, "bad-plan", "stage %d runs by source, and cannot be merged", r.Stage)
			case used[r.Stage]:
				return errs.New(errs.Invalid, "bad-plan", "stage %d has two receivers", r.Stage)
			}

			used[r.Stage] = true
			of := p.Origin(r.Stage)
			if of <= 0 || of >= len(p.Stages) || open[of] || p.Origin(of) != of {
				return errs.New(errs.Invalid, "bad-plan", "stage %d is an invalid alias of stage %d of %d",
					r.Stage, of, len(p.Stages))
			}
			if of != r.Stage && used[of] {
				continue
			}

			used[of] = true
			if err := visit(of); err != nil {
				return err
			}
		}
		return nil
	}
	return visit(0)
}

// drivingLeaf returns the leaf that determines where a stage runs. It follows first inputs, so the probe side of a
// join. It stops at a union, whose branches are already gathered.
func drivingLeaf(n fragment.Node) fragment.Node {
	for {
		in := n.Inputs()
		if _, ok := n.(*fragment.Union); ok || len(in) == 0 {
			return n
		}
		n = in[0]
	}
}

// isBlocking reports whether a stage consumes all its input before it emits a smaller output.
func isBlocking(n fragment.Node) bool {
	for {
		switch x := n.(type) {
		case *fragment.Aggregate:
			return true
		case *fragment.Sort:
			if x.Limit >= 0 {
				return true
			}
		case *fragment.Union:
			return false
		}

		in := n.Inputs()
		if len(in) == 0 {
			return false
		}
		n = in[0]
	}
}

// reduces reports whether a final aggregation stage emits far fewer rows than it has groups.
func reduces(n fragment.Node) bool {
	for {
		switch x := n.(type) {
		case *fragment.Sort:
			if x.Limit >= 0 {
				return true
			}
		case *fragment.Aggregate:
			if _, shuffled := x.Input.(*fragment.Receive); x.Mode == fragment.Partial ||
				x.Mode == fragment.Complete && !shuffled {
				return true
			}
		}

		in := n.Inputs()
		if len(in) == 0 {
			return false
		}
		n = in[0]
	}
}

// isRowWise reports whether each output row derives from one scanned row, whichever other rows the task scans.
func isRowWise(n fragment.Node) bool {
	switch n.(type) {
	case *fragment.Scan:
		return true
	case *fragment.Filter, *fragment.Project, *fragment.Generate, *fragment.Expand, *fragment.HashJoin:
		return isRowWise(n.Inputs()[0])
	}
	return false
}

// keepsFirstRows reports whether a node only drops the rows beyond a limit, overall or in each window partition.
func keepsFirstRows(n fragment.Node) bool {
	switch n := n.(type) {
	case *fragment.Sort:
		return n.Offset == 0
	case *fragment.Window:
		return len(n.Calls) == 0
	}
	return false
}

// withLeaf returns a copy of n with its driving leaf replaced.
func withLeaf(n, leaf fragment.Node) fragment.Node {
	inputs := n.Inputs()
	if len(inputs) == 0 {
		return leaf
	}
	return fragment.MapInputs(n, func(in fragment.Node) fragment.Node {
		if in != inputs[0] {
			return in
		}
		return withLeaf(in, leaf)
	})
}

// scanSegments walks a scan's segments with their ordinals.
func scanSegments(scan *fragment.Scan) iter.Seq2[*schema.Segment, int32] {
	return func(yield func(*schema.Segment, int32) bool) {
		for i := range scan.Segments {
			ordinal := int32(i)
			if scan.Ordinal != nil {
				ordinal = scan.Ordinal[i]
			}
			if !yield(&scan.Segments[i], ordinal) {
				return
			}
		}

		if scan.Source == nil {
			return
		}

		at := int32(len(scan.Segments))
		for seg := range scan.Source.All() {
			if !yield(seg, at) {
				return
			}
			at++
		}
	}
}
