package planner

import (
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// revocationCheck ends a result once its reader may no longer see all of it. It is safe for concurrent use.
type revocationCheck struct {
	exec *execution

	mu      sync.Mutex
	index   uint64       // of the catalog at the last check; a table can become private without a new policy
	stamp   access.Stamp // likewise
	refusal error
}

// newRevocationCheck returns nil unless the statement is a query. The outcome of a change is never withheld.
func (s *execution) newRevocationCheck() *revocationCheck {
	if s.footprint.Kind != "select" {
		return nil
	}
	return &revocationCheck{exec: s, index: s.guard.Today().Index(), stamp: s.guard.Rights().Stamp()}
}

// Revoked returns an error once the principal has lost a right on which the result rests. Next calls it; so must
// whoever sends the rows later. It works after Close and from any goroutine, and is cheap while nothing changes.
func (r *Result) Revoked() error {
	c := r.revocation
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()

	today := c.exec.catalog.Snapshot()
	policy := c.exec.policies.Policy(today)
	if stamp := policy.Stamp(); c.refusal == nil && (stamp != c.stamp || today.Index() != c.index) {
		c.stamp, c.index = stamp, today.Index()
		if !c.holdsUnder(policy, today) {
			c.refusal = errs.New(errs.Denied, "rights-changed",
				"permissions have changed while the query ran, so its result is incomplete").
				WithHint("run the query again")
		}
	}
	return c.refusal
}

func (c *revocationCheck) holdsUnder(policy *access.Policy, today *catalog.Snapshot) bool {
	s, rights := c.exec, policy.For(c.exec.principal)
	if !rights.Active() || !s.guard.Decisions(s.footprint.Tables).HoldUnder(policy, today) {
		return false
	}

	for _, name := range s.footprint.exposure.system {
		now := guard.New(rights, today)
		if s.req.readsPast() {
			now = now.InPast()
		}
		if now.CanReadSystem(name) != nil || !c.systemRowsHold(name, now) {
			return false
		}
	}
	return true
}

// systemRowsHold reports whether a system table still has the rows that the statement was given.
func (c *revocationCheck) systemRowsHold(name string, now *guard.Resolver) bool {
	s := c.exec
	switch name {
	case system.Rejects:
		filters := map[uint32]func(*catalog.Delivery) bool{}
		return !slices.ContainsFunc(s.footprint.exposure.rejects, func(d *catalog.Delivery) bool {
			if filters[d.Table] == nil {
				filters[d.Table] = now.RejectFilter(d.Table)
			}
			return !filters[d.Table](d)
		})
	case system.Deliveries, system.Changes, system.Segments, system.Partitions, system.Attachments,
		system.Sources, system.Coverage, system.Undoable, system.QueryHistory:
		var all []string
		for _, t := range s.snap.Tables() {
			all = append(all, t.Name)
		}
		return s.guard.Decisions(all).HoldUnder(now.Rights().Policy(), now.Today())
	}
	return true
}

// Basis returns the rights on which the statement's rows or error rest, for whoever stores them.
func (f *Footprint) Basis() permit.Basis {
	if f.guard == nil {
		return permit.Basis{}
	}

	b := permit.Basis{Past: f.guard.Decisions(f.Tables).ReadPast(), System: f.systemTable != "" || f.Kind != "select"}
	b.Study = f.guard.Rights().ChosenStudy()
	for _, read := range f.reads {
		if !slices.Contains(b.Tables, read.Table.ID) {
			b.Tables = append(b.Tables, read.Table.ID)
		}
	}
	return permit.New(f.guard.Rights(), f.guard.Today()).Seal(b)
}
