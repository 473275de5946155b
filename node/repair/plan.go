package repair

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// Plan is a dry run of removing a member.
type Plan struct {
	Node       string   `json:"node"`
	Copies     Amount   `json:"copies"`   // to be made on other nodes
	Targets    []Target `json:"targets"`  // by id
	Fits       bool     `json:"fits"`     // every target with known free space has enough
	Replicas   int      `json:"replicas"` // copies that the remaining members can hold
	Wanted     int      `json:"wanted"`   // configured replica count
	SoleCopies Amount   `json:"alone"`    // files on no other live node
	Lost       Amount   `json:"lost"`     // the part of SoleCopies that is not mirrored either
	Examples   []string `json:"examples,omitempty"`
}

// Target is a member that would get copies.
type Target struct {
	Node string `json:"node"`
	Amount
	Free int64 `json:"bytes_free"` // -1 if unknown
}

// planExamples is how many lost files are named.
const planExamples = 10

// planTimeout is how long Plan waits for live peers to report on the newest deliveries. It asks all at once.
const planTimeout = 3 * time.Second

// Plan scans the whole catalog for the files that would move if a member left. Unreported replicas count as absent,
// because an operator may remove the node based on the result.
func (r *Repair) Plan(node string) *Plan {
	view := r.cfg.Catalog.Snapshot()
	r.awaitReports(view.Index(), planTimeout)
	p := &planBuilder{
		repair:   r,
		view:     view,
		rules:    r.rules.Load(),
		mirrored: r.cfg.Mirrored(),
		moves:    map[string]*amount{},
	}
	members := slices.DeleteFunc(view.Members(), func(m catalog.Member) bool { return m.ID == node })
	p.after = placement.New(members, view.Replicas())
	p.Plan = Plan{Node: node, Fits: true, Replicas: p.after.Replicas(), Wanted: p.after.Wanted()}
	for d := range view.AllDeliveries() {
		if !d.HasFiles() {
			continue
		}
		for seg := range view.SegmentsOf(d.ID) {
			if seg.Location == "" && !view.IsCold(d.ID, seg.ID) {
				p.addFile(storage.SegmentReplica(seg), d.Added)
			}
		}
		for _, f := range d.Files {
			p.addFile(storage.FileReplica(d.Table, d.ID, storage.FileRef(f)), d.Added)
		}
	}
	p.targets()
	return &p.Plan
}

type planBuilder struct {
	Plan
	repair   *Repair
	view     *catalog.Snapshot
	rules    *ruleHistory
	after    *placement.Rule
	mirrored uint64
	moves    map[string]*amount
	holders  []string // reused
}

func (p *planBuilder) addFile(c storage.Replica, added uint64) {
	key, place := c.Key(), c.PlacementKey()
	placed := slices.ContainsFunc(p.rules.current().Holders(place, p.holders[:0]), func(node string) bool {
		return p.hasReplica(node, key, place)
	})
	if !placed && p.hasReported(p.Node, added) && !p.hasReplica(p.Node, key, place) {
		return // already lost, or in transit from a node that stays
	}

	p.holders = p.after.Holders(place, p.holders[:0])
	for _, node := range p.holders {
		if p.hasReplica(node, key, place) {
			continue
		}
		if p.moves[node] == nil {
			p.moves[node] = &amount{}
		}
		p.moves[node].add(c.Bytes, 1)
		p.Copies.Files++
		p.Copies.Bytes += c.Bytes
	}

	if p.reportedElsewhere(key, place, added) {
		return
	}

	p.SoleCopies.Files++
	p.SoleCopies.Bytes += c.Bytes
	if added > p.mirrored {
		p.Lost.Files++
		p.Lost.Bytes += c.Bytes
		if len(p.Examples) < planExamples {
			p.Examples = append(p.Examples, c.String())
		}
	}
}

// reportedElsewhere reports whether another live node has reported a file. Checking the assigned holders first keeps
// the plan from being quadratic in the number of members.
func (p *planBuilder) reportedElsewhere(key, place schema.ID, added uint64) bool {
	has := func(node string) bool {
		return node != p.Node && p.repair.alive(node) && p.hasReplica(node, key, place) && p.hasReported(node, added)
	}
	p.holders = p.rules.current().Holders(place, p.holders[:0])
	return slices.ContainsFunc(p.holders, has) ||
		slices.ContainsFunc(p.rules.members, func(m catalog.Member) bool { return has(m.ID) })
}

func (p *planBuilder) hasReplica(node string, key, place schema.ID) bool {
	if node == p.repair.cfg.Node {
		return p.repair.replicas.inventory.Has(key)
	}
	return p.repair.peers.has(p.rules, node, key, place)
}

// hasReported reports whether a node's reports cover a catalog index.
func (p *planBuilder) hasReported(node string, index uint64) bool {
	return node == p.repair.cfg.Node || p.repair.peers.index(node) >= index
}

// awaitReports asks every live peer until it has reported on index, or until the timeout.
func (r *Repair) awaitReports(index uint64, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var polls sync.WaitGroup
	for _, node := range r.livePeers() {
		polls.Go(func() {
			for r.peers.index(node) < index && ctx.Err() == nil {
				if r.poll(ctx, node, true) != nil {
					loop.Sleep(ctx, debounceDelay)
				}
			}
		})
	}
	polls.Wait()
}

func (p *planBuilder) targets() {
	free := map[string]int64{}
	for _, m := range p.repair.Members() {
		free[m.Node] = m.Free
	}
	for node, a := range p.moves {
		p.Targets = append(p.Targets, Target{node, a.public(), free[node]})
		p.Fits = p.Fits && (free[node] < 0 || a.bytes <= free[node])
	}
	slices.SortFunc(p.Targets, func(a, b Target) int { return cmp.Compare(a.Node, b.Node) })
}
