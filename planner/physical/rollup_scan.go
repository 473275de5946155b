package physical

import (
	"fmt"
	"iter"
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

// rollupScan has the rollups that a scan reads in place of some groups of segments. Finding them decodes no segment of
// a delivery that is whole.
type rollupScan struct {
	b    *builder
	snap *catalog.Snapshot
	n    *logical.Scan
	cond expr.Expr

	needs []columnNeed
	times []timeColumn

	// These are set if the reader obeys opt-outs. The conditions are the reader's rules that mention them.
	wishes                *rollup.Wishes
	ifOptedOut, ifOptedIn expr.Expr
	stamps                map[string]rollup.Stamp // by source

	testsDeliveries bool                               // cond reads a column that follows from the delivery
	prune           func(*schema.Segment) expr.Verdict // by cond

	files   []schema.Segment
	covered []groupID
	// isCovered has the same. Only a scan that also reads rows needs it.
	isCovered func() map[groupID]bool

	coveredRows, otherRows int64
	otherSegments          int64
	missed                 [numMisses]int // groups
}

type columnNeed struct {
	id       uint32
	onlyKind bool
}

type groupID struct {
	entry        schema.ID
	partitionTag string
}

// miss says why a group is read as rows.
type miss uint8

const (
	missSmall miss = iota
	missCold
	missChanged
	missColumns
	missWishes
	missRules
	missTimes
	missIndexed
	numMisses
)

func (m miss) String() string {
	return [...]string{
		"too small or not yet counted", "cold and not counted (see assay table rollup)",
		"changed since they were counted", "counted by other columns", "waiting for the latest opt-outs",
		"hospitals for which the reader has different rules", "with times that the query tells apart",
		"in the index by test",
	}[m]
}

// findRollups returns nil if a scan with a weight column can read none. needs concerns its other output columns.
func (b *builder) findRollups(n *logical.Scan, needs []inputNeed) *rollupScan {
	layout, has := b.opts.Rollups.Layout(n.Table)
	snap, isCatalog := b.snap.(*catalog.Snapshot)
	if !has || !isCatalog {
		return nil
	}
	s := &rollupScan{b: b, snap: snap, n: n, cond: scanPredicate(n), stamps: map[string]rollup.Stamp{}}
	s.testsDeliveries, s.prune = testsColumn(n, s.cond, followsDelivery), b.pruner(n, s.cond)
	s.isCovered = sync.OnceValue(func() map[groupID]bool {
		set := make(map[groupID]bool, len(s.covered))
		for _, id := range s.covered {
			set[id] = true
		}
		return set
	})
	if obstacle := s.findNeeds(layout, needs); obstacle != "" {
		b.plan.noteRollup(n.Table, false, obstacle)
		return nil
	}
	if !snap.HasRollups(n.Table.ID) {
		b.plan.noteRollup(n.Table, false, "no delivery has one")
		return nil
	}

	if len(s.times) > 0 {
		b.plan.addRollupNote(RollupNote{Table: n.Table.Name, IsByTime: true})
	}
	s.walk()
	for _, f := range b.indexFiles() {
		s.addRows(missIndexed, 1, f.LiveRows())
	}
	if len(s.covered) == 0 {
		b.plan.noteRollup(n.Table, false, s.describeMisses())
		return nil
	}
	return s
}

// findNeeds sets needs, times and wishes, or returns why no rollup will do.
func (s *rollupScan) findNeeds(layout rollup.Layout, ofOutput []inputNeed) (obstacle string) {
	n := s.n
	if s.b.opts.Rollups.IsRedefined(n.Table) {
		return "the table's definition has changed since that version"
	}
	if !s.findWishes() {
		return "the reader's rules test more than one patient in a row"
	}
	rest := withListed(s.cond, false)
	needs := make([]inputNeed, len(n.Columns))
	copy(needs, ofOutput)
	markNeeds(needs, rest)

	read := logical.Ordinals(0, n.Output-1)
	if rest != nil {
		read = append(read, expr.Columns(rest)...)
	}
	slices.Sort(read)
	scansEmitTimes := s.snap.ExcludesLastRelease() // a node of release 0.6 would emit NULL
	for _, column := range slices.Compact(read) {
		id := n.Columns[column]
		switch field := logical.ColumnField(n.Table, id); {
		case followsDelivery(id):
		case slices.Contains(layout.Words, id) && needs[column].cells:
			return "it does not have the words in " + field.Name
		case slices.Contains(layout.Words, id) || slices.Contains(layout.Columns, id):
			s.needs = append(s.needs, columnNeed{id, !needs[column].cells})
		case scansEmitTimes && needs[column].allowsStandIn(field.Type):
			s.times = append(s.times, timeColumn{ordinal: column, uses: needs[column].timeUses})
		default:
			return "it does not have the column " + field.Name
		}
	}
	return ""
}

// findWishes reports whether the reader's rules have at most one test of opt-outs, of a kind that rollups can follow.
func (s *rollupScan) findWishes() bool {
	if s.cond == nil {
		return true
	}
	var tests, rules []expr.Expr
	for _, conjunct := range expr.Conjuncts(s.cond) {
		before := len(tests)
		expr.Rewrite(conjunct, func(e expr.Expr) expr.Expr {
			if isListed(e) {
				tests = append(tests, e)
			}
			return e
		})
		if len(tests) > before {
			rules = append(rules, conjunct)
		}
	}
	if len(tests) == 0 {
		return true
	}

	s.wishes = rollup.WishesIn(tests[0], s.n.Columns, s.b.opts.Rollups.Secret)
	s.ifOptedOut, s.ifOptedIn = withListed(logical.And(rules...), true), withListed(logical.And(rules...), false)
	return s.wishes != nil && !slices.ContainsFunc(tests, func(e expr.Expr) bool { return !expr.Equal(e, tests[0]) })
}

func isListed(e expr.Expr) bool {
	call, ok := e.(*expr.Call)
	return ok && call.Name == expr.IsListed
}

// withListed returns a condition as it is for the patients who have opted out, or for the others.
func withListed(cond expr.Expr, listed bool) expr.Expr {
	if cond == nil {
		return nil
	}
	return expr.Rewrite(cond, func(e expr.Expr) expr.Expr {
		if isListed(e) {
			return &expr.Literal{Value: schema.BoolValue(listed)}
		}
		return e
	})
}

// walk visits the groups that the scan may read. The catalog yields the segments of a group right after it has asked
// about that group, and only a mixed one is asked for them: which of its segments are live cannot be told otherwise.
func (s *rollupScan) walk() {
	var mixed *catalog.Rollup
	var mixedStats schema.Segment
	var segments []*schema.Segment
	finishMixed := func() {
		if len(segments) > 0 {
			s.addMixed(mixed, mixedStats, segments)
		}
		segments = nil
	}

	mayMatch, records := s.b.coarseFilter(s.n, s.cond), s.snap.NewRollupFinder(s.n.Table.ID)
	visit := func(g *catalog.GroupStats) (descend bool) {
		finishMixed()
		if matches := mayMatch(g); !matches || g.Segments == 0 {
			return matches
		}
		tag := schema.PartitionTag(g.Partition)
		r, found := records.Find(g.Owner(), tag)
		switch {
		case g.Mixed:
			mixed = r
			if found {
				mixedStats = s.statsOf(g)
			}
			return true
		case !found || r.IsDeclined():
			s.addRows(s.whyNone(r, g.Owner()), g.Segments, g.Rows)
		case r.Cover.Segments != g.Segments: // it is from when the delivery lent only some
			s.addRows(missChanged, g.Segments, g.Rows)
		default:
			d := s.snap.Entry(g)
			parts := []schema.Part{{Delivery: d.ID, Source: d.Source, Period: d.Period, Rows: g.Rows, Live: true}}
			s.addGroup(r, d, s.statsOf(g), tag, parts, g.Segments)
		}
		return false
	}
	for seg := range s.b.segmentsWhere(s.n, visit) {
		segments = append(segments, seg)
	}
	finishMixed()
}

// statsOf copies the statistics of a group, which the catalog reuses, in the form of one segment.
func (s *rollupScan) statsOf(g *catalog.GroupStats) schema.Segment {
	stats := schema.Segment{Partition: slices.Clone(g.Partition), Rows: g.Rows}
	if len(s.times) > 0 {
		stats.Bounds = slices.Clone(g.Bounds)
	}
	return stats
}

// whyNone explains a group that has no record, or a declined one.
func (s *rollupScan) whyNone(r *catalog.Rollup, entry schema.ID) miss {
	if _, isCold := s.snap.ColdMark(entry); isCold && r == nil {
		return missCold
	}
	return missSmall
}

// addMixed takes nil for a group without a record.
func (s *rollupScan) addMixed(r *catalog.Rollup, stats schema.Segment, segments []*schema.Segment) {
	if r == nil || r.IsDeclined() {
		var rows int64
		for _, seg := range segments {
			rows += seg.LiveRows()
		}
		s.addRows(s.whyNone(r, segments[0].Delivery), len(segments), rows)
		return
	}
	cover, parts, isUniform := catalog.CoverOf(segments)
	d, found := s.snap.StoredRecord(segments[0].Delivery)
	if !found || !isUniform || cover != r.Cover {
		s.addRows(missChanged, len(segments), (&schema.Segment{Parts: parts}).LiveRows())
		return
	}
	s.addGroup(r, d, stats, schema.PartitionTag(stats.Partition), parts, len(segments))
}

func (s *rollupScan) addGroup(
	r *catalog.Rollup, d *catalog.Delivery, stats schema.Segment, tag string, parts []schema.Part, segments int,
) {
	labels := &schema.Segment{Parts: parts, Rows: 1}
	if s.testsDeliveries && s.prune(labels) == expr.None { // another hospital or period
		s.covered = append(s.covered, groupID{d.ID, tag})
		return
	}

	file, why, usable := s.chooseFile(r, labels)
	seg, listed := d.RollupSegment(file, stats.Partition, parts)
	if usable && !listed {
		why, usable = missChanged, false
	}
	if usable && !s.setStandIns(&seg, r, &stats) {
		why, usable = missTimes, false
	}
	if !usable {
		s.addRows(why, segments, labels.LiveRows())
		return
	}
	s.covered = append(s.covered, groupID{d.ID, tag})
	s.coveredRows += labels.LiveRows()
	if seg.Rows > 0 {
		s.files = append(s.files, seg)
	}
}

// setStandIns gives a rollup's segment a time for each column of times, or returns false if the bounds of the group do
// not decide the query.
func (s *rollupScan) setStandIns(seg *schema.Segment, r *catalog.Rollup, stats *schema.Segment) bool {
	for i := range s.times {
		column := &s.times[i]
		if r.Knows(s.n.Columns[column.ordinal], false) {
			continue
		}
		b, ok := segmentBound(s.n, stats, column.ordinal)
		if ok {
			b, ok = column.standIn(b, stats.Rows, s.b.zone)
		}
		if !ok {
			return false
		}
		if !b.Min.Null { // a column that a file lacks is NULL anyway
			seg.Bounds = append(seg.Bounds, b)
		}
	}
	return true
}

// chooseFile returns the file that has the rows which the reader may see, or else why there is none.
func (s *rollupScan) chooseFile(r *catalog.Rollup, labels *schema.Segment) (_ catalog.RollupFile, _ miss, ok bool) {
	if slices.ContainsFunc(s.needs, func(c columnNeed) bool { return !r.Knows(c.id, c.onlyKind) }) {
		return r.All, missColumns, false
	}
	stamp := s.stampOf(labels.Parts)
	if stamp == (rollup.Stamp{}) {
		return r.All, 0, true
	}

	verdict := func(cond expr.Expr) expr.Verdict { return expr.Prune(cond, s.b.zone, segmentBounds(s.n, labels), 1) }
	switch optedOut := verdict(s.ifOptedOut); {
	case optedOut == expr.None:
		return r.Shown, missWishes, r.Stamp == stamp
	case optedOut == expr.All && verdict(s.ifOptedIn) == expr.All: // as for a hospital's own rows
		return r.All, 0, true
	}
	return r.All, missRules, false
}

// stampOf computes the keyed hash once for all deliveries of a source.
func (s *rollupScan) stampOf(parts []schema.Part) rollup.Stamp {
	if s.wishes == nil || len(parts) != 1 {
		return s.wishes.StampOf(parts)
	}
	stamp, known := s.stamps[parts[0].Source]
	if !known {
		stamp = s.wishes.StampOf(parts)
		s.stamps[parts[0].Source] = stamp
	}
	return stamp
}

func (s *rollupScan) addRows(why miss, segments int, rows int64) {
	s.missed[why]++
	s.otherSegments += int64(segments)
	s.otherRows += rows
}

func (s *rollupScan) describeMisses() (text string) {
	for why, groups := range s.missed {
		if groups > 0 {
			text += fmt.Sprintf(", %d %s", groups, miss(why))
		}
	}
	if text == "" {
		return "no segment is read"
	}
	return "groups of segments read as rows:" + text[1:]
}

// others yields the segments that no rollup stands for.
func (s *rollupScan) others() iter.Seq[candidate] {
	return s.b.candidatesIn(s.n, func(g *catalog.GroupStats) bool {
		return s.otherSegments > 0 && (g.Segments == 0 || s.lacksRollup(g))
	})
}

func (s *rollupScan) lacksRollup(g *catalog.GroupStats) bool {
	return !s.isCovered()[groupID{g.Owner(), schema.PartitionTag(g.Partition)}]
}

// plan is planScan for the rollups and the other segments together.
func (s *rollupScan) plan() subplan {
	b, n := s.b, s.n
	isLazy := s.otherSegments >= b.opts.lazySegments()
	var found []candidate
	if !isLazy {
		found = slices.Collect(s.others())
	}
	if !isLazy && len(found) == 0 { // no fragment needs to carry the list of opt-outs
		bare := *n
		bare.RowFilter, bare.Filter = withListed(n.RowFilter, false), withListed(n.Filter, false)
		n = &bare
	}

	cost := scanCost{segments: int64(len(s.files) + len(found)), total: b.snap.Totals(n.Table.ID).Segments}
	all, rows := slices.Clone(found), allRows(found)
	for i := range s.files {
		all = append(all, candidate{Segment: &s.files[i]})
		cost.bytes += s.files[i].Bytes
		rows += s.files[i].LiveRows()
	}
	if isLazy {
		all = []candidate{{Segment: &schema.Segment{Rows: 1}}} // without bounds, so that the whole predicate stays
		cost.segments, rows = cost.segments+s.otherSegments, rows+s.otherRows
	}

	b.plan.Segments, b.plan.Total = b.plan.Segments+cost.segments, b.plan.Total+cost.total
	b.recordPolicy(n)
	note := fmt.Sprintf("%d read", len(s.files))
	if s.otherSegments > 0 {
		note += "; " + s.describeMisses()
	}
	b.plan.noteRollup(n.Table, true, note)
	if len(all) == 0 {
		return subplan{node: valuesNode(&logical.Values{Columns: n.Fields()})}
	}

	scan := b.residualScan(n, all)
	if isLazy {
		scan.Source = &rollupSource{s, cost.segments}
		cost.bytes += b.boundBytesIn(n, scan.Columns, s.lacksRollup)
	} else {
		cost.bytes += b.estimateBytes(scan.Columns, found)
		scan.Segments, scan.Ordinal = make([]schema.Segment, 0, len(all)), make([]int32, 0, len(all))
		for i, seg := range all {
			scan.Segments, scan.Ordinal = append(scan.Segments, *seg.Segment), append(scan.Ordinal, int32(i))
		}
	}

	scan.Bytes, b.plan.scans[scan] = cost.bytes, cost
	b.plan.Bytes += cost.bytes
	return subplan{node: scan, distributed: true, rows: guessFiltered(rows, scan.Filter), baseRows: rows}
}

// rollupSource lists the rollups of a scan, and then its other segments lazily.
type rollupSource struct {
	*rollupScan
	count int64
}

// Count returns an upper bound on the number of files.
func (s *rollupSource) Count() int64 { return s.count }

// All implements fragment.Source.
func (s *rollupSource) All() iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		for _, file := range s.files {
			if !yield(&file) {
				return
			}
		}
		for found := range s.others() {
			if !yield(found.Segment) {
				return
			}
		}
	}
}

// RollupNote says whether an aggregation reads the rollups of a table, and why not.
type RollupNote struct {
	Table  string
	IsUsed bool
	Detail string // may name columns and count deliveries that a restricted reader does not see

	// IsByTime marks a note that only says that the bounds of times choose the rollups. It is there whatever they
	// choose, because bounds also cover hidden rows: EXPLAIN must not let a restricted reader search for them.
	IsByTime bool
}

func (p *Plan) noteRollup(t *schema.Table, used bool, detail string) {
	p.addRollupNote(RollupNote{Table: t.Name, IsUsed: used, Detail: detail})
}

func (p *Plan) addRollupNote(note RollupNote) {
	if !slices.Contains(p.Rollups, note) {
		p.Rollups = append(p.Rollups, note)
	}
}

// ReadsRollups reports whether a scan of the plan does, or would with other times in the table.
func (p *Plan) ReadsRollups() bool {
	return slices.ContainsFunc(p.Rollups, func(note RollupNote) bool { return note.IsUsed || note.IsByTime })
}

// String returns the line of EXPLAIN.
func (n RollupNote) String() string {
	if n.IsByTime {
		return fmt.Sprintf("rollup of %s: only for deliveries whose first and last times decide the query", n.Table)
	}
	if n.IsUsed {
		return fmt.Sprintf("rollup of %s: %s", n.Table, n.Detail)
	}
	return fmt.Sprintf("rollup of %s: not used; %s", n.Table, n.Detail)
}
