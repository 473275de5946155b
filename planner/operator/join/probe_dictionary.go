package join

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// matchDictionary sets p.entries and returns true if the current batch can be joined by dictionary code.
func (p *prober) matchDictionary() bool {
	p.entries = nil
	kind := p.join.node.Kind
	if len(p.keys.vecs) > 1 || p.table.rows == 0 || p.marks != nil {
		return false
	}
	if p.join.rt.Env.Debug.NoJoinCodes || kind == fragment.AntiJoin || kind == fragment.NotInJoin {
		return false
	}

	switch v := p.onlyKey(); {
	case len(p.keys.vecs) == 0:
		p.entries = newDictMatches([]int32{0}, len(p.table.cols))
	case v.Enc == batch.Dict:
		p.entries = p.dicts.get(v.Dict, p.in.NumSelected(), p.table, &p.keys)
	case v.Enc == batch.Const:
		p.entries = newDictMatches([]int32{-1}, len(p.table.cols))
		if !v.IsNull(0) {
			one := *v
			one.Len = 1
			p.entries = newDictMatches(p.keys.lookup(&one, p.table), len(p.table.cols))
		}
	}
	wayJoinCodes.HitIf(p.entries != nil)
	return p.entries != nil
}

// onlyKey returns the key of the current batch. Without one, all rows match alike, as if it were a constant.
func (p *prober) onlyKey() *batch.Vector {
	if len(p.keys.vecs) == 0 {
		return &batch.Vector{Enc: batch.Const, Len: p.in.Len}
	}
	return p.keys.vecs[0]
}

// finishByCodes is finishBatch after a successful matchDictionary.
func (p *prober) finishByCodes() *batch.Batch {
	v, sel := p.onlyKey(), p.in.Sel
	switch {
	case p.join.node.Kind == fragment.LeftJoin:
	case v.Enc == batch.Const:
		if !p.entries.allFound {
			return nil
		}
	case !p.entries.allFound || v.Valid != nil:
		p.rows = p.entries.selectMatched(p.rows[:0], v, sel)
		if len(p.rows) == 0 {
			return nil
		}
		if sel = p.rows; len(sel) == p.in.Len {
			sel = nil
		}
	}

	p.out = batch.Batch{Len: p.in.Len, Sel: sel, Cols: p.in.Cols}
	if p.join.node.Kind.Pairs() {
		p.out.Cols = append(append(p.cols[:0], p.in.Cols...), p.buildColumnsByCodes(v)...)
		p.cols = p.out.Cols
	}
	return &p.out
}

// buildColumnsByCodes returns the build columns aligned with the probe batch. In an inner join, unmatched rows are
// deselected and hold arbitrary values.
func (p *prober) buildColumnsByCodes(v *batch.Vector) []*batch.Vector {
	out := make([]*batch.Vector, len(p.table.cols))
	p.matchRows = p.matchRows[:0]
	for i, c := range p.table.cols {
		switch {
		case !p.join.used[len(p.in.Cols)+i] || c.AllNull():
			out[i] = p.nullColumn(i)
		case v.Enc == batch.Const:
			out[i] = p.nullColumn(i)
			if p.entries.allFound {
				out[i] = batch.NewConst(c.Value(int(p.entries.row[0])), p.in.Len)
			}
		default:
			out[i] = p.buildColumnByCodes(v, i)
		}
	}
	return out
}

// buildColumnByCodes returns build column i. It preserves a dictionary, so that grouping by the column translates each
// entry only once.
func (p *prober) buildColumnByCodes(v *batch.Vector, i int) *batch.Vector {
	c := p.table.cols[i]
	var out *batch.Vector
	if c.Enc == batch.Dict {
		out = &batch.Vector{Type: c.Type, Enc: batch.Dict, Len: p.in.Len, Dict: c.Dict, Codes: p.codeBuffer(i)}
		out.Ends = kernel.Recode(out.Codes, p.entryCodes(i), v)
	} else {
		if len(p.matchRows) != p.in.Len {
			p.matchRows = sized32(p.matchRows, p.in.Len)
			kernel.Recode(p.matchRows, p.entries.row, v)
		}
		out = c.GatherInto(&p.buffers[len(p.in.Cols)+i], p.matchRows)
	}

	if out.Valid = p.entryValid(v, i); out.Valid != nil && out.Enc == batch.Dict {
		out.Ends = nil
	}
	return out
}

// entryCodes returns, for each entry, the code of its match in build column i.
func (p *prober) entryCodes(i int) []int32 {
	e := p.entries
	if e.codes[i] == nil {
		e.codes[i] = make([]int32, len(e.row))
		batch.Take(e.codes[i], p.table.cols[i].Codes, e.row)
	}
	return e.codes[i]
}

// entryValid returns the validity of build column i by probe row, or nil if no selected row is NULL.
func (p *prober) entryValid(v *batch.Vector, i int) []byte {
	e, c := p.entries, p.table.cols[i]
	left := p.join.node.Kind == fragment.LeftJoin
	if c.Valid == nil && (!left || e.allFound && v.Valid == nil) {
		return nil
	}
	if e.valid[i] == nil {
		e.valid[i] = make([]byte, len(e.row))
		for k, r := range e.row {
			e.valid[i][k] = e.found[k]
			if c.Valid != nil {
				e.valid[i][k] &= c.Valid[r]
			}
		}
	}

	out := make([]byte, p.in.Len)
	batch.Take(out, e.valid[i], v.Codes[:p.in.Len])
	if v.Valid != nil {
		out = kernel.MergeValid(out, out, v.Valid[:p.in.Len])
	}
	return out
}

// codeBuffer returns a buffer for the codes of build column i, valid until the next batch.
func (p *prober) codeBuffer(i int) []int32 {
	for len(p.codes) <= i {
		p.codes = append(p.codes, nil)
	}
	p.codes[i] = sized32(p.codes[i], p.in.Len)
	return p.codes[i]
}

func sized32(s []int32, n int) []int32 {
	if cap(s) < n {
		s = make([]int32, max(n, batch.MaxRows))
	}
	return s[:n]
}
