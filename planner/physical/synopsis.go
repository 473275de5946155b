package physical

import (
	"maps"
	"math"
	"slices"
	"strings"
	"unique"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// A Synopsis keeps the segments of its first sources. They are enough to fill the audit log's list of deliveries,
	// even if a question concerns one month.
	maxSampledSources  = 64
	maxSampledSegments = 1024 // of one source

	sourcesPerBlock = 32
)

// Synopsis has the bounds and periods of each source of a table. From those it tells whose rows a scan may return,
// without a walk over the catalog. It is immutable, and depends on no reader.
type Synopsis struct {
	version synopsisVersion
	rows    uint64 // see catalog.Snapshot.RowsVersion

	all     []*sourceSynopsis // those with a live delivery, by name
	sources []*sourceSynopsis // those of them with a row
	names   []string          // of sources
	blocks  []sourceBlock     // one for each sourcesPerBlock of sources
	whole   sourceBlock       // of all sources
	periods []string          // those with a live delivery, the latest first
}

// synopsisVersion has what must be equal for a Synopsis to share sources with an earlier one. An erasure changes it.
type synopsisVersion struct {
	epoch, patched uint64
	definition     uint32
}

// sourceSynopsis describes the live rows of one source. A compaction leaves it true, since it changes no row.
type sourceSynopsis struct {
	name    string
	tally   catalog.LiveTally // changes with the rows
	hull    schema.Segment    // has only the bounds that cover all its segments, and their rows
	periods []string          // sorted

	isSampled bool
	segments  []schema.Segment // with only its own live parts; nil unless it is sampled and has few

	lastSegment int // counts the segments of the walk that has built it
}

// sourceBlock has the values that lie within the bounds of each of some sources. If a predicate may hold for those
// values, none of the sources can be ruled out. With tests from A to M and from C to Z, that is C to M.
type sourceBlock struct {
	common   schema.Segment
	disjoint []uint32 // the columns without such values
}

// newSynopsis describes a table. It takes the unchanged sources from earlier, so a load costs only its own source.
func newSynopsis(snap *catalog.Snapshot, table uint32, version synopsisVersion, earlier *Synopsis) *Synopsis {
	y := &Synopsis{version: version, rows: snap.RowsVersion(table)}
	var known []*sourceSynopsis
	if earlier != nil && earlier.version == version {
		known = earlier.all
	}

	y.all = make([]*sourceSynopsis, 0, len(known))
	changed := map[string]*sourceSynopsis{}
	for name, tally := range snap.Sources(table) {
		if tally.Live.Deliveries == 0 {
			continue
		}
		for len(known) > 0 && known[0].name < name {
			known = known[1:]
		}
		isSampled := len(y.all) < maxSampledSources
		if len(known) > 0 && known[0].name == name && known[0].tally == tally.Live && known[0].isSampled == isSampled {
			y.all = append(y.all, known[0])
			continue
		}
		changed[name] = &sourceSynopsis{name: name, tally: tally.Live, isSampled: isSampled}
		y.all = append(y.all, changed[name])
	}
	addSegments(snap, table, changed, len(y.all))

	y.sources = slices.DeleteFunc(slices.Clone(y.all), func(s *sourceSynopsis) bool { return s.hull.Rows == 0 })
	y.names = make([]string, len(y.sources))
	for i, s := range y.sources {
		y.names[i] = s.name
	}
	for some := range slices.Chunk(y.sources, sourcesPerBlock) {
		y.blocks = append(y.blocks, newSourceBlock(some))
	}
	y.whole = newSourceBlock(y.sources)
	for period, tally := range snap.Periods(table) {
		if tally.Live.Deliveries > 0 {
			y.periods = append(y.periods, period)
		}
	}
	slices.Reverse(y.periods)
	return y
}

// addSegments completes some of a table's sources in one walk.
func addSegments(snap *catalog.Snapshot, table uint32, changed map[string]*sourceSynopsis, total int) {
	segments := snap.Segments(table)
	if 2*len(changed) <= total {
		segments = snap.SegmentsOfSources(table, slices.Collect(maps.Keys(changed)), anyGroup)
	}

	ordinal := 0
	for seg := range segments {
		if seg.LiveRows() == 0 {
			continue
		}
		ordinal++
		for _, p := range seg.Parts {
			s := changed[p.Source]
			if s == nil || !p.Live {
				continue
			}
			if s.lastSegment != ordinal {
				s.lastSegment = ordinal
				s.addSegment(seg)
			}
			s.addPart(p)
		}
	}
	for _, s := range changed {
		s.finish()
	}
}

func (s *sourceSynopsis) addSegment(seg *schema.Segment) {
	if s.hull.Rows == 0 {
		s.hull.Bounds = slices.Clone(seg.Bounds)
	} else {
		s.hull.Bounds = packed.WidenBounds(s.hull.Bounds, seg)
	}
	s.hull.Rows += seg.Rows

	if s.isSampled && len(s.segments) <= maxSampledSegments {
		s.segments = append(s.segments, schema.Segment{Partition: seg.Partition, Rows: seg.Rows, Bounds: seg.Bounds})
	}
}

// addPart adds a part of the latest segment.
func (s *sourceSynopsis) addPart(p schema.Part) {
	if at, found := slices.BinarySearch(s.periods, p.Period); !found {
		s.periods = slices.Insert(s.periods, at, unique.Make(p.Period).Value())
	}
	if last := len(s.segments) - 1; last >= 0 && last < maxSampledSegments {
		s.segments[last].Parts = append(s.segments[last].Parts, p)
	}
}

func (s *sourceSynopsis) finish() {
	if len(s.segments) > maxSampledSegments {
		s.segments = nil
	}
	for i := range s.hull.Bounds { // a substring would keep an entry of the catalog alive
		b := &s.hull.Bounds[i]
		b.Min.S, b.Max.S = strings.Clone(b.Min.S), strings.Clone(b.Max.S)
	}
}

func newSourceBlock(sources []*sourceSynopsis) sourceBlock {
	block := sourceBlock{common: schema.Segment{Rows: math.MaxInt64}}
	for _, s := range sources {
		for i := range s.hull.Bounds {
			block.narrow(&s.hull.Bounds[i])
		}
	}
	return block
}

// narrow intersects the common values with those of one source.
func (k *sourceBlock) narrow(b *schema.Bound) {
	if slices.Contains(k.disjoint, b.Column) {
		return
	}
	at := slices.IndexFunc(k.common.Bounds, func(c schema.Bound) bool { return c.Column == b.Column })
	if at < 0 {
		at = len(k.common.Bounds)
		k.common.Bounds = append(k.common.Bounds, *b)
	}

	c := &k.common.Bounds[at]
	areComparable := !b.Min.Null && !b.Max.Null && b.Min.Type == c.Min.Type && b.Max.Type == c.Min.Type
	if !areComparable || b.Min.Compare(c.Max) > 0 || b.Max.Compare(c.Min) < 0 {
		k.disjoint = append(k.disjoint, b.Column)
		return
	}
	if b.Min.Compare(c.Min) > 0 {
		c.Min = b.Min
	}
	if b.Max.Compare(c.Max) < 0 {
		c.Max = b.Max
	}
	c.Nulls = min(c.Nulls, b.Nulls)
}
