package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Layout is the partitioning and sort order of a new table, as SHOW CREATE TABLE prints them:
//
//	CREATE TABLE t (a TEXT, b DATETIME) PARTITION BY (a, month(b)) ORDER BY (a, b)
type Layout struct {
	PartitionBy []Name // columns, or transforms of them: month(b)
	SortBy      []Name
}

// extractLayout parses and removes the layout clauses of CREATE TABLE. The grammar's own PARTITION BY has a different syntax.
func (b *bridge) extractLayout(end int) error {
	if b.typeAt(0) != vt.CREATE || b.typeAt(1) != vt.TABLE {
		return nil
	}
	depth := 0
	for i := 0; i < end; i++ {
		switch {
		case b.typeAt(i) == '(':
			depth++
		case b.typeAt(i) == ')':
			depth--
		case depth > 0:
		case (b.hasWords(i, "PARTITION", "BY") || b.hasWords(i, "PARTITIONED", "BY")) && b.typeAt(i+2) == '(':
			i = b.layoutList(i, i+2, &b.layout.PartitionBy)
		case (b.hasWords(i, "ORDER", "BY") || b.hasWords(i, "SORTED", "BY")) && b.typeAt(i+2) == '(':
			i = b.layoutList(i, i+2, &b.layout.SortBy)
		case b.hasWords(i, "ORDER", "BY"):
			return b.invalidf(b.tokens[i].pos(), "syntax-error", 1064, "the sort key of a table must be in parentheses").WithHint("write ORDER BY (a, b)")
		}
	}
	return nil
}

// layoutList reads the elements of one clause, which begins at from, and returns its last token.
func (b *bridge) layoutList(from, open int, into *[]Name) int {
	depth, start := 0, open+1
	for i := open; i < len(b.tokens); i++ {
		switch b.typeAt(i) {
		case '(':
			depth++
			continue
		case ')':
			depth--
		case ',':
		default:
			continue
		}
		if depth > 1 || depth == 1 && b.typeAt(i) == ')' {
			continue
		}
		if i > start {
			first, last := b.tokens[start], b.tokens[i-1]
			text := b.text[first.start:last.end]
			if start == i-1 {
				text = first.Value // without its quotes
			}
			*into = append(*into, Name{Pos{first.start, last.end - first.start}, strings.ReplaceAll(text, "`", "")})
		}
		if start = i + 1; depth == 0 {
			b.drop(from, i)
			return i
		}
	}
	return len(b.tokens) // unbalanced; the parser reports it
}
