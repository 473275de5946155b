package bridge

import "github.com/assaydb/assay/planner/sqlparse/internal/lex"

// rewriter drives the pass over the tokens and holds the rules for clauses.
type rewriter struct {
	src   *lex.Source
	in    *lookahead
	out   *editor
	cur   *cursor
	exprs exprRewriter

	openAsof map[int]bool // the JOIN tokens of ASOF joins whose condition has not come yet
}

// exprRewriter holds the rules for expressions: calls, casts, intervals, operators and window frames. They never call
// the rules for clauses.
type exprRewriter struct {
	src *lex.Source
	in  *lookahead
	out *editor
	cur *cursor
}

func newRewriter(src *lex.Source) *rewriter {
	in := newLookahead(src)
	out := &editor{src: src, in: in, edits: map[int]*lex.Edit{}}
	cur := &cursor{src: src, in: in, out: out, scopes: []scope{newScope(0, -1)}}
	return &rewriter{src: src, in: in, out: out, cur: cur, exprs: exprRewriter{src: src, in: in, out: out, cur: cur}}
}
