package repair

import (
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// View locates segments among the nodes of one query. It ignores later membership changes, but follows the replicas
// as they move. It is safe for concurrent use.
type View struct {
	repair      *Repair
	cold        *catalog.Snapshot // nil if no segment is cold
	self        int               // this node's index in nodes, or -1
	groups      []group
	peers       []*peerState // by node index; nil for this node and peers without a report
	withSurplus []int        // indexes of nodes with surplus replicas
}

// group is the nodes that last reported under one rule. There are several only briefly after a rule change.
type group struct {
	rule
	nodes []int // maps rule ordinals to node indexes, or -1
}

// View returns a View for a query that may run on the given nodes.
func (r *Repair) View(nodes []string) *View {
	rules := r.rules.Load()
	v := &View{repair: r, self: slices.Index(nodes, r.cfg.Node), peers: make([]*peerState, len(nodes))}
	if snap := r.cfg.Catalog.Snapshot(); snap.HasCold() {
		v.cold = snap
	}
	r.peers.mu.RLock()
	defer r.peers.mu.RUnlock()

	for i, node := range nodes {
		if i == v.self {
			continue
		}

		by := rules.current()
		if v.peers[i] = r.peers.byNode[node]; v.peers[i] != nil {
			if older, ok := rules.byFingerprint(v.peers[i].fingerprint); ok {
				by = older
			}
			if v.peers[i].surplus.files > 0 {
				v.withSurplus = append(v.withSurplus, i)
			}
		}
		v.addToGroup(by, node, i)
	}
	return v
}

func (v *View) addToGroup(by rule, node string, place int) {
	at, holds := slices.BinarySearch(by.IDs(), node)
	if !holds {
		return
	}
	i := slices.IndexFunc(v.groups, func(g group) bool { return g.fingerprint == by.fingerprint })
	if i < 0 {
		i = len(v.groups)
		v.groups = append(v.groups, group{by, slices.Repeat([]int{-1}, len(by.IDs()))})
	}
	v.groups[i].nodes[at] = place
}

// Holders appends the indexes of the nodes that have a segment: this node, the assigned holders (best first), then
// nodes with a surplus replica. Finding none is not an error, since any node can fetch it.
func (v *View) Holders(seg *schema.Segment, to []int) []int {
	if seg.IsIndex && v.self >= 0 {
		return append(to, v.self)
	}
	key, placed := seg.ID, seg.ID
	if seg.IsRollup {
		c := storage.SegmentReplica(seg)
		key, placed = c.Key(), c.PlacementKey()
	} else if v.cold != nil && v.cold.IsCold(seg.Delivery, seg.ID) {
		return to
	}

	begin := len(to)
	if v.self >= 0 && v.repair.replicas.inventory.Has(key) {
		to = append(to, v.self)
	}

	v.repair.peers.mu.RLock()
	defer v.repair.peers.mu.RUnlock()
	var buf [16]int
	for i := range v.groups {
		g := &v.groups[i]
		for _, at := range g.Ordinals(placed, buf[:0]) {
			if n := g.nodes[at]; n >= 0 && !v.reported(n, key, missing) {
				to = append(to, n)
			}
		}
	}

	for _, n := range v.withSurplus {
		if v.reported(n, key, surplus) && !slices.Contains(to[begin:], n) {
			to = append(to, n)
		}
	}
	return to
}

// reported returns whether node n reported the segment in state s.
func (v *View) reported(n int, segment schema.ID, s state) bool {
	o := v.peers[n]
	return o != nil && len(o.states) > 0 && o.states[segment] == s
}
