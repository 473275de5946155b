package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
)

// Plan describes the effect of a decommission on replicas and quorum.
type Plan struct {
	repair.Plan
	Possible bool     `json:"possible"`
	Why      string   `json:"why,omitempty"` // set if Possible is false
	Voters   []string `json:"voters_left"`
}

// Plan is a dry run of Decommission.
func (a *Admin) Plan(ctx context.Context, id string) (*Plan, error) {
	m, err := a.member(id)
	if err != nil {
		return nil, err
	}

	p := &Plan{
		Plan:   *a.cfg.Copies.Plan(id),
		Voters: slices.DeleteFunc(slices.Clone(a.voters()), func(v string) bool { return v == id }),
	}
	if err = a.checkQuorumWithout(ctx, id); err == nil && m.Role != catalog.RoleQuery {
		err = a.Drainable(id)
	}
	if p.Possible = err == nil; err != nil {
		p.Why = err.Error()
	}
	return p, nil
}

// Decommission drains a node and takes it out of the cluster.
func (a *Admin) Decommission(ctx context.Context, id string, report func(done, total int64)) (*DrainResult, error) {
	if err := a.checkQuorumWithout(ctx, id); err != nil {
		return nil, err
	}
	out, err := a.Drain(ctx, id, report)
	if err != nil {
		return nil, err
	}
	if err := a.removeMember(ctx, id); err != nil {
		return nil, err
	}
	out.State = "removed"
	return out, nil
}

// Remove removes a node without draining it. It fails if that would break the quorum or if the node has the only
// replica of a file. With force, a copy in the mirror is enough.
func (a *Admin) Remove(ctx context.Context, id string, force bool) error {
	m, err := a.member(id)
	if err != nil {
		return err
	}
	if err := a.checkQuorumWithout(ctx, id); err != nil {
		return err
	}
	if m.Role != catalog.RoleQuery {
		if err := a.checkNoDataLoss(id, force); err != nil {
			return err
		}
	}
	return a.removeMember(ctx, id)
}

func (a *Admin) checkNoDataLoss(id string, force bool) error {
	switch plan := a.cfg.Copies.Plan(id); {
	case plan.Lost.Files > 0:
		return errs.New(errs.Conflict, "last-copy",
			"node %s has the only copy of %s, which the mirror lacks too (%s)",
			id, plural.Count(plan.Lost.Files, "file"), strings.Join(plan.Examples, ", ")).
			WithHint("move them first: assay node decommission %s", id)
	case plan.SoleCopies.Files > 0 && !force:
		return errs.New(errs.Conflict, "last-copy", "no other node has %d of the files of node %s; the mirror does",
			plan.SoleCopies.Files, id).
			WithHint("move them first: assay node decommission %s; or let them come from the mirror: assay node "+
				"remove --force %[1]s", id)
	}
	return nil
}

// checkQuorumWithout returns an error if removing the node would leave no reachable quorum.
func (a *Admin) checkQuorumWithout(ctx context.Context, id string) error {
	voters := a.voters()
	if !slices.Contains(voters, id) {
		return nil
	}

	left := slices.DeleteFunc(slices.Clone(voters), func(v string) bool { return v == id })
	if len(left) == 0 {
		return errs.New(errs.Conflict, "last-node",
			"node %s is the only voter and cannot be removed", id)
	}

	var unreachable []string
	for node, got := range a.fetchReports(ctx, left) {
		if got.err != nil {
			unreachable = append(unreachable, node)
		}
	}

	if need := len(left)/2 + 1; len(left)-len(unreachable) < need {
		slices.Sort(unreachable)
		return errs.New(errs.Conflict, "breaks-quorum",
			"without node %s only %d of %d voting nodes would answer, and %d are needed",
			id, len(left)-len(unreachable), len(left), need).
			WithHint("start %s first, or remove permanently lost nodes before this one",
				strings.Join(unreachable, " and "))
	}
	return nil
}

// removeMember removes a node from Raft, then from the catalog. The reverse order could leave an unlisted voter.
func (a *Admin) removeMember(ctx context.Context, id string) error {
	if a.cfg.Catalog.Status().LeaderID == id {
		if err := a.cfg.Voting.Transfer(ctx, ""); err != nil {
			return fmt.Errorf("transfer leadership from %s: %w", id, err)
		}
	}
	if err := a.cfg.Voting.Remove(ctx, id); err != nil {
		return fmt.Errorf("remove node %s from Raft: %w", id, err)
	}
	if _, err := a.cfg.Catalog.Propose(ctx, &catalog.RemoveMember{ID: id}); err != nil && !errs.Is(err, errs.NotFound) {
		return fmt.Errorf("remove node %s from the catalog: %w", id, err)
	}
	return nil
}

// SetReplicas sets how many nodes keep each segment.
func (a *Admin) SetReplicas(ctx context.Context, n int) error {
	_, err := a.cfg.Catalog.Propose(ctx, &catalog.SetReplicas{N: n})
	return err
}

// Timeout and poll interval for a leadership transfer.
const (
	leaderWait = 15 * time.Second
	leaderPoll = 20 * time.Millisecond
)

// Transfer moves leadership to the named node, or to the best candidate if to is empty, and returns the new leader.
func (a *Admin) Transfer(ctx context.Context, to string) (string, error) {
	if to != "" {
		if _, err := a.member(to); err != nil {
			return "", err
		}
	}

	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	if len(a.voters()) < 2 {
		return "", errs.New(errs.Conflict, "one-voter", "there is no other voting node that could lead")
	}
	if err := a.cfg.Voting.Transfer(ctx, to); err != nil {
		return "", err
	}

	for {
		// The old leader steps down first, and this node may hear of the new one a moment later.
		if id := a.cfg.Catalog.Status().LeaderID; id != "" && (to == "" || id == to) {
			return id, nil
		}
		if !loop.Sleep(ctx, leaderPoll) {
			return "", errs.New(errs.Unavailable, "no-leader",
				"the leader stepped down and no successor is known yet: %w", ctx.Err()).
				WithHint("see assay cluster status")
		}
	}
}
