package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr/like"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// likeNode matches a column against a constant pattern. If most rows are selected, 'abc%' is compared one word per row
// and '%abc%' is searched for in the batch's text buffer as a whole.
type likeNode struct {
	*rowNode
	m        *like.Matcher
	finder   *kernel.Finder
	prefix   []byte
	isPrefix bool
	suffix   []byte // of '%abc'
	sel      []int32
}

// constantMatcher returns nil unless the pattern and escape of a LIKE are valid constants.
func constantMatcher(c *Call) *like.Matcher {
	escape := "\\"
	for i, e := range c.Operands[1:] {
		l, ok := e.(*Literal)
		if !ok || l.Value.Null || l.Value.Type.Class() != schema.ClassBytes {
			return nil
		}
		if i == 1 {
			escape = l.Value.S
		}
	}

	m, err := like.Compile(c.Operands[1].(*Literal).Value.S, escape)
	if err != nil {
		return nil // the row function reports it if a row gets that far
	}
	return m
}

// newLikeNode returns nil unless the call has a constantMatcher.
func newLikeNode(c *Call, slow *rowNode) *likeNode {
	m := constantMatcher(c)
	if m == nil {
		return nil
	}

	n := &likeNode{rowNode: slow, m: m}
	n.prefix, n.isPrefix = m.AsPrefix()
	if literal, ok := m.AsSuffix(); ok {
		n.suffix = literal
	}
	if literal, ok := m.AsSubstring(); ok {
		n.finder = kernel.NewFinder(literal)
	}
	return n
}

// selected lists the rows of a flat column of texts that match.
func (n *likeNode) selected(v *batch.Vector, rows, dst []int32) ([]int32, error) {
	if n.stop != nil {
		if err := n.stop(); err != nil {
			return dst, err
		}
	}

	begin := len(dst)
	switch most := rows == nil || 2*len(rows) > v.Len; {
	case most && n.isPrefix:
		dst = within(kernel.SelectPrefix(dst, v.Data, v.Off[:v.Len+1], n.prefix), begin, rows, v.Len)
	case most && n.finder != nil:
		dst = within(n.finder.Select(dst, v.Data, v.Off[:v.Len+1]), begin, rows, v.Len)
	case len(n.suffix) > 0:
		dst = n.selectSuffix(dst, v, rows)
	case rows == nil:
		for i := range int32(v.Len) {
			if n.m.Match(v.Data[v.Off[i]:v.Off[i+1]]) {
				dst = append(dst, i)
			}
		}
	default:
		for _, i := range rows {
			if n.m.Match(v.Data[v.Off[i]:v.Off[i+1]]) {
				dst = append(dst, i)
			}
		}
	}

	return withoutNullRows(dst, begin, v.Valid), nil
}

// within keeps those of matches[begin:] that are listed in rows, of which nil means all. Opt-outs take a few rows out
// of nearly every batch.
func within(matches []int32, begin int, rows []int32, length int) []int32 {
	if rows == nil || len(rows) == length {
		return matches
	}
	kept, k := matches[:begin], 0
	for _, row := range matches[begin:] {
		k = max(k, int(row)-(length-len(rows))) // at most so many are missing before it
		for k < len(rows) && rows[k] < row {
			k++
		}
		if k < len(rows) && rows[k] == row {
			kept = append(kept, row)
		}
	}
	return kept
}

// selectSuffix compares the last byte first, which rules out most texts without a call.
func (n *likeNode) selectSuffix(dst []int32, v *batch.Vector, rows []int32) []int32 {
	if rows == nil {
		rows = kernel.FirstRows(v.Len)
	}
	last := n.suffix[len(n.suffix)-1]
	for _, i := range rows {
		text := v.Data[v.Off[i]:v.Off[i+1]]
		if len(text) > 0 && text[len(text)-1] == last && bytes.HasSuffix(text, n.suffix) {
			dst = append(dst, i)
		}
	}
	return dst
}

func (n *likeNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	v, err := n.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc == batch.Flat {
		return n.selected(v, rows, dst)
	}
	if v, err = n.evalWith(b, rows, v); err != nil {
		return nil, err
	}
	return selectTrue(v, rows, dst), nil
}

func (n *likeNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc != batch.Flat {
		return n.evalWith(b, rows, v)
	}

	sel, err := n.selected(v, rows, n.sel[:0])
	if err != nil {
		return nil, err
	}

	n.sel = sel
	out := n.buf.reset(n.typ, b.Len)
	clear(out.I)
	for _, i := range sel {
		out.I[i] = 1
	}

	if v.Valid != nil {
		n.buf.valid = append(n.buf.valid[:0], v.Valid[:v.Len]...)
		out.Valid = n.buf.valid
	}
	return out, nil
}
