package admin

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
)

// drainPoll is the minimum interval between checks of a drain. Slow checks lengthen the interval.
const drainPoll = time.Second

// drainStall is how long a drain may make no progress before the log says what it waits for.
const drainStall = time.Minute

// DrainResult is the result of Drain and Decommission.
type DrainResult struct {
	Node  string        `json:"node"`
	State string        `json:"state"`
	Moved repair.Amount `json:"moved"`
}

// member looks up a node for a membership change. A standalone node is refused even if the catalog lists it.
func (a *Admin) member(id string) (catalog.Member, error) {
	if id == a.cfg.Node && a.cfg.Call == nil {
		return catalog.Member{},
			errs.New(errs.Conflict, "last-node", "node %s is the only member of its cluster", id).
				WithHint("start it with certificates, and let another node join")
	}
	m, ok := a.cfg.Catalog.Snapshot().Member(id)
	if !ok {
		return m, a.errUnknownNode(id)
	}
	return m, nil
}

// setState changes a member's state and returns the catalog index of the change.
func (a *Admin) setState(ctx context.Context, id, state string) (uint64, error) {
	m, err := a.member(id)
	if err != nil {
		return 0, err
	}
	m.State = state
	res, err := a.cfg.Catalog.Propose(ctx, &catalog.PutMember{Member: m})
	if err != nil {
		return 0, fmt.Errorf("mark node %s as %s: %w", id, stateName(state), err)
	}
	return res.Index, nil
}

func stateName(state string) string {
	if state == catalog.MemberActive {
		return "active"
	}
	return state
}

// Drainable returns an error unless another node can receive the node's segments.
func (a *Admin) Drainable(id string) error {
	if _, err := a.member(id); err != nil {
		return err
	}
	for _, m := range a.cfg.Catalog.Snapshot().Members() {
		if m.ID != id && m.Role != catalog.RoleQuery && m.State == catalog.MemberActive {
			return nil
		}
	}
	return errs.New(errs.Conflict, "nowhere-to-go", "no other node could take the segments of node %s", id).
		WithHint("start another node first")
}

// Drain moves all segments off a node and waits until they are fully replicated elsewhere. The node still serves
// queries. If ctx is canceled the node keeps draining: call Drain to resume waiting or Undrain to stop.
func (a *Admin) Drain(ctx context.Context, id string, report func(done, total int64)) (*DrainResult, error) {
	if err := a.Drainable(id); err != nil {
		return nil, err
	}

	index, err := a.setState(ctx, id, catalog.MemberDraining)
	if err != nil {
		return nil, err
	}

	var peak repair.Amount
	previous, changed := int64(-1), time.Now()
	for {
		began := time.Now()
		left, err := a.remaining(ctx, id, index)
		if err != nil {
			return nil, err
		}
		if left.Files > peak.Files {
			peak = left.Amount
		}

		report(peak.Files-left.Files, peak.Files)
		if left.None() {
			break
		}
		if left.Files != previous {
			previous, changed = left.Files, began
		} else if began.Sub(changed) > drainStall {
			changed = began
			a.cfg.Logger.Warn("the drain makes no progress", "draining", id, "files", left.Files, "loads", left.Loads,
				"example", left.Example)
		}
		if !loop.Sleep(ctx, max(drainPoll, 5*time.Since(began))) {
			return nil, ctx.Err()
		}
		if m, err := a.member(id); err != nil || m.State == catalog.MemberActive {
			return nil, errs.New(errs.Canceled, "drain-undone", "the drain of node %s was canceled", id)
		}
	}

	if _, err := a.setState(ctx, id, catalog.MemberDrained); err != nil {
		return nil, err
	}
	return &DrainResult{id, catalog.MemberDrained, peak}, nil
}

// remaining returns the files a draining node has yet to hand over or, if it is unreachable, the files its peers have
// yet to copy among themselves.
func (a *Admin) remaining(ctx context.Context, id string, index uint64) (*repair.Remaining, error) {
	left, err := a.cfg.Copies.Remaining(ctx, id, index)
	if !errs.Is(err, errs.Unavailable) || ctx.Err() != nil {
		return left, err
	}
	plan := a.cfg.Copies.Plan(id)
	if plan.Lost.Files > 0 {
		return nil, errs.New(errs.Unavailable, "last-copy", "node %s does not answer and has the only copy of %s: %w",
			id, plural.Count(plan.Lost.Files, "file"), err).WithHint("start it again to have them moved")
	}
	return &repair.Remaining{Amount: plan.Copies}, nil
}

// Undrain returns a draining or drained node to service.
func (a *Admin) Undrain(ctx context.Context, id string) error {
	_, err := a.setState(ctx, id, catalog.MemberActive)
	return err
}
