package operator

import (
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// A blocking operator keeps its memory while the operators above it consume its rows, and cannot be made to spill then.
// So that it does not starve them, it spills before the query's memory is full; see Grant.LeavesHeadroom. Where
// spilling cannot help, an operator is entitled to a share of the query's limit whatever the others hold. Whether a
// query is refused thus depends on what one operator needs, not on how nearly another one filled the grant.
const (
	entitledDivisor = 4       // an operator is entitled to this fraction of the limit
	guaranteedBytes = 4 << 20 // this much of it is granted even when the node's grant is exhausted

	// An operator with less than this fraction of the limit, or these bytes, would spill after nearly every batch.
	workingDivisor = 32
	workingBytes   = 1 << 20
)

// Reserve reserves n more bytes for an operator. If it returns false, the operator should spill.
func (r *Runtime) Reserve(op *Counters, n int64) bool {
	held, limit := op.Reserved.Load(), r.Grant.Limit()
	working := max(limit/workingDivisor, min(limit/entitledDivisor, workingBytes))
	maySpill := r.Env.TempDir != "" && held+n > working
	if maySpill && !r.Grant.LeavesHeadroom(n, held) {
		wayHeadroom.Hit()
		return false
	}
	return r.ReserveHeadroom(op, n)
}

// ReserveHeadroom is Reserve for memory whose lack costs more than a spill, such as the index that keeps a join from
// comparing all pairs. It may use the memory that Reserve leaves free.
func (r *Runtime) ReserveHeadroom(op *Counters, n int64) bool {
	if n > 0 && r.Ticket.IsHeavy() && op.Reserved.Load()+n > guaranteedBytes && r.Grant.takesLastShare(n) {
		return false
	}
	return r.reserveEntitled(op, n, op.Reserved.Load(), r.Grant.Limit()/entitledDivisor)
}

// Require reserves n more bytes for unspillable data that already occupies current bytes.
func (r *Runtime) Require(op *Counters, n, current int64) bool {
	return r.reserveEntitled(op, n, current, r.Grant.Limit())
}

func (r *Runtime) reserveEntitled(op *Counters, n, current, entitled int64) bool {
	switch {
	case r.Grant.Reserve(n):
	case current+n <= entitled && r.Grant.overdraw(n):
		wayOverdraft.Hit()
	case current+n <= min(r.Grant.Limit()/entitledDivisor, guaranteedBytes):
		r.Grant.Force(n)
	default:
		return false
	}
	op.addReserved(n)
	return true
}

// Release returns n bytes of an operator's reservation.
func (r *Runtime) Release(op *Counters, n int64) {
	r.Grant.Release(n)
	op.addReserved(-n)
}

// MemoryExceeded returns the error for a failed Require. what names the data, and need is its minimum size.
func (r *Runtime) MemoryExceeded(what string, need int64, hint string) error {
	if limit := r.Grant.Limit(); need > limit {
		return errs.New(errs.Limit, errcode.MemoryLimitExceeded,
			"%s cannot be spilled and needs more than the query's memory of %d bytes", what, limit).
			WithHint("raise --query-memory, or %s", hint)
	}
	if err := r.MemoryInUse(what); err != nil {
		return err
	}
	return errs.New(errs.Limit, errcode.MemoryLimitExceeded,
		"%s cannot be spilled and needs at least %d bytes, but the rest of the query holds that memory", what, need).
		WithHint("raise --memory, or %s", hint)
}

// CodeMemoryInUse is the code of MemoryInUse.
const CodeMemoryInUse = "memory-in-use"

// MemoryInUse returns an error if other queries leave this one less than its limit, so that a later attempt may
// succeed. Waiting for them instead could deadlock, since each keeps what it has. what names the data that did not fit.
func (r *Runtime) MemoryInUse(what string) error {
	if !r.Grant.isCrowded() {
		return nil
	}
	return errs.New(errs.Busy, CodeMemoryInUse, "%s cannot be spilled, and other queries hold the node's memory", what).
		WithHint("try again in a few seconds, or raise --memory")
}

// ReserveStep is the granularity of memory reservations, in bytes.
const ReserveStep = 64 << 10
