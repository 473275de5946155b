package sqlparse

import (
	"cmp"
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// Amendment is a change to the text of a query, which keeps its spelling and its comments. All but Replacements
// concern its outermost SELECT.
type Amendment struct {
	Replacements []Replacement
	Items, Keys  []string // for the ends of the select list and of GROUP BY, so that ordinals keep their meaning
	Conditions   []string // that WHERE must meet too
}

// Replacement is the new text for a range of bytes.
type Replacement struct {
	Pos
	Text string
}

// Amend returns the changed text. It reports false if the query is not one SELECT with a FROM, or if replacements
// overlap. The result may be invalid, so the caller must parse it.
func Amend(text string, options Options, a Amendment) (string, bool) {
	edits := slices.Clone(a.Replacements)
	if len(a.Items)+len(a.Keys)+len(a.Conditions) > 0 {
		s, err := lex.NewSource(text, options)
		if err != nil || s.Tokenize() != nil {
			return "", false
		}
		c, ok := findClauses(s)
		if !ok {
			return "", false
		}
		edits = append(edits, c.insertions(s, a)...)
	}

	// An insertion precedes a replacement that begins at the same place.
	slices.SortStableFunc(edits, func(a, b Replacement) int { return cmp.Or(a.Offset-b.Offset, a.Length-b.Length) })
	var out strings.Builder
	copied := 0
	for _, e := range edits {
		if e.Offset < copied || e.Offset+e.Length > len(text) {
			return "", false
		}
		out.WriteString(text[copied:e.Offset])
		out.WriteString(e.Text)
		copied = e.Offset + e.Length
	}
	return out.String() + text[copied:], true
}

// clauses has the indexes of the tokens that begin the parts of a SELECT. An absent part begins where the next does.
type clauses struct{ from, where, groupBy, rest int }

func findClauses(s *lex.Source) (c clauses, ok bool) {
	depth := 0
	for i, t := range s.Tokens {
		switch t.Type {
		case '(':
			depth++
		case ')':
			depth--
		}
		if depth > 0 || s.TypeAt(max(i-1, 0)) == '.' {
			continue
		}

		switch word := s.UpperWord(t); {
		case word == "UNION" || word == "INTERSECT" || word == "EXCEPT" && c.from > 0:
			return c, false
		case word == "FROM" && s.TypeAt(max(i-1, 0)) != vt.DISTINCT:
			c.from = cmp.Or(c.from, i)
		case c.from == 0 || c.rest > 0:
		case word == "WHERE":
			c.where = i
		case word == "GROUP":
			c.groupBy = i
		case slices.Contains([]string{"HAVING", "WINDOW", "QUALIFY", "ORDER", "LIMIT", "OFFSET", "FETCH"}, word):
			c.rest = i
		}
	}

	c.rest = cmp.Or(c.rest, len(s.Tokens))
	c.groupBy = cmp.Or(c.groupBy, c.rest)
	c.where = cmp.Or(c.where, c.groupBy)
	return c, c.from > 0
}

func (c clauses) insertions(s *lex.Source, a Amendment) (edits []Replacement) {
	insertBefore := func(token int, text string) {
		edits = append(edits, Replacement{Pos{Offset: s.Tokens[token-1].End}, text})
	}

	if len(a.Items) > 0 {
		insertBefore(c.from, ", "+strings.Join(a.Items, ", "))
	}

	switch conditions := strings.Join(a.Conditions, " AND "); {
	case conditions == "":
	case c.where == c.groupBy:
		insertBefore(c.groupBy, " WHERE "+conditions)
	case slices.ContainsFunc(s.Tokens[c.where:c.groupBy], bindsLooserThanAnd):
		edits = append(edits, Replacement{Pos{Offset: s.Tokens[c.where+1].Start}, "("})
		insertBefore(c.groupBy, ") AND "+conditions)
	default:
		insertBefore(c.groupBy, " AND "+conditions)
	}

	switch keys := strings.Join(a.Keys, ", "); {
	case keys == "":
	case c.groupBy == c.rest:
		insertBefore(c.rest, " GROUP BY "+keys)
	default:
		insertBefore(c.rest, ", "+keys)
	}
	return edits
}

func bindsLooserThanAnd(t lex.Token) bool { return t.Type == vt.OR || t.Type == vt.XOR }
