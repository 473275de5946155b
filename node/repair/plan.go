package repair

import (
	"cmp"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Plan is what the removal of a member would mean. Nothing is done.
type Plan struct {
	Node     string   `json:"node"`
	Copies   Amount   `json:"copies"`   // to be made on other nodes
	Targets  []Target `json:"targets"`  // by id
	Fits     bool     `json:"fits"`     // every target that told its free space has room
	Replicas int      `json:"replicas"` // copies that the remaining members can hold
	Wanted   int      `json:"wanted"`   // and how many the catalog wants
	Alone    Amount   `json:"alone"`    // files that no other living node has: the node has to hand them over before it goes
	Lost     Amount   `json:"lost"`     // of those, what the object store lacks too: gone if the node goes now
	Examples []string `json:"examples,omitempty"`
}

// Target is a member that would get copies.
type Target struct {
	Node string `json:"node"`
	Amount
	Free int64 `json:"bytes_free"` // -1: not known
}

// planExamples is how many lost files are named.
const planExamples = 10

// planPatience is how long Plan waits for the other living members to tell about the newest deliveries.
const planPatience = 3 * time.Second

// Plan tells what would have to move if a member left. It walks over the whole catalog. What a member has not told about yet it does not have, since an
// operator may remove the node next.
func (r *Repair) Plan(node string) *Plan {
	view := r.cfg.Catalog.Snapshot()
	r.awaitReports(view.Index(), planPatience)
	p := &planning{Repair: r, view: view, rules: r.rules.Load(), mirrored: r.cfg.Mirrored(), moves: map[string]*amount{}}
	members := slices.DeleteFunc(view.Members(), func(m catalog.Member) bool { return m.ID == node })
	p.after = placement.New(members, view.Replicas())
	p.Plan = Plan{Node: node, Fits: true, Replicas: p.after.Replicas(), Wanted: p.after.Wanted()}
	for d := range view.AllDeliveries() {
		if d.Purged {
			continue
		}
		for seg := range view.SegmentsOf(d.ID) {
			if seg.Location == "" {
				p.file(storage.SegmentReplica(seg), d.Added)
			}
		}
		for _, f := range d.Files {
			p.file(storage.FileReplica(d.Table, d.ID, storage.FileRef(f)), d.Added)
		}
	}
	p.targets()
	return &p.Plan
}

type planning struct {
	*Repair
	Plan
	view     *catalog.Snapshot
	rules    *rules
	after    *placement.Rule
	mirrored uint64
	moves    map[string]*amount
	holders  []string // reused
}

// file counts what one file means.
func (p *planning) file(c storage.Replica, added uint64) {
	key, place := c.Key(), c.PlacementKey()
	p.holders = p.after.Holders(place, p.holders[:0])
	for _, node := range p.holders {
		if p.atHand(node, key, place) {
			continue
		}
		if p.moves[node] == nil {
			p.moves[node] = &amount{}
		}
		p.moves[node].add(c.Bytes, 1)
		p.Copies.Files++
		p.Copies.Bytes += c.Bytes
	}
	if p.elsewhere(key, place, added) {
		return
	}
	p.Alone.Files++
	p.Alone.Bytes += c.Bytes
	if added > p.mirrored {
		p.Lost.Files++
		p.Lost.Bytes += c.Bytes
		if len(p.Examples) < planExamples {
			p.Examples = append(p.Examples, c.String())
		}
	}
}

// elsewhere reports whether another living node has a file, and has said so. Those that should have it are looked at first: with all members
// looked at in any order the plan grew with the square of their number.
func (p *planning) elsewhere(key, place schema.ID, added uint64) bool {
	has := func(node string) bool {
		return node != p.Node && p.alive(node) && p.atHand(node, key, place) && p.toldOf(node, added)
	}
	p.holders = p.rules.now().Holders(place, p.holders[:0])
	return slices.ContainsFunc(p.holders, has) || slices.ContainsFunc(p.rules.members, func(m catalog.Member) bool { return has(m.ID) })
}

func (p *planning) atHand(node string, key, place schema.ID) bool {
	if node == p.cfg.Node {
		return p.book.inventory.Has(key)
	}
	return p.others.has(p.rules, node, key, place)
}

// toldOf reports whether a node has compared a catalog index with what it has, and said so.
func (p *planning) toldOf(node string, index uint64) bool {
	return node == p.cfg.Node || p.others.index(node) >= index
}

// awaitReports waits until every living member has told of an index, but not for ever.
func (r *Repair) awaitReports(index uint64, most time.Duration) {
	late := time.NewTimer(most)
	defer late.Stop()
	for {
		news := r.others.news()
		if !slices.ContainsFunc(r.livingOthers(), func(id string) bool { return r.others.index(id) < index }) {
			return
		}
		select {
		case <-news:
		case <-late.C:
			return
		}
	}
}

func (p *planning) targets() {
	free := map[string]int64{}
	for _, m := range p.Members() {
		free[m.Node] = m.Free
	}
	for node, a := range p.moves {
		p.Targets = append(p.Targets, Target{node, a.public(), free[node]})
		p.Fits = p.Fits && (free[node] < 0 || a.bytes <= free[node])
	}
	slices.SortFunc(p.Targets, func(a, b Target) int { return cmp.Compare(a.Node, b.Node) })
}
