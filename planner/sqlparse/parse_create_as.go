package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// createFromQuery parses what MySQL allows, and the grammar does not, in a CREATE TABLE without columns:
//
//	CREATE TEMPORARY TABLE t (INDEX (a)) ENGINE = MEMORY (SELECT ...)
//
// It blanks the indexes, the options and the parentheses. It returns nil if there are none.
func (p *scriptParser) createFromQuery() (Statement, error) {
	s, tableAt := p.src, p.src.CreatesTable()
	if !p.skipToDefinition() {
		return nil, nil
	}

	var comment *string
	from, ignored, collation := p.at, []string(nil), ""
	if p.skipIndexes(strings.Contains(strings.ToUpper(s.Text[s.Tokens[0].End:s.Tokens[tableAt].Start]), "TEMP")) {
		ignored = append(ignored, "INDEX and keys (duplicates are accepted)")
	}
	for p.accept("DEFAULT"); ; p.accept("DEFAULT") {
		option := strings.ToUpper(s.RawAt(p.at))
		if !p.accept("ENGINE", "CHARACTER SET", "CHARSET", "COLLATE", "COMMENT") {
			break
		}
		p.accept("=")
		if option == "COMMENT" {
			comment = new(p.text())
			continue
		}
		if option == "COLLATE" {
			collation = collationName(s.RawAt(p.at))
		} else {
			ignored = append(ignored, option)
		}
		p.name()
	}

	text, last := []byte(s.Text), len(s.Tokens)-1
	blank := func(first, end int) {
		for _, t := range s.Tokens[first:end] {
			copy(text[t.Start:], strings.Repeat(" ", t.End-t.Start))
		}
	}
	blank(from, p.at)
	switch next := s.TypeAt(p.at); {
	case next == '(' && s.TypeAt(p.at+1) == vt.SELECT && p.closingParenthesis() == last:
		blank(p.at, p.at+1)
		blank(last, last+1)
	case p.at == from || next != vt.AS && next != vt.SELECT:
		return nil, nil
	}
	return parseEdited(s, string(text), func(n *CreateTable) {
		n.Ignored, n.Comment, n.Collation = append(n.Ignored, ignored...), comment, collation
	})
}

// skipIndexes skips a list in parentheses if it has nothing but indexes.
func (p *scriptParser) skipIndexes(alsoUnique bool) bool {
	end, depth := p.closingParenthesis(), 0
	for i := p.at; i < end; i++ {
		switch p.src.TypeAt(i) {
		case '(':
			depth++
		case ')':
			depth--
		}
		if i == p.at || depth == 1 && p.src.TypeAt(i) == ',' {
			word := strings.ToUpper(p.src.RawAt(i + 1))
			if word != "INDEX" && word != "KEY" && (!alsoUnique || word != "PRIMARY" && word != "UNIQUE") {
				return false
			}
		}
	}
	p.at = max(p.at, end+1)
	return end >= 0
}

// closingParenthesis returns the token that closes the current one, or -1.
func (p *scriptParser) closingParenthesis() int {
	depth := 0
	for i := p.at; p.src.TypeAt(p.at) == '(' && i < len(p.src.Tokens); i++ {
		switch p.src.TypeAt(i) {
		case '(':
			depth++
		case ')':
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return -1
}
