package scatter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxSkew is how many times its fair share of the rows a node may get. A shuffle spreads them evenly, at about
	// twice the CPU time.
	maxSkew = 1.7
	// maxHomeSkew is the same for keeping a source on the node that has it cached.
	maxHomeSkew = 1.1
	// bundleRows is the size up to which a task takes further sources.
	bundleRows = 1 << 19
	// With little memory, a bundle gets one row for so many bytes of it. Several run at once, and none should spill.
	memoryPerBundleRow = 1 << 10
	// A stage by source lists all its segments before it starts, and a source's must fit in one fragment. A larger
	// query is shuffled instead. Of 7 million segments, one of 2,000 sources has 3,500 on average, and one month of ten
	// years has 58,000.
	maxListedSegments = 1 << 18
	maxSourceSegments = 1 << 15
)

// sourceSet is a source, with all others that share a segment with it.
type sourceSet struct {
	sources  []string
	segments int
	rows     int64
	hotRows  int64   // in the segments that some node stores; any node can read the others
	stored   []int64 // those of hotRows that each node stores
	hasIndex bool    // a file of the coordinator's covering index is among its segments
	bundle   int
}

// sourceMap divides the sources of some scans into bundles, each of which is one task of every stage by source.
type sourceMap struct {
	view     View
	sets     map[string]*sourceSet // by each of its sources
	holders  []int                 // scratch
	fullRows int64                 // at which a bundle takes no further source
	nodes    []int                 // by bundle
}

func newSourceMap(v View) *sourceMap {
	return &sourceMap{view: v, sets: map[string]*sourceSet{}, fullRows: bundleRows}
}

// ReadsWholeSources reports whether each source of some scans has a node that needs no other to read all of it, and
// whether that spreads the work well enough.
func (s *Scatter) ReadsWholeSources(scans []*fragment.Scan) bool {
	m := newSourceMap(s.cluster.View())
	nodes, segments := m.view.Nodes(), int64(0)
	for _, scan := range scans {
		if segments += int64(len(scan.Segments)); scan.Source != nil {
			segments += scan.Source.Count()
		}
		if segments > maxListedSegments {
			return false
		}
		for seg := range scanSegments(scan) {
			if set := m.add(seg, len(nodes)); slices.Max(set.stored) < set.hotRows || set.segments > maxSourceSegments {
				return false
			}
		}
	}
	if len(nodes) == 1 {
		return m.hasSeveralSets() // one alone would need all the memory anyway
	}
	return m.assign(nodes) <= maxSkew
}

func (m *sourceMap) hasSeveralSets() bool {
	for _, set := range m.sets {
		if len(set.sources) < len(m.sets) {
			return true
		}
	}
	return false
}

// mapSources divides the sources anew when a plan starts, since nodes may have come or gone.
func (q *queryRun) mapSources() *sourceMap {
	m := newSourceMap(q.view)
	if limit := q.plan.Stages[0].MemoryLimit; limit >= memoryPerBundleRow {
		m.fullRows = min(bundleRows, limit/memoryPerBundleRow)
	}
	for k, f := range q.plan.Stages {
		if !f.BySource || q.plan.Origin(k) != k {
			continue
		}
		for _, scan := range fragment.Find[*fragment.Scan](f.Root) {
			for seg := range scanSegments(scan) {
				m.add(seg, len(q.nodes))
			}
		}
	}
	m.assign(q.nodes)
	return m
}

// sourceOf ignores the blanks around a source, as the key of a person does.
func sourceOf(p *schema.Part) string { return strings.TrimSpace(p.Source) }

func firstSource(seg *schema.Segment) string {
	for i := range seg.Parts {
		if seg.Parts[i].Live {
			return sourceOf(&seg.Parts[i])
		}
	}
	return ""
}

// add counts a segment, and returns the set that now has all its sources.
func (m *sourceMap) add(seg *schema.Segment, nodes int) *sourceSet {
	setOf := func(source string) *sourceSet {
		if m.sets[source] == nil {
			m.sets[source] = &sourceSet{sources: []string{source}, stored: make([]int64, nodes)}
		}
		return m.sets[source]
	}
	set := setOf(firstSource(seg))
	for i := 1; i < len(seg.Parts); i++ {
		if seg.Parts[i].Live {
			set = m.unite(set, setOf(sourceOf(&seg.Parts[i])))
		}
	}

	set.segments++
	set.rows += seg.Rows
	set.hasIndex = set.hasIndex || seg.IsIndex
	if m.holders = m.view.Holders(seg, m.holders[:0]); len(m.holders) > 0 {
		set.hotRows += seg.Rows
	}
	slices.Sort(m.holders)
	for _, n := range slices.Compact(m.holders) {
		set.stored[n] += seg.Rows
	}
	return set
}

func (m *sourceMap) unite(a, b *sourceSet) *sourceSet {
	if a == b {
		return a
	}
	if len(a.sources) < len(b.sources) {
		a, b = b, a
	}

	for _, source := range b.sources {
		m.sets[source] = a
	}
	a.sources = append(a.sources, b.sources...)
	a.segments += b.segments
	a.rows += b.rows
	a.hotRows += b.hotRows
	a.hasIndex = a.hasIndex || b.hasIndex
	for n := range a.stored {
		a.stored[n] += b.stored[n]
	}
	return a
}

// assign gives each set a node and a bundle. It returns the largest load of a node, over the mean.
func (m *sourceMap) assign(nodes []Transport) (skew float64) {
	var sets []*sourceSet
	var fair float64
	for source, set := range m.sets {
		if source == set.sources[0] {
			sets = append(sets, set)
			fair += float64(set.rows) / float64(len(nodes))
		}
	}
	slices.SortFunc(sets, func(a, b *sourceSet) int { // the small ones even out what the large ones leave
		return cmp.Or(cmp.Compare(b.rows, a.rows), cmp.Compare(a.sources[0], b.sources[0]))
	})

	load, queues := make([]int64, len(nodes)), make([][]*sourceSet, len(nodes))
	for _, set := range sets {
		n := set.chooseNode(nodes, load, int64(maxHomeSkew*fair))
		load[n] += set.rows
		queues[n] = append(queues[n], set)
	}
	m.bundle(queues)
	return float64(slices.Max(load)) / max(fair, 1)
}

// chooseNode picks among the nodes that store most of the set. It ranks those with room by rendezvous hashing, so that
// the next query finds the set cached, whichever node coordinates it.
func (s *sourceSet) chooseNode(nodes []Transport, load []int64, room int64) int {
	if s.hasIndex { // no other node can read it
		return 0
	}
	most, seed := slices.Max(s.stored), xxh3.HashString(s.sources[0])
	excess := func(n int) int64 { return max(load[n]+s.rows-room, 0) }
	rank := func(n int) uint64 { return xxh3.HashStringSeed(nodes[n].Node(), seed) }

	best := slices.Index(s.stored, most)
	for n, stored := range s.stored {
		if stored == most && cmp.Or(cmp.Compare(excess(n), excess(best)), cmp.Compare(rank(n), rank(best))) < 0 {
			best = n
		}
	}
	return best
}

// bundle numbers the tasks in the order in which their nodes will get to them, so that none waits behind another's.
func (m *sourceMap) bundle(queues [][]*sourceSet) {
	done := make([]int64, len(queues))
	for {
		next := -1
		for n, queue := range queues {
			if len(queue) > 0 && (next < 0 || done[n] < done[next]) {
				next = n
			}
		}
		if next < 0 {
			return
		}

		rows, segments := int64(0), 0
		for len(queues[next]) > 0 && rows < m.fullRows && segments < maxTaskSegments {
			set := queues[next][0]
			queues[next] = queues[next][1:]
			set.bundle = len(m.nodes)
			rows, segments = rows+set.rows, segments+set.segments
		}
		done[next] += rows
		m.nodes = append(m.nodes, next)
	}
}
