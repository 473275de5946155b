package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// editor collects edits by token index. They are applied together at the end, so indexes stay valid during the pass.
type editor struct {
	src   *lex.Source
	in    *lookahead
	edits map[int]*lex.Edit
}

func (ed *editor) editAt(i int) *lex.Edit {
	e := ed.edits[i]
	if e == nil {
		e = &lex.Edit{}
		ed.edits[i] = e
	}
	return e
}

func (ed *editor) isEdited(i int) bool { return ed.edits[i] != nil }

func (ed *editor) insertBefore(i int, text string) {
	ed.editAt(i).Before = append(ed.editAt(i).Before, text)
}

func (ed *editor) insertAfter(i int, text string) {
	ed.editAt(i).After = append(ed.editAt(i).After, text)
}

func (ed *editor) replace(i int, text string) {
	e := ed.editAt(i)
	e.Replacement, e.Replaced = text, true
}

// drop removes tokens [from, to].
func (ed *editor) drop(from, to int) {
	for i := from; i <= to; i++ {
		ed.replace(i, "")
	}
}

// erase drops a token and hides it from the pass over the tokens.
func (ed *editor) erase(i int) {
	ed.drop(i, i)
	ed.src.Tokens[i].Type, ed.in.words[i] = vt.COMMENT, ""
}

// quoteName puts backticks around a double-quoted or non-ASCII name.
func (ed *editor) quoteName(i int) {
	t := ed.src.Tokens[i]
	if c := ed.src.Text[t.Start]; c == '"' ||
		c != '`' && t.Type == vt.ID && strings.ContainsFunc(t.Value, func(r rune) bool { return r >= 0x80 }) {
		ed.replace(i, lex.Backticks(t.Value))
	}
}

func (ed *editor) quoteAll(from, to int) {
	for i := from; i < to; i++ {
		ed.quoteName(i)
	}
}

// quoteVariable is quoteName for a user variable.
func (ed *editor) quoteVariable(i int) {
	t := ed.src.Tokens[i]
	if t.Type != vt.AT_ID {
		return
	}
	if raw := ed.src.Raw(t); raw[1] == '\'' || raw[1] == '"' ||
		strings.ContainsFunc(raw, func(r rune) bool { return r >= 0x80 }) && raw[1] != '`' {
		ed.replace(i, "@"+lex.Backticks(t.Value))
	}
}

// quoteType replaces the type in tokens [from, to] with a string literal.
func (ed *editor) quoteType(from, to int) {
	var out strings.Builder
	for k := from; k <= to; k++ {
		if k > from && ed.in.words[k] != "" {
			out.WriteByte(' ')
		}
		out.WriteString(ed.src.Raw(ed.src.Tokens[k]))
	}
	ed.drop(from, to)
	ed.replace(from, "'"+strings.NewReplacer("'", "''", `\`, `\\`).Replace(out.String())+"'")
}
