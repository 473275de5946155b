package scatter

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"iter"
	"strconv"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// A segment of ownUnitRows is a unit by itself, unless patients are counted or the scan has more than maxOwnUnits
// segments. A table of 7 million segments thus has 2,000 units, and a delivery costs a 2,000th of a scan.
const (
	ownUnitRows = 1 << 19
	maxOwnUnits = 4096
)

// unit is the segments whose partial aggregates are kept together.
type unit struct {
	key      PartialKey // the hash of the computation, and then the XOR of the hashes of the segments
	segments int
}

// unitName has either a segment or a source.
type unitName struct {
	segment schema.ID
	source  string
}

// unitMap divides the scan of a reusable stage. It lists only the segments that must be read.
type unitMap struct {
	run     *stageRun
	scan    *fragment.Scan
	isHuge  bool
	anyCold bool // judged by the first segment of each unit
	all     []*unit
	byName  map[unitName]*unit
}

func (r *stageRun) divideIntoUnits(ctx context.Context) (*unitMap, error) {
	leaf := drivingLeaf(r.f.Root).(*fragment.Scan)
	m := &unitMap{run: r, scan: leaf, byName: map[unitName]*unit{}}
	m.isHuge = len(leaf.Segments) > maxOwnUnits || leaf.Source != nil && leaf.Source.Count() > maxOwnUnits
	computation, optOuts, err := hashComputation(r.f, leaf)
	if err != nil {
		return nil, err
	}

	var text []byte
	for seg := range scanSegments(leaf) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		name := m.nameOf(seg)
		u := m.byName[name]
		if u == nil {
			u = &unit{}
			m.anyCold = m.anyCold || r.q.isCold(seg)
			copy(u.key[:], computation[:])
			m.byName[name] = u
			m.all = append(m.all, u)
		}

		text = appendVisibleRows(text[:0], seg, optOuts)
		hash, sum := xxh3.Hash128(text).Bytes(), u.key[len(computation):]
		subtle.XORBytes(sum, sum, hash[:])
		u.segments++
	}
	return m, nil
}

func (m *unitMap) nameOf(seg *schema.Segment) unitName {
	switch {
	case m.run.f.BySource: // sources that share a segment stay together
		return unitName{source: m.run.q.sources().sets[firstSource(seg)].sources[0]}
	case seg.Rows >= ownUnitRows && !m.isHuge:
		return unitName{segment: seg.ID}
	}
	return unitName{source: firstSource(seg)}
}

// hashComputation hashes a stage without its segments. That covers its row filters, masks, cohorts and mappings, which
// are all constants in the plan. It leaves out the opt-outs and returns them, since each unit depends on only a few.
func hashComputation(
	f *fragment.Fragment, leaf *fragment.Scan,
) (_ [sha256.Size]byte, optOuts []*scan.OptOuts, _ error) {
	bare := new(task).bindScan(leaf)
	if bare.Filter != nil {
		bare.Filter = expr.Rewrite(bare.Filter, func(e expr.Expr) expr.Expr {
			found := scan.OptOutsIn(e, leaf.Columns)
			if found == nil {
				return e
			}
			optOuts = append(optOuts, found)
			call := *e.(*expr.Call)
			call.Operands = []expr.Expr{call.Operands[0], call.Operands[1], &expr.Literal{Value: schema.TextValue("")}}
			return &call
		})
	}
	encoded, err := fragment.Append(nil, &fragment.Fragment{
		Root: withLeaf(f.Root, bare), Zone: f.Zone, BySource: f.BySource,
	})
	return sha256.Sum256(encoded), optOuts, err
}

// appendVisibleRows appends all that decides which rows a scan finds in a segment, and their virtual columns.
func appendVisibleRows(text []byte, seg *schema.Segment, optOuts []*scan.OptOuts) []byte {
	text = append(text, seg.ID[:]...)
	for i := range seg.Parts {
		part := &seg.Parts[i]
		text = append(text, part.Delivery[:]...)
		text = strconv.AppendQuote(text, part.Source)
		text = strconv.AppendQuote(text, part.Period)
		text = strconv.AppendBool(text, part.Live)
	}
	for _, o := range optOuts {
		text = o.AppendState(text, seg)
	}
	return text
}

// tasksFor yields a task for each of some units. It walks the scan once for each maxListedSegments of their segments.
func (m *unitMap) tasksFor(units []*unit) iter.Seq[*task] {
	return func(yield func(*task) bool) {
		for len(units) > 0 {
			tasks := map[*unit]*task{}
			for listed := 0; len(units) > 0 && listed < maxListedSegments; units = units[1:] {
				tasks[units[0]] = &task{unit: units[0]}
				listed += units[0].segments
			}

			read := scanFraction(m.scan)
			for seg, ordinal := range scanSegments(m.scan) {
				if t := tasks[m.byName[m.nameOf(seg)]]; t != nil {
					t.addSegment(m.scan, seg, ordinal)
					t.bytes += read.scale(seg.Bytes)
				}
			}
			for _, t := range tasks {
				m.assign(t)
				if !yield(t) {
					return
				}
			}
		}
	}
}

// assign chooses the node of a unit's task.
func (m *unitMap) assign(t *task) {
	q := m.run.q
	if q.fused {
		q.sched.charge(t.node, t.bytes)
		return
	}

	var segments []*schema.Segment
	for _, seg := range t.segments() {
		segments = append(segments, seg.Segment)
	}
	t.node = q.sched.assignSegment(segments[0], t.bytes)
	if _, storesAll := q.bestHolder(segments, []int{t.node}); !storesAll {
		t.retries.launched = true // so it is split among the nodes that store its segments, as a retry is
	}
}
