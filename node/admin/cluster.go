package admin

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
)

// States of a Node.
const (
	stateReady       = "ready"
	stateNotReady    = "not ready"
	stateUnreachable = "unreachable"
	stateDraining    = catalog.MemberDraining
	stateDrained     = catalog.MemberDrained
)

// Node combines a member's catalog entry with its own report.
type Node struct {
	ID      string  `json:"id"`
	State   string  `json:"state"` // ready, draining, drained, not ready or unreachable
	Role    string  `json:"role"`
	Voter   bool    `json:"voter"`
	Address string  `json:"address,omitempty"` // peer port
	HTTP    string  `json:"http,omitempty"`
	Zone    string  `json:"zone,omitempty"`
	Weight  uint32  `json:"weight,omitempty"`
	Problem string  `json:"problem,omitempty"`   // why it is unreachable or not ready
	Behind  uint64  `json:"behind"`              // catalog changes not yet applied
	Skew    float64 `json:"clock_ahead_seconds"` // relative to this node, excluding network delay
	*Report         // nil if unreachable
}

// Cluster is the status of the whole cluster.
type Cluster struct {
	Health string `json:"health"` // one-sentence summary, with advice if needed
	State  string `json:"state"`  // healthy, busy, degraded or down
	// nodes whose catalog differs from the leader's at the same index (a bug or bad memory)
	Diverged     []string      `json:"diverged,omitempty"`
	Problems     []Problem     `json:"problems"`
	Leader       string        `json:"leader"`
	Term         uint64        `json:"term"`
	CommitIndex  uint64        `json:"commit_index"`
	CatalogIndex uint64        `json:"catalog_index"`
	Epoch        uint64        `json:"epoch"`
	Level        catalog.Level `json:"format_level,omitempty"`
	Replicas     int           `json:"replicas"` // replication factor
	Missing      repair.Amount `json:"missing_copies"`
	Members      []Node        `json:"members"`
	Tables       int           `json:"tables"`
	Rows         int64         `json:"rows"`
	Bytes        int64         `json:"bytes"`
	Segments     int64         `json:"segments"`
	Mirror       *Mirror       `json:"mirror,omitempty"`
	ColdBytes    int64         `json:"cold_bytes,omitempty"` // in the mirror alone, history included

	Lost []loss.Delivery `json:"lost,omitempty"` // deliveries to send again

	Failing []schedule.Failing `json:"failing,omitempty"` // schedules and materialized views

	waitingInboxes, waitingRetention []string
	damagedSettings                  []*errs.Error
	closedTables                     []protection.Closed

	standalone bool     // this node cannot have peers
	hasUsers   bool     // so that queries are logged
	expected   int      // nodes, while the cluster is forming
	removed    *Problem // set if this node is no longer a member
}

// Cluster polls every member and returns the cluster status.
func (a *Admin) Cluster(ctx context.Context) *Cluster {
	view := a.cfg.Catalog.Snapshot()
	st, counts := a.cfg.Catalog.Status(), view.Counts()
	c := &Cluster{
		Leader:       st.LeaderID,
		Term:         st.Term,
		CommitIndex:  st.Committed,
		CatalogIndex: st.Index,
		Epoch:        st.Epoch,
		Level:        view.Level(),
		Replicas:     view.Replicas(),
		Members:      a.members(ctx, view),
		Tables:       counts.Tables,
		Rows:         counts.Live.Rows,
		Bytes:        counts.Live.Bytes,
		Segments:     counts.Live.Segments,
		standalone:   a.cfg.Call == nil,
		hasUsers:     a.policies.Policy(view).HasUsers(),
		Diverged:     st.Diverged,
		Failing:      schedule.FailingIn(view),

		waitingInboxes:   inbox.WaitingIn(view),
		waitingRetention: lifecycle.UnconfirmedIn(view),
		damagedSettings:  damagedSettingsIn(view),
		closedTables:     protection.ClosedByUpgrade(view, a.policies.Policy(view)),
	}
	for _, n := range c.Members {
		if n.Report == nil {
			continue
		}
		c.Missing = addAmounts(c.Missing, n.Files.Missing)
		c.Lost, n.Lost = loss.Merge(c.Lost, n.Lost), nil
		if n.Cold != nil {
			c.ColdBytes = max(c.ColdBytes, n.Cold.Bytes)
		}
		c.CatalogIndex = max(c.CatalogIndex, n.CatalogIndex)
		if n.Mirror != nil && (c.Mirror == nil || n.ID == c.Leader) {
			c.Mirror = n.Mirror // prefer the leader, which writes the mirror
		}
	}

	for i := range c.Members {
		if n := &c.Members[i]; n.Report != nil {
			n.Behind = c.CatalogIndex - n.CatalogIndex
			if n.Mirror != nil {
				n.Mirror.Complete = n.Mirror.Covers(c.CatalogIndex)
			}
		}
	}

	if time.Since(a.started) < formingTime {
		c.expected = a.cfg.Expect
	}
	if a.cfg.Removed != nil {
		c.removed = a.cfg.Removed()
	}
	c.diagnose()
	return c
}

func addAmounts(a, b repair.Amount) repair.Amount {
	return repair.Amount{Files: a.Files + b.Files, Bytes: a.Bytes + b.Bytes}
}

// knownMembers returns the members sorted by id, with this node: a standalone one may be absent from the catalog.
func (a *Admin) knownMembers(view *catalog.Snapshot) []catalog.Member {
	known := view.Members()
	if !slices.ContainsFunc(known, func(m catalog.Member) bool { return m.ID == a.cfg.Node }) {
		known = append(known, catalog.Member{ID: a.cfg.Node, Role: catalog.RoleAll})
		slices.SortFunc(known, func(x, y catalog.Member) int { return strings.Compare(x.ID, y.ID) })
	}
	return known
}

// members returns all nodes with their reports, sorted by id.
func (a *Admin) members(ctx context.Context, view *catalog.Snapshot) []Node {
	known := a.knownMembers(view)
	ids := make([]string, len(known))
	for i, m := range known {
		ids[i] = m.ID
	}

	reports, voters := a.fetchReports(ctx, ids), a.voters()
	out := make([]Node, len(known))
	for i, m := range known {
		out[i] = nodeOf(m, reports[m.ID])
		out[i].Voter = slices.Contains(voters, m.ID)
	}
	return out
}

func nodeOf(m catalog.Member, got reportResult) Node {
	n := Node{
		ID:      m.ID,
		State:   cmp.Or(m.State, stateReady),
		Role:    cmp.Or(m.Role, catalog.RoleAll),
		Address: m.Address,
		HTTP:    m.HTTP,
		Zone:    m.Zone,
		Weight:  m.Weight,
		Skew:    got.skew.Seconds(),
		Report:  got.report,
	}
	switch {
	case got.err != nil:
		n.State, n.Problem = stateUnreachable, got.err.Error()
	case got.report.NotReady != "":
		n.State, n.Problem = stateNotReady, got.report.NotReady
	}
	return n
}

func (a *Admin) voters() []string {
	if a.cfg.Voting == nil {
		return []string{a.cfg.Node}
	}
	return a.cfg.Voting.Voters()
}

// Node describes one member.
func (a *Admin) Node(ctx context.Context, id string) (*Node, error) {
	for _, n := range a.Cluster(ctx).Members {
		if n.ID == id {
			return &n, nil
		}
	}
	return nil, a.errUnknownNode(id)
}

func (a *Admin) errUnknownNode(id string) error {
	var ids []string
	for _, m := range a.cfg.Catalog.Snapshot().Members() {
		ids = append(ids, m.ID)
	}
	return errs.New(errs.NotFound, "unknown-node", "there is no node %q in the cluster", id).
		WithHint("its nodes are %s", cmp.Or(strings.Join(ids, ", "), a.cfg.Node))
}

// Peer is a member as Raft sees it.
type Peer struct {
	ID        string `json:"id"`
	Address   string `json:"address,omitempty"`
	Voter     bool   `json:"voter"`
	State     string `json:"state"`
	LastLog   uint64 `json:"last_log"`
	Committed uint64 `json:"committed"`
	Applied   uint64 `json:"applied"`
	Problem   string `json:"problem,omitempty"`
}

// Peers lists the members with their Raft indexes.
func (a *Admin) Peers(ctx context.Context) []Peer {
	out := []Peer{}
	for _, n := range a.members(ctx, a.cfg.Catalog.Snapshot()) {
		p := Peer{ID: n.ID, Address: n.Address, Voter: n.Voter, State: stateUnreachable, Problem: n.Problem}
		if n.Report != nil {
			p.State, p.LastLog, p.Committed, p.Applied = n.Raft, n.LastLog, n.Committed, n.Applied
		}
		out = append(out, p)
	}
	return out
}
