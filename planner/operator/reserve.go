package operator

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/ways"
)

var wayOverdraft = ways.Taken("memory: overdraft of a starved operator")

// A blocking operator keeps its memory while the operators above it consume its rows, and cannot be made to spill then.
// So that one which just fits does not starve the others, each operator is entitled to a share of the query's limit
// whatever the others hold. Whether a query is refused thus depends on what one operator needs, not on how nearly
// another one filled the grant.
const (
	spillingShare   = 4       // an operator that could spill is entitled to one part in so many
	guaranteedBytes = 4 << 20 // and to so much of that even when the node's grant is exhausted
)

// reserve takes n more bytes for an operator that spills when it is refused.
func (r *runner) reserve(op *counters, n int64) bool {
	return r.reserveEntitled(op, n, op.reserved.Load(), r.grant.Limit()/spillingShare)
}

// require takes n more bytes for data that cannot be spilled, of which the caller already has held bytes.
func (r *runner) require(op *counters, n, held int64) bool {
	return r.reserveEntitled(op, n, held, r.grant.Limit())
}

func (r *runner) reserveEntitled(op *counters, n, held, entitled int64) bool {
	switch {
	case r.grant.Reserve(n):
	case held+n <= entitled && r.grant.overdraw(n):
		wayOverdraft.Hit()
	case held+n <= min(r.grant.Limit()/spillingShare, guaranteedBytes):
		r.grant.Force(n)
	default:
		return false
	}
	op.hold(n)
	return true
}

// release gives an operator's memory back.
func (r *runner) release(op *counters, n int64) {
	r.grant.Release(n)
	op.hold(-n)
}

// memoryExceeded explains why require refused what, which needs at least so many bytes.
func (r *runner) memoryExceeded(what string, need int64, hint string) error {
	if limit := r.grant.Limit(); need > limit {
		return errs.New(errs.Limit, "memory-limit-exceeded",
			"%s cannot be spilled and needs more than the query's memory of %d bytes", what, limit).
			WithHint("raise --query-memory, or %s", hint)
	}
	return errs.New(errs.Limit, "memory-limit-exceeded",
		"%s cannot be spilled and needs at least %d bytes, but the node's memory for queries is in use", what, need).
		WithHint("retry when fewer queries run, raise --memory, or %s", hint)
}
