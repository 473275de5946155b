package join

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// An ASOF join sorts the rows of each key in the order of Nearest, and gives a probe row the first that passes the
// condition. A binary search skips the rows that the inequality rules out, so the first one tested nearly always
// passes. With calibrations at 9, 6 and 2 o'clock, in that order, a reading at 7 skips one and takes the next.

// asofRowBytes is the memory of a build row's ranks, before and after sorting.
const asofRowBytes = 16

// flipOf returns the mask that makes ranks ascend in the order of a key.
func flipOf(k fragment.SortKey) uint64 {
	if k.Desc {
		return math.MaxUint64
	}
	return 0
}

// sortByTime sorts each group within order, as returned by listGroups, and sets the table's times.
func (j *hashJoin) sortByTime(t *hashTable, order []int32, workers int) error {
	key := j.node.Nearest[0]
	time := &expr.Column{Index: key.Column, Typ: j.build.Fields[key.Column].Type}
	ranks, rows := j.rankRows(t, time, nil, 0), int(t.groupStart[t.groups])
	t.times = make([]uint64, rows)
	return j.rt.Parallel(workers, func(w int) error {
		from, _ := slices.BinarySearch(t.groupStart, int32(rows*w/workers))
		to, _ := slices.BinarySearch(t.groupStart, int32(rows*(w+1)/workers))
		s := timeSorter{keys: j.node.Nearest, cols: t.cols, ranks: ranks}
		if ranksDiffer(time.Typ) {
			s.keys = s.keys[1:]
		}
		for g := from; g < to; g++ {
			if g%1024 == 0 && j.rt.Err() != nil {
				break
			}
			lo, hi := t.groupStart[g], t.groupStart[g+1]
			s.sort(order[lo:hi], t.times[lo:hi], flipOf(key))
		}
		return j.rt.Err()
	})
}

// ranksDiffer reports whether different values of a type always have different ranks.
func ranksDiffer(t schema.Type) bool {
	return t.Class() == schema.ClassInt64 || t.Class() == schema.ClassFloat64
}

// timeSorter sorts by rank, and builds full sort keys only for the rows whose ranks are equal.
type timeSorter struct {
	keys  []fragment.SortKey // those that the ranks leave open
	cols  []*batch.Vector
	ranks []uint64 // by build row

	entries []timedRow
	ends    []int // of each tied row's key
	text    []byte
}

type timedRow struct {
	rank uint64
	row  int32
	tie  int32 // its index among the rows of equal rank
}

func (s *timeSorter) sort(rows []int32, times []uint64, flip uint64) {
	s.entries = accum.Resize(s.entries, len(rows))
	for i, row := range rows {
		s.entries[i] = timedRow{rank: s.ranks[row] ^ flip, row: row}
	}
	slices.SortFunc(s.entries, func(a, b timedRow) int { return cmp.Compare(a.rank, b.rank) })

	for from, to := 0, 0; from < len(rows) && len(s.keys) > 0; from = to {
		for to < len(rows) && s.entries[to].rank == s.entries[from].rank {
			to++
		}
		if to-from > 1 {
			s.sortTies(s.entries[from:to])
		}
	}
	for i, e := range s.entries {
		rows[i], times[i] = e.row, e.rank
	}
}

func (s *timeSorter) sortTies(tied []timedRow) {
	s.text, s.ends = s.text[:0], append(s.ends[:0], 0)
	for i := range tied {
		for _, k := range s.keys {
			s.text = sortkey.Append(s.text, s.cols[k.Column], int(tied[i].row), k.Desc)
		}
		tied[i].tie, s.ends = int32(i), append(s.ends, len(s.text))
	}
	key := func(e timedRow) []byte { return s.text[s.ends[e.tie]:s.ends[e.tie+1]] }
	slices.SortFunc(tied, func(a, b timedRow) int { return bytes.Compare(key(a), key(b)) })
}

// asofProbe holds the operand of the inequality that a prober searches for.
type asofProbe struct {
	time   ranker // without a program if the condition has no such inequality
	strict bool   // rows of the same rank cannot match
	ranks  []uint64
}

func (j *hashJoin) newAsofProbe() *asofProbe {
	key := j.node.Nearest[0]
	for _, c := range comparisonsIn(j.node.Cond, len(j.probe.Fields)) {
		column, ok := c.build.(*expr.Column)
		if ok && column.Index == key.Column && c.op != "=" && c.op[0] == '>' == key.Desc &&
			!j.rt.Env.Debug.NoRangeIndex {
			return &asofProbe{time: j.newRanker(c.probe), strict: len(c.op) == 1 && ranksDiffer(column.Typ)}
		}
	}
	return &asofProbe{}
}

// pickNearest replaces the group of each probe row by its nearest build row, or by -1.
func (p *prober) pickNearest() error {
	pending := p.findFirstCandidates()
	for _, r := range p.selected {
		p.group[r] = -1
	}

	// Rows that fail the rest of the condition try more candidates in each round.
	limit := p.join.rt.Env.Debug.BatchRows
	for tries := 1; len(pending) > 0; tries = min(4*tries, limit) {
		for rest := pending; len(rest) > 0; {
			n := min(len(rest), limit/tries)
			if err := p.tryCandidates(rest[:n], tries); err != nil {
				return err
			}
			rest = rest[n:]
		}
		pending = slices.DeleteFunc(pending, func(r int32) bool {
			return p.group[r] >= 0 || p.spans[r].from == p.spans[r].to
		})
	}
	return nil
}

// findFirstCandidates sets the spans of the probe rows, and returns the rows whose span is not empty.
func (p *prober) findFirstCandidates() []int32 {
	p.spans = accum.Resize(p.spans, p.in.Len)
	t, a, flip := p.table, p.asof, flipOf(p.join.node.Nearest[0])
	a.ranks = accum.Resize(a.ranks, p.in.Len)
	searches := !t.unique && a.time.rank(a.ranks, p.in, nil, math.MaxUint64^flip) // NULL comes after all rows
	wayJoinTimes.HitIf(searches)

	pending := p.round.buffer[:0]
	for _, r := range p.selected {
		g := p.group[r]
		if g < 0 {
			continue
		}
		s := rowSpan{g, g + 1}
		if !t.unique {
			s = rowSpan{t.groupStart[g], t.groupStart[g+1]}
		}
		if searches {
			rank := a.ranks[r] ^ flip
			if a.strict && rank < math.MaxUint64 {
				rank++
			}
			skipped, _ := slices.BinarySearch(t.times[s.from:s.to], rank)
			s.from += int32(skipped)
		}
		if s.from < s.to {
			p.spans[r], pending = s, append(pending, r)
		}
	}
	p.round.buffer = pending
	return pending
}

// tryCandidates tests the next few build rows of each listed probe row, and records the first that passes.
func (p *prober) tryCandidates(rows []int32, tries int) error {
	if err := p.join.rt.Err(); err != nil {
		return err
	}
	probe, build := p.probeRows[:0], p.buildRows[:0]
	for _, r := range rows {
		s := &p.spans[r]
		for end := s.from + min(int32(tries), s.to-s.from); s.from < end; s.from++ {
			probe, build = append(probe, r), append(build, s.from)
		}
	}
	p.probeRows, p.buildRows = probe, build

	p.out = batch.Batch{Len: len(probe), Cols: make([]*batch.Vector, len(p.buffers))}
	if p.cond != nil {
		if err := p.testPairs(); err != nil {
			return err
		}
	}
	for k := p.out.NumSelected() - 1; k >= 0; k-- { // backward, so that the first pair of a row is written last
		pair := k
		if p.out.Sel != nil {
			pair = int(p.out.Sel[k])
		}
		p.group[probe[pair]] = build[pair]
	}
	return nil
}
