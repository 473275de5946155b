package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// locator recovers source positions, which Vitess's tree lacks, and records the first conversion error.
//
// The converters visit names and literals in source order, so the n-th visit of a word is its n-th token. In SELECT a,
// b FROM t WHERE a > 1 the word "a" has tokens 1 and 7: the select list gets 1 and WHERE gets 7.
type locator struct {
	src     *lex.Source
	words   map[string][]int // unvisited token indexes by tokenKey
	selects []int            // token indexes of SELECT, in order
	err     error            // the first failure
}

func newLocator(s *lex.Source) *locator {
	l := &locator{src: s, words: make(map[string][]int, len(s.Tokens))}
	for i, t := range s.Tokens {
		if t.Type == vt.SELECT {
			l.selects = append(l.selects, i)
		}
		if k := tokenKey(t); k != "" {
			l.words[k] = append(l.words[k], i)
		}
	}
	return l
}

// tokenKey returns the lookup key of a token. A prefix separates strings, parameters and variables from words.
func tokenKey(t lex.Token) string {
	switch t.Type {
	case vt.STRING, vt.NCHAR_STRING, vt.HEX, vt.BIT_LITERAL:
		return "'" + t.Value
	case vt.VALUE_ARG:
		return ":" + strings.TrimPrefix(t.Value, ":")
	case vt.AT_ID:
		return "@" + strings.ToLower(t.Value)
	case vt.AT_AT_ID:
		_, name := variableScope(t.Value)
		return "@@" + name
	}
	return strings.ToLower(t.Value)
}

// variableScope splits the scope from a system variable's name and lower-cases the name.
func variableScope(name string) (global bool, plain string) {
	name = strings.ToLower(name)
	scope, plain, ok := strings.Cut(name, ".")
	if !ok {
		return false, name
	}
	return scope == "global" || strings.HasPrefix(scope, "persist"), plain
}

// nextToken returns the next unvisited token with the given key. The last one is never used up.
func (l *locator) nextToken(key string) (lex.Token, bool) {
	list := l.words[key]
	if len(list) == 0 {
		return lex.Token{}, false
	}
	if len(list) > 1 {
		l.words[key] = list[1:]
	}
	return l.src.Tokens[list[0]], true
}

// visit visits an identifier or a function name.
func (l *locator) visit(s string) Pos {
	if t, ok := l.nextToken(strings.ToLower(s)); ok {
		return t.Pos()
	}
	return Pos{}
}

func (l *locator) visitAll(list vt.Columns) []string {
	var out []string
	for _, n := range list {
		l.visit(n.String())
		out = append(out, n.String())
	}
	return out
}

func (l *locator) addAliases(names ...string) { l.src.Aliases = append(l.src.Aliases, names...) }

// visitAlias visits an alias, which may have been written as a string.
func (l *locator) visitAlias(s string) string {
	if s == "" {
		return ""
	}
	l.addAliases(s)
	if !l.visit(s).Known() {
		l.nextToken("'" + s)
	}
	return s
}

// qualified visits database.table and returns the position of the table.
func (l *locator) qualified(database, table string) Pos {
	if database != "" {
		l.visit(database)
	}
	return l.visit(table)
}

// verbPos returns the position of the statement's first token.
func (l *locator) verbPos() Pos { return l.src.Tokens[0].Pos() }

// fail records the first error.
func (l *locator) fail(err error) {
	if l.err == nil {
		l.err = err
	}
}

func (l *locator) unsupportedAt(p Pos, what, hint string) {
	e := lex.Errorf(l.src.Text, p, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: %s", what)
	if hint != "" {
		e.Hint = hint
	}
	l.fail(e)
}

// itemSpans returns the source range of each item in the next select list, because MySQL names a column after its
// expression as written. It also sets q.Pos.
func (l *locator) itemSpans(q *Select) []Pos {
	if len(l.selects) == 0 {
		return nil
	}

	at := l.selects[0]
	l.selects = l.selects[1:]
	q.Pos = l.src.Tokens[at].Pos()
	i := at + 1
	for i < len(l.src.Tokens) && isSelectOption(l.src.Tokens[i].Type) {
		i++
	}

	var spans []Pos
	depth, start := 0, i
	flush := func(end int) {
		if end > start {
			from := l.src.Tokens[start].Start
			spans = append(spans, Pos{Offset: from, Length: l.src.Tokens[end-1].End - from})
		}
		start = end + 1
	}
	for ; i < len(l.src.Tokens); i++ {
		switch t := l.src.Tokens[i]; {
		case t.Type == '(':
			depth++
		case t.Type == ')':
			if depth--; depth < 0 {
				flush(i)
				return spans
			}
		case depth == 0 && t.Type == ',':
			flush(i)
		case depth == 0 && endsSelectList(t.Type):
			flush(i)
			return spans
		}
	}
	flush(i)
	return spans
}

func isSelectOption(typ int) bool {
	switch typ {
	case vt.DISTINCT, vt.DISTINCTROW, vt.ALL, vt.SQL_NO_CACHE, vt.SQL_CACHE, vt.SQL_CALC_FOUND_ROWS, vt.STRAIGHT_JOIN:
		return true
	}
	return false
}

func endsSelectList(typ int) bool {
	switch typ {
	case vt.FROM, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT, vt.UNION, vt.INTO, vt.WINDOW, vt.FOR, vt.EXCEPT:
		return true
	}
	return false
}

// separator returns the string of a SEPARATOR clause. Vitess stores the whole clause as text, with its quotes escaped.
func (l *locator) separator(clause string) string {
	if clause == "" {
		return vt.GroupConcatDefaultSeparator
	}
	if t, ok := l.nextToken("separator"); ok {
		for i := range l.src.Tokens {
			if l.src.Tokens[i].Start > t.Start && l.src.Tokens[i].Type == vt.STRING {
				l.nextToken("'" + l.src.Tokens[i].Value)
				return l.src.Tokens[i].Value
			}
		}
	}
	return strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(clause), "separator '"), "'")
}
