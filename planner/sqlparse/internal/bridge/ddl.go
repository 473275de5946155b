package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// extractLayout parses and removes the layout clauses of CREATE TABLE. The grammar's own PARTITION BY has a different
// syntax.
func (ed *editor) extractLayout(end int, layout *TableKeys) error {
	if ed.src.CreatesTable() == 0 {
		return nil
	}

	depth := 0
	for i := 0; i < end; i++ {
		switch {
		case ed.in.typeAt(i) == '(':
			depth++
		case ed.in.typeAt(i) == ')':
			depth--
		case depth > 0:
		case (ed.in.hasWords(i, "PARTITION", "BY") || ed.in.hasWords(i, "PARTITIONED", "BY")) &&
			ed.in.typeAt(i+2) == '(':
			i = ed.layoutList(i, i+2, &layout.PartitionBy)
		case (ed.in.hasWords(i, "ORDER", "BY") || ed.in.hasWords(i, "SORTED", "BY")) && ed.in.typeAt(i+2) == '(':
			i = ed.layoutList(i, i+2, &layout.SortBy)
		case ed.in.hasWords(i, "ORDER", "BY"):
			return ed.src.Invalidf(ed.src.Tokens[i].Pos(), "syntax-error", 1064,
				"the sort key of a table must be in parentheses").WithHint("write ORDER BY (a, b)")
		}
	}
	return nil
}

// layoutList reads the elements of one clause, which begins at from, and returns its last token.
func (ed *editor) layoutList(from, open int, into *[]TableKey) int {
	depth, start := 0, open+1
	for i := open; i < len(ed.src.Tokens); i++ {
		switch ed.in.typeAt(i) {
		case '(':
			depth++
			continue
		case ')':
			depth--
		case ',':
		default:
			continue
		}

		if depth > 1 || depth == 1 && ed.in.typeAt(i) == ')' {
			continue
		}
		if i > start {
			first, last := ed.src.Tokens[start], ed.src.Tokens[i-1]
			text := ed.src.Text[first.Start:last.End]
			if start == i-1 {
				text = first.Value // without its quotes
			}
			*into = append(*into, TableKey{
				lex.Pos{Offset: first.Start, Length: last.End - first.Start}, strings.ReplaceAll(text, "`", ""),
			})
		}

		if start = i + 1; depth == 0 {
			ed.drop(from, i)
			return i
		}
	}
	return len(ed.src.Tokens) // unbalanced; the parser reports it
}

// extractModifiers removes the words between CREATE and TABLE, except for TEMPORARY, which the grammar knows.
func (ed *editor) extractModifiers(keys *TableKeys) {
	for i := 1; i < ed.src.CreatesTable(); i++ {
		switch strings.ToUpper(ed.src.RawAt(i)) {
		case "REPLACE":
			keys.Replace = true
		case "TEMPORARY", "TEMP":
			ed.replace(i, "TEMPORARY")
			continue
		case "REFERENCE":
			keys.Reference = new(true)
		}
		ed.drop(i, i)
	}
}

// extractReference removes the words with which ALTER TABLE makes a table a reference table or an ordinary one, and
// returns which. It returns nil if there are none.
func (ed *editor) extractReference() *bool {
	verb := 3 // ALTER TABLE name SET
	if ed.in.typeAt(verb) == '.' {
		verb += 2
	}
	reference := ed.in.hasWords(verb, "SET", "REFERENCE")
	if !ed.in.hasWords(0, "ALTER", "TABLE") || len(ed.src.Tokens) != verb+2 ||
		!reference && !ed.in.hasWords(verb, "UNSET", "REFERENCE") {
		return nil
	}
	ed.drop(verb, verb+1)
	return &reference
}

// TableKeys holds the clauses of CREATE and ALTER TABLE that MySQL lacks.
type TableKeys struct {
	PartitionBy, SortBy []TableKey
	Reference           *bool
	Replace             bool
}

// TableKey is a column, or a transform of one such as month(b).
type TableKey struct {
	lex.Pos
	Name string
}

// skipDDL returns the first token of the query inside a DDL statement. Most keywords mean something else in DDL, so
// only names and column types are rewritten there.
func (r *rewriter) skipDDL() int {
	switch r.in.typeAt(0) {
	case vt.CREATE, vt.ALTER, vt.DROP, vt.SHOW, vt.USE, vt.DESC, vt.DESCRIBE:
	default:
		return 0
	}

	for i := range r.src.Tokens {
		if r.in.typeAt(i) == vt.SELECT || r.in.typeAt(i) == vt.AS && r.in.startsQuery(i+1) {
			return i
		}
		if r.in.typeAt(i) == vt.ID {
			r.out.quoteName(i)
		}
		r.rewriteColumnType(i)
	}
	return len(r.src.Tokens)
}

// rewriteColumnType translates a column type from another dialect at token i: STRING, DOUBLE PRECISION or TIMESTAMP
// WITH TIME ZONE.
func (r *rewriter) rewriteColumnType(i int) {
	before := r.in.typeAt(i - 2)
	if w := r.in.wordAt(i - 2); i < 2 || !r.cur.isName(i-1) ||
		before != '(' && before != ',' && w != "COLUMN" && w != "ADD" && w != "MODIFY" {
		return
	}

	switch r.in.words[i] {
	case "STRING":
		if r.in.typeAt(i+1) != '(' {
			r.out.replace(i, "TEXT")
		}
	case "DOUBLE":
		if r.in.wordAt(i+1) == "PRECISION" {
			r.out.drop(i+1, i+1)
		}
	case "TIMESTAMP":
		if w := r.in.wordAt(i + 1); (w == "WITH" || w == "WITHOUT") && r.in.hasWords(i+2, "TIME", "ZONE") {
			r.out.drop(i+1, i+3)
		}
	}
}
