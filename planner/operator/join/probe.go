package join

import (
	"bytes"
	"context"
	"math"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// prober joins one probe batch at a time and emits at most Debug.BatchRows pairs per output batch.
type prober struct {
	join  *hashJoin
	table *hashTable
	keys  keyEvaluator
	cond  *expr.Program
	dicts matchCache

	condColumns []int
	// In a semi or anti join whose condition cannot fail, a row that has a match need not be tested again.
	firstMatchDecides bool

	in        *batch.Batch
	selected  []int32   // its selected rows
	group     []int32   // per probe row: the matching group, or -1
	spans     []rowSpan // per probe row: its candidates, unless build keys are unique
	matched   []byte    // per probe row: 1 once a pair has passed the condition
	marks     []byte    // per build row: 1 once matched; nil unless the sides are swapped
	row       int       // cursor: index in pending
	matchPos  int       // cursor: index within that row's part of the round
	round     probeRound
	ranges    *rangeProbe // set once the table turns out to have a rangeIndex
	asof      *asofProbe  // set in an ASOF join
	stage     probeStage
	probeRows []int32        // scratch: one per pair
	buildRows []int32        // scratch: one per pair
	rows      []int32        // scratch: selections
	buffers   []batch.Vector // scratch: by probe column, then by build column
	out       batch.Batch

	entries   *dictMatches // set if the only key is constant or dictionary encoded
	matchRows []int32      // scratch: the match of each probe row
	cols      []*batch.Vector
	codes     [][]int32 // scratch: by build column
}

// probeStage is the work that remains for the current batch.
type probeStage uint8

const (
	probeDone   probeStage = iota
	probePairs             // emit matching pairs
	probeFinish            // emit probe rows according to whether they matched
)

func (j *hashJoin) newProber() (*prober, error) {
	p := &prober{join: j, buffers: make([]batch.Vector, len(j.probe.Fields)+len(j.build.Fields))}
	var err error
	if p.keys, err = newKeyEvaluator(j.rt, j.node.ProbeKeys, len(j.probe.Fields)); err != nil {
		return nil, err
	}
	if j.node.Kind == fragment.AsofJoin {
		p.asof = j.newAsofProbe()
	}
	if j.node.Cond == nil {
		return p, nil
	}
	p.condColumns = expr.Columns(j.node.Cond)
	p.firstMatchDecides = !j.emitsPairs() && expr.Infallible(j.node.Cond)
	p.cond, err = expr.Compile(j.node.Cond, &j.rt.ExprEnv)
	return p, err
}

func (j *hashJoin) emitsPairs() bool { return j.node.Kind.Pairs() && !j.marksGroups }

// startBatch looks up the matches of b.
func (p *prober) startBatch(b *batch.Batch) error {
	hadCodes := p.entries != nil
	p.in = b
	p.row = 0
	p.matchPos = 0
	p.entries = nil
	if err := p.keys.eval(b); err != nil {
		return err
	}

	if p.asof != nil {
		p.stage = probeFinish
		p.resize(b.Len)
		p.lookup(b)
		return p.pickNearest()
	}

	p.stage = probePairs
	if !p.join.node.Kind.Pairs() && p.cond == nil || p.oneToOne() {
		p.stage = probeFinish
		if p.matchDictionary() {
			return nil
		}
	}

	wayJoinCodesLeft.HitIf(hadCodes)
	p.resize(b.Len)
	p.lookup(b)
	if p.stage == probePairs && !p.table.unique {
		p.findCandidates()
	}
	p.round.pending, p.round.from, p.round.to = p.selected, 0, math.MaxInt32
	if p.firstMatchDecides && p.marks == nil {
		p.round.to = 2
	}
	return nil
}

// resize prepares the per-row buffers.
func (p *prober) resize(rows int) {
	if cap(p.group) < rows {
		n := max(rows, batch.MaxRows)
		p.group = make([]int32, n)
		p.matched = make([]byte, n)
	}
	p.group = p.group[:rows]
	p.matched = p.matched[:rows]
	clear(p.matched)
}

// oneToOne reports whether build keys are unique and there is no condition, so that probe rows need not be copied.
func (p *prober) oneToOne() bool {
	return p.table.unique && p.cond == nil && p.join.node.Kind.Pairs()
}

func (p *prober) lookup(b *batch.Batch) {
	if p.selected = b.Sel; b.Sel == nil {
		p.selected = kernel.FirstRows(b.Len)
	}
	rows := p.keys.nonNullRows(b)
	if rows == nil {
		rows = p.selected
	}
	if len(rows) < len(p.selected) || p.table.rows == 0 {
		for _, r := range p.selected {
			p.group[r] = -1
		}
	}

	if p.table.rows == 0 {
		return
	}
	switch v := p.onlyKey(); {
	case len(p.keys.vecs) != 1 || len(rows) == 0:
	case v.Enc == batch.Const: // as in most pages of a table that is sorted or partitioned by the key
		var group [1]int32
		p.keys.vecs[0] = v.Slice(0, 1)
		p.table.lookup(group[:], &p.keys, kernel.FirstRows(1))
		p.keys.vecs[0] = v
		kernel.Fill(p.group[:b.Len], group[0])
		return
	case v.Enc == batch.Dict:
		if matches := p.dicts.get(v.Dict, len(rows), p.table, &p.keys); matches != nil {
			groups, codes := matches.group, v.Codes
			for _, r := range rows {
				p.group[r] = groups[codes[r]]
			}
			return
		}
	}
	p.table.lookup(p.group, &p.keys, rows)
}

// next returns the next output for the current probe batch, or nil when it is done.
func (p *prober) next(ctx context.Context) (*batch.Batch, error) {
	for p.stage == probePairs { // this can take hours, so each step is counted as it ends
		if err := p.join.rt.Ticket.AwaitResume(ctx); err != nil {
			return nil, err
		}
		begin := time.Now()
		out, err := p.nextPairs()
		p.join.stats.CountTime(begin)
		if err != nil {
			return nil, err
		}
		if out != nil {
			return out, nil
		}
	}

	if p.stage == probeDone {
		return nil, nil
	}

	begin := time.Now()
	defer func() { p.join.stats.CountTime(begin) }()
	p.stage = probeDone
	if p.entries != nil {
		return p.finishByCodes(), nil
	}
	return p.finishBatch(), nil
}

// nextPairs returns the next batch of pairs, or nil if none of them passes the condition or is to be emitted.
func (p *prober) nextPairs() (*batch.Batch, error) {
	if err := p.join.rt.Err(); err != nil { // one batch can have billions of pairs, of which none passes
		return nil, err
	}
	p.collectPairs()
	if len(p.probeRows) == 0 {
		return nil, nil
	}

	p.out = batch.Batch{Len: len(p.probeRows), Cols: make([]*batch.Vector, len(p.buffers))}
	if p.cond != nil {
		if err := p.testPairs(); err != nil || p.out.NumSelected() == 0 {
			return nil, err
		}
	}
	if p.markMatched(p.out.Sel); !p.join.emitsPairs() {
		return nil, nil
	}

	if sel := p.out.Sel; sel != nil && 2*len(sel) < p.out.Len {
		batch.Take(p.probeRows, p.probeRows, sel) // pairs ascend, so none is overwritten before it is read
		batch.Take(p.buildRows, p.buildRows, sel)
		p.probeRows, p.buildRows = p.probeRows[:len(sel)], p.buildRows[:len(sel)]
		p.out.Len, p.out.Sel = len(sel), nil
		clear(p.out.Cols)
	}
	for i, v := range p.out.Cols {
		if v == nil && p.join.used[i] {
			p.out.Cols[i] = p.gatherColumn(i)
		} else if v == nil {
			p.out.Cols[i] = batch.NewConst(schema.NullValue(p.join.fields[i].Type), p.out.Len)
		}
	}
	return &p.out, nil
}

// testPairs selects the pairs that pass the condition. It gathers only the columns that the condition reads.
func (p *prober) testPairs() (err error) {
	for _, i := range p.condColumns {
		p.out.Cols[i] = p.gatherColumn(i)
	}
	if p.out.Sel, err = p.cond.Filter(&p.out); err != nil {
		return err
	}
	for _, i := range p.out.Sel {
		p.matched[p.probeRows[i]] = 1
	}
	return nil
}

// gatherColumn returns column i of the pairs.
func (p *prober) gatherColumn(i int) *batch.Vector {
	if i < len(p.in.Cols) {
		return p.in.Cols[i].GatherInto(&p.buffers[i], p.probeRows)
	}
	return p.table.cols[i-len(p.in.Cols)].GatherInto(&p.buffers[i], p.buildRows)
}

// finishBatch emits the probe rows that the join kind calls for once all pairs are known.
func (p *prober) finishBatch() *batch.Batch {
	kind := p.join.node.Kind
	direct := p.oneToOne() || p.asof != nil
	p.selectEmitted(kind, direct)
	if len(p.rows) == 0 {
		return nil
	}

	p.out = batch.Batch{Len: p.in.Len, Sel: p.rows, Cols: p.in.Cols}
	if len(p.rows) == p.in.Len {
		p.out.Sel = nil
	}
	if kind.Pairs() {
		p.out.Cols = append(append([]*batch.Vector(nil), p.in.Cols...), p.buildColumns(direct)...)
	}
	return &p.out
}

// selectEmitted sets p.rows to the probe rows that finishBatch emits.
func (p *prober) selectEmitted(kind fragment.JoinKind, direct bool) {
	p.rows = p.rows[:0]
	switch {
	case kind == fragment.LeftJoin && direct, kind == fragment.AsofJoin, kind == fragment.NotInJoin && p.table.empty:
		p.rows = append(p.rows, p.selected...)
	case kind == fragment.InnerJoin && !direct, kind == fragment.NotInJoin && p.table.hadNullKey:
	case kind == fragment.InnerJoin || kind == fragment.SemiJoin:
		p.selectByMatch(p.selected, 1)
	case kind == fragment.NotInJoin && p.keys.vecs[0].Valid != nil:
		p.selectByMatch(p.keys.nonNullRows(p.in), 0)
	default:
		p.selectByMatch(p.selected, 0)
	}
}

// selectByMatch sets p.rows to the listed rows that have a match (1) or have none (0). It does not branch on that.
func (p *prober) selectByMatch(rows []int32, wanted int32) {
	out, group, n := sized32(p.rows, len(rows)), p.group, 0
	if p.cond != nil {
		for _, r := range rows {
			out[n] = r
			n += int(int32(p.matched[r]) ^ wanted ^ 1)
		}
	} else {
		for _, r := range rows {
			out[n] = r
			n += int(group[r]>>31&1 ^ wanted)
		}
	}
	p.rows = out[:n]
}

// buildColumns returns the build columns aligned with the probe batch: each row's only match, or NULL.
func (p *prober) buildColumns(direct bool) []*batch.Vector {
	out := make([]*batch.Vector, len(p.table.cols))
	if p.table.rows == 0 || !direct {
		for i := range out {
			out[i] = p.nullColumn(i)
		}
		return out
	}

	p.matchRows = sized32(p.matchRows, p.in.Len)
	at, signs := p.matchRows, int32(0)
	clear(at)
	for _, r := range p.rows {
		at[r] = max(p.group[r], 0) // keys are unique, so a group is its row
		signs |= p.group[r]
	}
	for i := 0; p.marks != nil && i < len(p.rows); i++ {
		p.marks[at[p.rows[i]]] = 1
	}

	for i, c := range p.table.cols {
		if !p.join.used[len(p.in.Cols)+i] || c.AllNull() {
			out[i] = p.nullColumn(i)
			continue
		}
		out[i] = c.GatherInto(&p.buffers[len(p.in.Cols)+i], at)
		if signs < 0 {
			out[i].Valid = p.nullUnmatched(out[i].Valid)
		}
	}
	return out
}

// nullUnmatched marks the rows without a match as NULL.
func (p *prober) nullUnmatched(valid []byte) []byte {
	if valid == nil {
		valid = bytes.Repeat([]byte{1}, p.in.Len)
	}
	for _, r := range p.rows {
		valid[r] &^= byte(p.group[r] >> 31)
	}
	return valid
}

// markMatched marks the build rows of the listed pairs (nil means all), if the sides are swapped.
func (p *prober) markMatched(pairs []int32) {
	if p.marks == nil {
		return
	}
	if pairs == nil {
		for _, row := range p.buildRows {
			p.marks[row] = 1
		}
	}
	for _, i := range pairs {
		p.marks[p.buildRows[i]] = 1
	}
}

// nullColumn replaces build column i when it is unused or there is no match.
func (p *prober) nullColumn(i int) *batch.Vector {
	return batch.NewConst(schema.NullValue(p.join.build.Fields[i].Type), p.in.Len)
}
