package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// textChoice assembles a text column from several, each of which supplies some of the rows. If they are constants or
// have dictionaries, the result has the union of those as its dictionary, so that grouping by it works on codes.
type textChoice struct {
	expr         Expr
	maxTextBytes int // of one batch
	allConstant  bool
	buf          buffer
	codes        []int32  // per row, for a result with a dictionary
	texts        [][]byte // per row, for a flat one; all nil between calls

	sources []choiceSource    // by branch; nil without dictionaries
	union   *batch.Dictionary // nil if the sources have changed
	credit  int               // rows assembled, less the cost of the unions built
}

// choiceSource holds the texts that a branch last had.
type choiceSource struct {
	dict   *batch.Dictionary // nil for a constant
	texts  *batch.Vector
	recode []int32 // per text: its code in the union
}

// An entry of a union costs about as much as the codes save on rowsPerEntry rows.
const (
	rowsPerEntry = 8
	firstCredit  = 1 << 15
	maxCredit    = 1 << 18
)

func newTextChoice(e Expr, branches []Expr, env *Env) textChoice {
	c := textChoice{expr: e, maxTextBytes: batchTextLimit(env), credit: firstCredit}
	if e.Type().Class() != schema.ClassBytes {
		return c
	}

	c.sources, c.allConstant = make([]choiceSource, len(branches)), true
	for k, branch := range branches {
		l, ok := branch.(*Literal)
		if c.allConstant = c.allConstant && ok; ok {
			c.track(k, batch.NewConst(l.Value, 1))
		}
	}
	if env.NoDictionary && !c.allConstant {
		c.sources = nil
	}
	return c
}

// assemble returns a column of n rows that has rows[k] of vecs[k], which is nil if there are none.
func (c *textChoice) assemble(vecs []*batch.Vector, rows [][]int32, n int) (*batch.Vector, error) {
	if !c.prepareUnion(vecs, rows) {
		return c.copyTexts(vecs, rows, n)
	}

	wayChoiceCodes.Hit()
	c.codes = resize(c.codes, n)
	out := &c.buf.vec
	*out = batch.Vector{Type: c.expr.Type(), Enc: batch.Dict, Len: n, Dict: c.union, Codes: c.codes}
	clear(c.codes)
	for k, v := range vecs {
		if v == nil {
			continue
		}
		cell := bindCell(v)
		if !v.AllNull() {
			scatter(c.codes, c.sources[k].recode, cell, rows[k])
		}
		c.buf.scatterValid(out, v, rows[k])
	}
	return out, nil
}

// prepareUnion reports whether c.union has all texts of the vectors. It builds a new one if the rows have paid for it.
func (c *textChoice) prepareUnion(vecs []*batch.Vector, rows [][]int32) bool {
	if c.sources == nil {
		return false
	}
	for k, v := range vecs {
		c.credit = min(c.credit+len(rows[k]), maxCredit)
		if v != nil && !c.track(k, v) {
			return false
		}
	}
	if c.union != nil {
		return true
	}

	entries := 0
	for _, s := range c.sources {
		if s.texts != nil {
			entries += s.texts.Len
		}
	}
	if entries == 0 || entries*rowsPerEntry > c.credit {
		return false
	}
	c.credit -= entries * rowsPerEntry
	c.buildUnion()
	return true
}

// track makes v the source of branch k. It returns false if v has no dictionary.
func (c *textChoice) track(k int, v *batch.Vector) bool {
	switch s := &c.sources[k]; {
	case v.AllNull():
	case v.Enc == batch.Dict:
		if s.dict != v.Dict {
			s.dict, s.texts, c.union = v.Dict, v.Dict.Values, nil
		}
	case v.Enc != batch.Const:
		return false
	case s.dict != nil || s.texts == nil || !bytes.Equal(s.texts.Bytes(0), v.Bytes(0)):
		s.dict, s.texts, c.union = nil, v.Slice(0, 1).Flatten(), nil
	}
	return true
}

func (c *textChoice) buildUnion() {
	union := newCodebook(c.expr.Type())
	for k := range c.sources {
		if s := &c.sources[k]; s.texts != nil {
			s.recode = resize(s.recode, s.texts.Len)
			union.encodeTexts(s.recode, s.texts, kernel.FirstRows(s.texts.Len))
		}
	}
	c.union = union.dictionary()
}

// copyTexts is assemble with a flat result. It finds all texts before it copies any, so that cache misses overlap.
func (c *textChoice) copyTexts(vecs []*batch.Vector, rows [][]int32, n int) (*batch.Vector, error) {
	out, total := c.buf.reset(c.expr.Type(), n), 0
	c.texts = resize(c.texts, n)
	defer clear(c.texts)
	for k, v := range vecs {
		if v == nil {
			continue
		}
		if c.buf.scatterValid(out, v, rows[k]); v.AllNull() {
			continue
		}
		from := bindCell(v)
		for _, r := range rows[k] {
			text := from.textAt(r)
			if v.Valid != nil && !from.fixed {
				text = text[:len(text)*int(v.Valid[r])]
			}
			c.texts[r], total = text, total+len(text)
		}
	}
	if total > c.maxTextBytes {
		return nil, batchTooLarge(c.expr, c.maxTextBytes)
	}

	out.SetTexts(c.texts, total)
	c.buf.retainText(out)
	return out, nil
}
