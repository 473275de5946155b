package join

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// prober joins one probe batch at a time and emits at most Debug.BatchRows pairs per output batch.
type prober struct {
	join  *hashJoin
	table *hashTable
	keys  keyEvaluator
	cond  *expr.Program
	dicts matchCache

	in        *batch.Batch
	group     []int32 // per probe row: the matching group, or -1
	nullKey   []byte  // per probe row: 1 if a key is NULL
	matched   []byte  // per probe row: 1 once a pair has passed the condition
	marks     []byte  // per build row: 1 once matched; nil unless the sides are swapped
	row       int     // cursor: index among the selected probe rows
	matchPos  int     // cursor: index within that row's group
	stage     probeStage
	probeRows []int32 // scratch: one per pair
	buildRows []int32 // scratch: one per pair
	rows      []int32 // scratch: selections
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
	p := &prober{join: j}
	var err error
	if p.keys, err = newKeyEvaluator(j.rt, j.node.ProbeKeys, len(j.probe.Fields)); err != nil {
		return nil, err
	}
	if j.node.Cond == nil {
		return p, nil
	}
	p.cond, err = expr.Compile(j.node.Cond, &j.rt.ExprEnv)
	return p, err
}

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
	return nil
}

// resize prepares the per-row buffers.
func (p *prober) resize(rows int) {
	if cap(p.group) < rows {
		n := max(rows, batch.MaxRows)
		p.group = make([]int32, n)
		p.matched = make([]byte, n)
		p.nullKey = make([]byte, n)
	}
	p.group = p.group[:rows]
	p.matched = p.matched[:rows]
	p.nullKey = p.nullKey[:rows]
	clear(p.matched)
}

// oneToOne reports whether build keys are unique and there is no condition, so that probe rows need not be copied.
func (p *prober) oneToOne() bool {
	return p.table.unique && p.cond == nil && p.join.node.Kind.Pairs()
}

func (p *prober) lookup(b *batch.Batch) {
	for i := range p.group {
		p.group[i], p.nullKey[i] = -1, 1
	}

	rows := p.keys.nonNullRows(b)
	if rows == nil {
		rows = operator.AllRows(b.Len)
	}

	for _, r := range rows {
		p.nullKey[r] = 0
	}

	if p.table.rows == 0 {
		return
	}
	if len(p.keys.vecs) == 1 && p.keys.vecs[0].Enc == batch.Dict {
		v := p.keys.vecs[0]
		groups := p.dicts.get(v.Dict, p.table, &p.keys).group
		for _, r := range rows {
			p.group[r] = groups[v.Codes[r]]
		}
		return
	}

	if p.table.ints != nil {
		p.table.ints.lookup(p.group, p.keys.vecs[0], rows)
		return
	}

	hashes := p.keys.hash(b.Len, rows)
	for _, r := range rows {
		p.group[r] = p.table.find(hashes[r], p.keys.vecs, int(r))
	}
}

// next returns the next output for the current probe batch, or nil when it is done.
func (p *prober) next() (*batch.Batch, error) {
	for p.stage == probePairs {
		out, err := p.nextPairs()
		if err != nil {
			return nil, err
		}
		if out != nil && p.join.node.Kind.Pairs() {
			return out, nil
		}
	}

	if p.stage == probeDone {
		return nil, nil
	}

	p.stage = probeDone
	if p.entries != nil {
		return p.finishByCodes(), nil
	}
	return p.finishBatch(), nil
}

// nextPairs returns the next batch of pairs, or nil if none of them passes the condition.
func (p *prober) nextPairs() (*batch.Batch, error) {
	p.collectPairs()
	if len(p.probeRows) == 0 {
		return nil, nil
	}

	p.out = batch.Batch{Len: len(p.probeRows)}
	for i, c := range p.in.Cols {
		p.out.Cols = append(p.out.Cols, p.gatherColumn(i, c, p.probeRows))
	}

	for i, c := range p.table.cols {
		p.out.Cols = append(p.out.Cols, p.gatherColumn(len(p.in.Cols)+i, c, p.buildRows))
	}

	if p.cond == nil {
		for _, r := range p.probeRows {
			p.matched[r] = 1
		}
		p.markMatched(nil)
		return &p.out, nil
	}

	sel, err := p.cond.Filter(&p.out)
	if err != nil || len(sel) == 0 {
		return nil, err
	}

	for _, i := range sel {
		p.matched[p.probeRows[i]] = 1
	}

	p.markMatched(sel)
	p.out.Sel = sel
	return &p.out, nil
}

// gatherColumn gathers output column i, unless it is unused.
func (p *prober) gatherColumn(i int, c *batch.Vector, rows []int32) *batch.Vector {
	if p.join.node.Kind.Pairs() && !p.join.used[i] {
		return batch.NewConst(schema.NullValue(p.join.fields[i].Type), len(rows))
	}
	return c.Gather(rows)
}

// collectPairs fills probeRows and buildRows and advances the cursor.
func (p *prober) collectPairs() {
	p.probeRows, p.buildRows = p.probeRows[:0], p.buildRows[:0]
	limit := p.join.rt.Env.Debug.BatchRows
	for ; p.row < p.in.NumSelected(); p.row++ {
		r := p.selectedRow(p.row)
		g := p.group[r]
		if g < 0 {
			continue
		}

		from, to := int(p.table.groupStart[g])+p.matchPos, int(p.table.groupStart[g+1])
		n := min(to-from, limit-len(p.probeRows))
		for _, row := range p.table.groupRows[from : from+n] {
			p.probeRows, p.buildRows = append(p.probeRows, r), append(p.buildRows, row)
		}

		if p.matchPos += n; from+n < to {
			return
		}
		p.matchPos = 0
	}
	p.stage = probeFinish
}

func (p *prober) selectedRow(i int) int32 {
	if p.in.Sel != nil {
		return p.in.Sel[i]
	}
	return int32(i)
}

// finishBatch emits the probe rows that the join kind calls for once all pairs are known.
func (p *prober) finishBatch() *batch.Batch {
	kind := p.join.node.Kind
	direct := p.oneToOne()
	p.rows = p.rows[:0]
	for i := range p.in.NumSelected() {
		r := p.selectedRow(i)
		if p.emitsRow(kind, r, direct) {
			p.rows = append(p.rows, r)
		}
	}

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

func (p *prober) emitsRow(kind fragment.JoinKind, r int32, direct bool) bool {
	found := p.group[r] >= 0
	if p.cond != nil {
		found = p.matched[r] == 1
	}

	switch kind {
	case fragment.InnerJoin:
		return direct && found
	case fragment.LeftJoin:
		return direct || !found
	case fragment.SemiJoin:
		return found
	case fragment.NotInJoin:
		if p.table.empty {
			return true
		}
		return !found && !p.table.hadNullKey && p.nullKey[r] == 0
	}
	return !found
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

	at, missing := make([]int32, p.in.Len), false
	for _, r := range p.rows {
		if g := p.group[r]; g >= 0 {
			at[r] = p.table.groupRows[g]
			if p.marks != nil {
				p.marks[at[r]] = 1
			}
		} else {
			missing = true
		}
	}

	for i, c := range p.table.cols {
		if !p.join.used[len(p.in.Cols)+i] || c.AllNull() {
			out[i] = p.nullColumn(i)
			continue
		}
		out[i] = c.Gather(at)
		if missing {
			out[i].Valid = p.nullUnmatched(out[i].Valid)
		}
	}
	return out
}

// nullUnmatched marks the rows without a match as NULL.
func (p *prober) nullUnmatched(valid []byte) []byte {
	if valid == nil {
		valid = make([]byte, p.in.Len)
		for i := range valid {
			valid[i] = 1
		}
	}
	for _, r := range p.rows {
		if p.group[r] < 0 {
			valid[r] = 0
		}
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
