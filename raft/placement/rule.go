package placement

import (
	"cmp"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// Rule places segments on a fixed set of members in proportion to their weights. When a member joins or leaves, only
// its own segments move.
//
// Each (segment, member) pair hashes to a u in (0, 1), and the members with the smallest distance -ln(u)/weight win,
// one per zone. With two replicas:
//
//	member  zone  weight  u    distance
//	a       east  1       0.9  0.11      first replica
//	b       east  2       0.7  0.18      skipped: same zone as a
//	c       west  1       0.5  0.69      second replica
type Rule struct {
	replicas     int
	zones        int
	equalWeights bool     // all weights are equal
	ids          []string // eligible members, sorted
	nodes        []node   // parallel to ids
}

// node has a member's hashing parameters.
type node struct {
	seed  xxh3.Uint128 // hash of its ID
	scale float64      // 1/weight
	zone  int          // equal for members of the same zone
}

// New returns the rule for the given members and replication factor. Query-only, draining and drained members are
// assigned nothing. A member without a zone forms its own.
func New(members []catalog.Member, replicas int) *Rule {
	r := &Rule{replicas: max(replicas, 1)}
	members = slices.Clone(members)
	slices.SortFunc(members, func(a, b catalog.Member) int { return cmp.Compare(a.ID, b.ID) })
	zones := map[string]int{}
	for i := range members {
		m := &members[i]
		if !Eligible(m) {
			continue
		}

		zone, ok := zones[m.Zone]
		if !ok || m.Zone == "" {
			zone = len(r.ids)
			zones[m.Zone] = zone
		}

		r.ids = append(r.ids, m.ID)
		r.nodes = append(r.nodes, node{
			seed:  xxh3.HashString128(m.ID),
			scale: 1 / float64(max(m.Weight, 1)),
			zone:  zone,
		})
	}

	r.countZones()
	r.equalWeights = !slices.ContainsFunc(r.nodes, func(n node) bool { return n.scale != r.nodes[0].scale })
	return r
}

// countZones sets r.zones. If there is only one, it gives each member its own, which yields the same placement faster.
func (r *Rule) countZones() {
	seen := map[int]bool{}
	for i := range r.nodes {
		seen[r.nodes[i].zone] = true
	}
	if r.zones = len(seen); r.zones > 1 {
		return
	}
	r.zones = len(r.nodes)
	for i := range r.nodes {
		r.nodes[i].zone = i
	}
}

// Eligible reports whether segments may be placed on m.
func Eligible(m *catalog.Member) bool { return m.Role != "query" && m.State == "" }

// Replicas returns the effective replication factor, which the number of eligible members caps.
func (r *Rule) Replicas() int { return min(r.replicas, len(r.ids)) }

// Wanted returns the configured replication factor.
func (r *Rule) Wanted() int { return r.replicas }

// IDs returns the eligible members, sorted. The caller must not modify the slice.
func (r *Rule) IDs() []string { return r.ids }

// Holders appends the members that should store a segment to dst, best first, in distinct zones as far as possible.
// Side files are placed by their delivery's ID.
func (r *Rule) Holders(segment schema.ID, dst []string) []string {
	var buf [maxOnStack]int
	for _, n := range r.Ordinals(segment, buf[:0]) {
		dst = append(dst, r.ids[n])
	}
	return dst
}

// Holds reports whether a member should store a segment.
func (r *Rule) Holds(member string, segment schema.ID) bool {
	n, ok := slices.BinarySearch(r.ids, member)
	if !ok {
		return false
	}
	var buf [maxOnStack]int
	return slices.Contains(r.Ordinals(segment, buf[:0]), n)
}

// maxOnStack equals catalog.MaxReplicas, so placement never allocates.
const maxOnStack = 16

// candidate is a member being ranked. Its distance is exponentially distributed with its weight as the rate, so the
// probability of being nearest is proportional to the weight.
type candidate struct {
	distance float64
	hash     uint64
	node     int
}

// Ordinals is like Holders but appends indexes into IDs.
func (r *Rule) Ordinals(segment schema.ID, dst []int) []int {
	var buf [maxOnStack]candidate
	begin, want := len(dst), r.Replicas()
	hash := xxh3.Hash128(segment[:])
	for len(dst)-begin < want { // repeats only if there are fewer zones than replicas
		for _, p := range r.nearest(hash, dst[begin:], min(want-(len(dst)-begin), r.zones), buf[:0]) {
			dst = append(dst, p.node)
		}
	}
	return dst
}

// nearest returns the n nearest members not in taken, each from a different zone.
func (r *Rule) nearest(hash xxh3.Uint128, taken []int, n int, best []candidate) []candidate {
	limit, floor := math.Inf(1), uint64(0) // cutoffs for the distance and the hash
	for i := range r.nodes {
		m := &r.nodes[i]
		number := mix(hash, m.seed)
		if number < floor {
			continue
		}

		// -ln(u) >= 1-u, which rules out most members without a logarithm. With equal weights both give the same order.
		u := (float64(number) + 0.5) * 0x1p-52
		distance := (1 - u) * m.scale
		if distance >= limit || len(taken) > 0 && slices.Contains(taken, i) {
			continue
		}
		if !r.equalWeights {
			distance = minusLog(u) * m.scale
		}
		if best = r.insert(best, n, candidate{distance, number, i}); len(best) == n {
			limit = best[n-1].distance
			if r.equalWeights {
				floor = best[n-1].hash
			}
		}
	}
	return best
}

// insert adds p to best, which stays sorted with at most n members and one per zone.
func (r *Rule) insert(best []candidate, n int, p candidate) []candidate {
	at, end, zone := 0, len(best), r.nodes[p.node].zone
	for ; at < end && best[at].distance <= p.distance; at++ {
		if r.nodes[best[at].node].zone == zone {
			return best
		}
	}

	for i := at; i < end; i++ {
		if r.nodes[best[i].node].zone == zone { // p displaces it
			copy(best[at+1:i+1], best[at:i])
			best[at] = p
			return best
		}
	}

	if end < n {
		best = append(best, candidate{})
	}
	if at < n {
		copy(best[at+1:], best[at:])
		best[at] = p
	}
	return best
}

// mix combines a segment's and a member's hashes into 52 bits.
func mix(segment, member xxh3.Uint128) uint64 {
	hi, lo := bits.Mul64(segment.Lo^member.Lo, segment.Hi^member.Hi)
	return (hi ^ lo) >> 12
}

// Fingerprint hashes the rule. Rules with equal fingerprints place all segments identically.
func (r *Rule) Fingerprint() uint64 {
	h := xxh3.New()
	var b [8]byte
	//nolint:errcheck // hash writes never fail
	word := func(v uint64) { binary.LittleEndian.PutUint64(b[:], v); h.Write(b[:]) }
	word(uint64(r.replicas))
	for i, n := range r.nodes {
		word(uint64(len(r.ids[i])))
		h.WriteString(r.ids[i]) //nolint:errcheck // hash writes never fail
		word(math.Float64bits(n.scale))
		word(uint64(n.zone))
	}
	return h.Sum64()
}
