package admin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/plural"
)

// States of a Cluster, from good to bad.
const (
	healthy  = "healthy"
	busy     = "busy"     // repairing or moving data; no action needed
	degraded = "degraded" // working, but needs attention
	down     = "down"     // some operations are unavailable
)

// Problem is one finding of the health check.
type Problem struct {
	State string `json:"state"` // severity; healthy means informational
	Node  string `json:"node,omitempty"`
	What  string `json:"what"`
	Do    string `json:"do"`
}

// Thresholds for reporting a problem.
const (
	maxApplyLag     = 1000 // catalog changes
	maxClockSkew    = time.Second
	minCertValidity = 30 * 24 * time.Hour
	lateMirrorAge   = 15 * time.Second
	maxMirrorAge    = 5 * time.Minute
	formingTime     = time.Minute // for the expected nodes to join
)

// diagnose fills in Problems, worst first, and derives State and Health from them.
func (c *Cluster) diagnose() {
	c.Problems = []Problem{}
	c.check()
	ranks := []string{down, degraded, busy, healthy}
	slices.SortStableFunc(c.Problems, func(x, y Problem) int {
		return cmp.Compare(slices.Index(ranks, x.State), slices.Index(ranks, y.State))
	})
	c.State, c.Health = healthy, c.healthySummary()
	if len(c.Problems) == 0 {
		return
	}

	worst := c.Problems[0]
	c.State, c.Health = worst.State, worst.What+": "+worst.Do
	if worst.State == busy || worst.State == healthy {
		c.Health = healthy + "; " + c.Health
	}
	if n := len(c.Problems) - 1; n > 0 {
		c.Health += fmt.Sprintf(" (and %d more)", n)
	}
}

func (c *Cluster) check() {
	if c.removed != nil { // its view of the others is obsolete
		c.Problems = append(c.Problems, *c.removed)
		return
	}

	c.checkLost()
	for i := range c.Members {
		c.checkNode(&c.Members[i])
	}

	c.checkVoters()
	c.checkZoneNames()
	c.checkZones()
	c.checkReplicas()
	c.checkMirror()
	c.checkBackground()
	c.checkSettings()
	c.checkWaiting()
	c.checkSchedules()
	c.checkVersions()
}

func (c *Cluster) add(state, node, do, what string, args ...any) {
	c.Problems = append(c.Problems, Problem{State: state, Node: node, What: fmt.Sprintf(what, args...), Do: do})
}

func (c *Cluster) healthySummary() string {
	if len(c.Members) == 1 {
		return "healthy: one node, ready"
	}
	text := fmt.Sprintf("healthy: %d nodes, led by %s, with %s of every segment",
		len(c.Members), c.Leader, plural.Count(min(c.Replicas, c.countStorageNodes()), "copy"))
	if c.ColdBytes > 0 {
		text += " that is not cold"
	}
	return text
}

func (c *Cluster) countStorageNodes() (n int) {
	for _, m := range c.Members {
		if m.storesSegments() {
			n++
		}
	}
	return n
}

func (n *Node) storesSegments() bool {
	return n.Role != catalog.RoleQuery && n.State != stateDraining && n.State != stateDrained
}

func (c *Cluster) checkVoters() {
	voters, unreachable := 0, []string(nil)
	for _, n := range c.Members {
		if !n.Voter {
			continue
		}
		if voters++; n.Report == nil {
			unreachable = append(unreachable, n.ID)
		}
	}

	switch need := voters/2 + 1; {
	case voters-len(unreachable) < need:
		meanwhile := "queries go on, but nothing can be loaded or changed"
		if c.hasUsers {
			meanwhile = "nothing can be loaded, changed or read: users' queries need a quorum for the audit log"
		}
		c.add(down, "", "start "+strings.Join(unreachable, " or ")+"; until then "+meanwhile+
			". If they are lost for good: assay raft recover",
			"only %d of %d voting nodes answer and %d are needed", voters-len(unreachable), voters, need)
	case c.Leader == "":
		c.add(down, "", "wait a few seconds; if it persists, check the nodes' logs", "the catalog has no leader")
	case len(unreachable) > 0 && voters-len(unreachable) == need:
		c.add(degraded, "", "start "+strings.Join(unreachable, " and ")+" soon",
			"if one more voting node fails, %s", c.withoutQuorum())
	case len(c.Members) < c.expected:
		c.add(busy, "", "nothing to do", "the cluster has %d of %d expected nodes so far", len(c.Members), c.expected)
	case !c.standalone && voters < 3 && c.countStorageNodes() > 2:
		c.add(busy, "", "nothing to do: more nodes become voters within seconds",
			"only %d of the nodes can vote so far",
			voters)
	case voters == 1 && len(c.Members) > 1:
		c.add(healthy, "", "run three storage nodes to tolerate the loss of any one",
			"only node %s has a vote, and %s while it is down", c.Leader, c.withoutQuorum())
	}

	if len(c.Diverged) > 0 {
		c.add(down, "", "stop that node at once, move its data directory aside and restart it to resynchronize",
			"the catalog of %s differs from the others'", strings.Join(c.Diverged, " and "))
	}
}

func (c *Cluster) withoutQuorum() string {
	if c.hasUsers {
		return "nothing can be loaded and no user can query"
	}
	return "nothing can be loaded"
}

// OneCopy is the problem of a cluster that has grown from one node. It may be meant, so the cluster stays healthy.
const OneCopy = "there is only 1 copy of every segment, although several nodes can store them"

func (c *Cluster) checkReplicas() {
	if n := c.countStorageNodes(); !c.standalone && n < c.Replicas && len(c.Members) >= c.expected {
		c.add(degraded,
			"", fmt.Sprintf("start another node, or lower the replica count: assay cluster set replicas=%d", max(n, 1)),
			"every segment should have %s, but only %d of the nodes can store segments",
			plural.Count(c.Replicas, "copy"), n)
	}
	if c.Replicas == 1 && c.countStorageNodes() > 1 {
		c.add(healthy, "", "assay cluster set replicas=2", OneCopy)
	}
	if c.Missing.Files > 0 {
		c.add(busy, "", "nothing to do", "%s (%s) in transit",
			plural.Count(c.Missing.Files, "copy"), bytesize.Format(c.Missing.Bytes))
	}
}

func (c *Cluster) checkLost() {
	if lost := loss.Filter(c.Lost, loss.Unreadable); len(lost) > 0 {
		c.add(degraded, "", "run assay repair; then send the listed files again, or rejoin a node that has them",
			"the rows of %s are lost, and queries that need them fail (%s)",
			plural.Count(len(lost), "delivery"), loss.NameSlots(lost))
	}
}

func (c *Cluster) checkMirror() {
	m := c.Mirror
	switch {
	case m == nil:
	case len(m.Damaged) > 0:
		c.add(degraded, "", "assay repair looks for intact copies; anything it cannot recover must be loaded again",
			"%s %s damaged and missing from the mirror",
			plural.Count(len(m.Damaged), "segment"), plural.Pick(len(m.Damaged), "is", "are"))
	case m.Error != "":
		c.add(degraded, "", cmp.Or(m.Advice, "check the object store and the node's credentials"),
			"the mirror cannot be written (%s)", strings.ReplaceAll(m.Error, " ("+m.Advice+")", ""))
	case m.Age() > maxMirrorAge:
		c.add(degraded, "", "check the object store and the network to it, unless a large upload is under way",
			"the oldest change that the mirror lacks is %s old", m.Age())
	case m.Age() > lateMirrorAge:
		c.add(busy, "", "nothing to do unless it grows", "the oldest change that the mirror lacks is %s old", m.Age())
	case m.Unreached:
		c.add(busy, "", "nothing to do", "the leader has not reached the mirror since its election")
	case m.ListedAt.IsZero() && m.Index == 0:
		c.add(busy, "", "nothing to do", "the mirror has not been compared with the catalog yet")
	case m.IcebergError != "":
		c.add(busy, "", "it retries by itself; run assay repair if this persists",
			"the Iceberg view is behind (%s)", m.IcebergError)
	}
}

func (c *Cluster) checkNode(n *Node) {
	switch n.State {
	case stateUnreachable:
		state := degraded
		if n.Role == catalog.RoleQuery { // it has no vote and no replica
			state = healthy
		}
		c.add(state, n.ID, "start it again, or if it is gone for good: assay node remove "+n.ID,
			"node %s does not answer (%s)", n.ID, n.Problem)
	case stateNotReady:
		isOfDisk := func(f loop.Failure) bool { return f.Work == loop.Disk }
		if n.Report != nil && n.Lagging {
			c.add(degraded, n.ID, "wait if it is catching up; otherwise read its log and restart it",
				"node %s cannot serve (%s)", n.ID, n.Problem)
		} else if n.Report == nil || !slices.ContainsFunc(n.Failures, isOfDisk) { // checkBackground names the disk
			c.add(degraded, n.ID, "check its log", "node %s cannot serve (%s)", n.ID, n.Problem)
		}
	case stateDraining:
		c.add(busy, n.ID, "follow it with assay job list, or cancel it with assay node drain --undo "+n.ID,
			"node %s is draining", n.ID)
	case stateDrained:
		c.add(healthy, n.ID, "take it out with assay node remove "+n.ID+
			", or return it to service with assay node drain --undo "+n.ID, "node %s is drained", n.ID)
	}

	if n.Report == nil {
		return
	}
	if n.Mirror != nil && n.Mirror.Differs {
		c.add(degraded, n.ID, "start all nodes with the same --mirror, and keep both until assay verify succeeds",
			"node %s uses a different mirror (%s) than the leader (%s)", n.ID, n.Mirror.Location, c.Mirror.Location)
	}
	if n.Behind > maxApplyLag && !n.Lagging {
		c.add(busy, n.ID, "nothing to do unless it grows: then look at the node's disk and network",
			"node %s has %d catalog changes still to apply", n.ID, n.Behind)
	}

	if d := n.Disk; d != nil && d.Full {
		c.add(degraded, n.ID, "free some space, add a node or let old periods go cold",
			"the disk of node %s has only %s left, so it takes no loads", n.ID, bytesize.Format(d.Free))
	} else if d != nil && d.Low() {
		c.add(degraded, n.ID, "free some space or add a node",
			"the disk of node %s has only %s left", n.ID, bytesize.Format(d.Free))
	}
	if n.Files.Error != "" {
		c.add(degraded, n.ID, "fix the cause; copying is retried automatically",
			"node %s cannot fetch its replicas (%s)", n.ID, n.Files.Error)
	}

	if skew := time.Duration(n.Skew * float64(time.Second)); skew.Abs() > maxClockSkew {
		c.add(degraded, n.ID, "synchronize its clock with NTP (chrony, systemd-timesyncd)",
			"the clock of node %s is wrong by %s", n.ID, skew.Abs().Round(time.Second/10))
	}
	if days := int(n.Leap / (24 * 60 * 60)); days > 0 { // the node may have been switched off for that long
		c.add(healthy, n.ID, "correct it if it is wrong; otherwise history expires again after retain-history",
			"the clock of node %s has leapt %d days ahead, which purges nothing yet", n.ID, days)
	}
	if u := n.Certificate; u != nil && u.Sub(n.Clock) < minCertValidity {
		c.add(degraded, n.ID, "renew it with assay cert renew and copy it there; the node loads it without "+
			"a restart", "the certificate of node %s expires on %s", n.ID, u.Format(time.DateOnly))
	}
}

// checkSchedules leaves the cluster healthy. Otherwise any analyst's mistake could stop a rolling restart.
func (c *Cluster) checkSchedules() {
	for _, f := range c.Failing {
		do := "its owner or an administrator sees why with assay schedule runs " + f.Name
		if f.Kind == schedule.FailingSummary {
			do = "its owner or an administrator sees why with REFRESH MATERIALIZED VIEW " + f.Name
		}
		c.add(healthy, "", do, "%s %s is failing (%s)", f.Kind, f.Name, f.Code)
	}
}

// versions returns the releases that the reachable nodes run.
func (c *Cluster) versions() (all []string) {
	for _, n := range c.Members {
		if n.Report != nil && !slices.Contains(all, n.Version) {
			all = append(all, n.Version)
		}
	}
	return all
}

func (c *Cluster) checkVersions() {
	if all := c.versions(); len(all) > 1 {
		slices.Sort(all)
		c.add(healthy, "", "upgrade the older nodes when convenient", "the nodes run versions %s",
			strings.Join(all, " and "))
	}
}

// checkWaiting reminds the operator of a decision. The cluster is healthy, or no script could wait for a restore's end.
func (c *Cluster) checkWaiting() {
	for _, closed := range c.closedTables {
		c.add(healthy, "", closed.Remedy(), "the upgrade has closed table %s to %s", closed.Table.Name, closed.Losers())
	}
	if len(c.waitingInboxes) > 0 {
		c.add(healthy, "", "see their files with assay inbox waiting NAME; a steward then runs assay inbox resume NAME",
			"these inboxes load nothing since the restore of a backup: %s", strings.Join(c.waitingInboxes, ", "))
	}
	if len(c.waitingRetention) > 0 {
		c.add(healthy, "", "assay table lifecycle NAME shows what would go, and how to confirm it",
			"these tables retire nothing since the restore of a backup: %s", strings.Join(c.waitingRetention, ", "))
	}
}
