package join

import (
	"math"
	"runtime"
)

// probeRound is one pass over the probe rows. Most joins need only one. A semi or anti join with a condition tries a
// few matches of each row, then more for the rows that none has satisfied, and so on.
type probeRound struct {
	pending  []int32 // the probe rows
	from, to int     // the part of each row's group
	buffer   []int32
}

// collectPairs fills probeRows and buildRows and advances the cursor.
func (p *prober) collectPairs() {
	p.probeRows, p.buildRows = p.probeRows[:0], p.buildRows[:0]
	limit := p.join.rt.Env.Debug.BatchRows
	if p.table.unique {
		p.collectOnlyMatches(limit)
		return
	}

	if p.row == len(p.round.pending) {
		p.nextRound()
	}
	for pending := p.round.pending; p.row < len(pending); p.row++ {
		if p.row%prefetchRows == 0 && p.matchPos == 0 && p.table.rows >= cachedRows {
			p.prefetchStarts(pending[p.row:min(p.row+prefetchRows, len(pending))])
		}
		r := pending[p.row]
		if p.group[r] < 0 {
			continue
		}

		start, end := p.candidates(r)
		from, to := start+p.round.from+p.matchPos, min(start+p.round.to, end)
		n := min(to-from, limit-len(p.probeRows))
		p.appendPairs(r, int32(from), int32(from+n))
		if p.matchPos += n; from+n < to {
			return
		}
		p.matchPos = 0
	}
	if p.round.to == math.MaxInt32 || len(p.round.pending) == 0 {
		p.stage = probeFinish
	}
}

// candidates returns the build rows to pair with a probe row that has a group.
func (p *prober) candidates(r int32) (from, to int) {
	t, g := p.table, p.group[r]
	if from, to = int(t.groupStart[g]), int(t.groupStart[g+1]); t.ranges == nil {
		return from, to
	}
	return t.ranges.narrow(from, to, p.ranges.startBy[r], p.ranges.endFrom[r])
}

// appendPairs pairs a probe row with some build rows, except those that need not be tested again.
func (p *prober) appendPairs(r, from, to int32) {
	probe, build := p.probeRows, p.buildRows
	if !p.firstMatchDecides || p.marks == nil {
		for row := from; row < to; row++ {
			probe, build = append(probe, r), append(build, row)
		}
	} else {
		for row := from; row < to; row++ {
			if p.marks[row] == 0 {
				probe, build = append(probe, r), append(build, row)
			}
		}
	}
	p.probeRows, p.buildRows = probe, build
}

// nextRound keeps the rows that have no match yet, but more candidates.
func (p *prober) nextRound() {
	round := &p.round
	left := round.buffer[:0]
	for _, r := range round.pending {
		if p.group[r] < 0 || p.matched[r] != 0 {
			continue
		}
		if from, to := p.candidates(r); to-from > round.to {
			left = append(left, r)
		}
	}
	wayJoinRounds.HitIf(len(left) > 0)
	*round = probeRound{pending: left, buffer: left, from: round.to, to: min(4*round.to, math.MaxInt32)}
	p.row = 0
}

// collectOnlyMatches is collectPairs for unique build keys, whose groups are rows.
func (p *prober) collectOnlyMatches(limit int) {
	rows := p.selected[p.row:min(p.row+limit, len(p.selected))]
	probe, build, group, n := sized32(p.probeRows, len(rows)), sized32(p.buildRows, len(rows)), p.group, 0
	for _, r := range rows {
		probe[n], build[n] = r, group[r]
		n += int(^group[r] >> 31 & 1)
	}
	p.probeRows, p.buildRows = probe[:n], build[:n]
	if p.row += len(rows); p.row == len(p.selected) {
		p.stage = probeFinish
	}
}

// cachedRows is the size up to which a table's groupStart stays in the CPU cache.
const cachedRows = 1 << 15

// prefetchStarts loads the start of each matching group, so that the cache misses overlap.
func (p *prober) prefetchStarts(rows []int32) {
	starts, sum := p.table.groupStart, int32(0)
	for _, r := range rows {
		sum += starts[max(p.group[r], 0)]
	}
	runtime.KeepAlive(sum)
}
