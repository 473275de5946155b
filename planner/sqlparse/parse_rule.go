package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/raft/access"
)

// rowPolicy reads name ON table [AS PERMISSIVE | RESTRICTIVE] [FOR SELECT] [TO audience] USING condition.
func (p *accessParser) rowPolicy(n *PutRule) Statement {
	rule := &access.RowPolicy{Name: p.name()}
	p.expect("ON")
	n.RowPolicy, rule.Table.Name = rule, p.table()
	if n.Create {
		readKind := func() { // it precedes USING in Postgres, and follows it in ClickHouse
			rule.Restrictive = rule.Restrictive || !p.accept("AS PERMISSIVE") && p.accept("AS RESTRICTIVE")
		}
		readKind()
		p.accept("FOR SELECT")
		rule.Audience = p.audienceAround(func() {
			p.using(rule)
			readKind()
		})
	}
	return n
}

// using reads a condition into the form that every release knows if it fits, and otherwise keeps its SQL.
func (p *accessParser) using(rule *access.RowPolicy) {
	start, enclosed := p.at, p.src.TypeAt(p.at) == '('
	for depth := 0; !p.done(); p.at++ {
		word := strings.ToUpper(p.src.RawAt(p.at))
		if depth == 0 && (word == "TO" || word == "AS") {
			break
		}
		enclosed = enclosed && (depth > 0 || p.at == start)
		depth += map[string]int{"(": 1, ")": -1}[word]
	}
	if p.at == start {
		p.fail("a condition")
		return
	}

	simple := &accessParser{wordReader: &wordReader{src: p.src, at: start}}
	if conditions := simple.conditions(); simple.err == nil && simple.at == p.at {
		rule.Conditions = conditions
		return
	}

	tokens := p.src.Tokens[start:p.at]
	if enclosed && len(tokens) > 2 && p.src.TypeAt(p.at-1) == ')' {
		tokens = tokens[1 : len(tokens)-1]
	}
	rule.Using = p.src.Stored(p.src.SpacedComments(tokens[0].Start, tokens[len(tokens)-1].End))
}

// mask reads [name] ON table (column) [TO audience] USING HASH[('label')] | NULL | YEAR | FIRST(n).
func (p *accessParser) mask(n *PutRule) Statement {
	rule := &access.Mask{}
	if !p.accept("ON") {
		rule.Name = p.name()
		p.expect("ON")
	}

	n.Mask, rule.Table.Name = rule, p.table()
	p.expect("(")
	rule.Column.Name = p.name()
	p.expect(")")
	if n.Create {
		rule.Audience = p.audienceAround(func() { rule.Masking, rule.PerSource = p.masking(), p.hashForm() })
	}
	return n
}

// audienceAround reads USING and its body. TO may precede it, as in Postgres, or follow it, as in ClickHouse.
func (p *accessParser) audienceAround(body func()) access.Audience {
	a := p.audience()
	p.expect("USING")
	body()
	if a.To == nil {
		return p.audience()
	}
	return a
}

// audience reads [TO names | PUBLIC | ALL [EXCEPT names]].
func (p *accessParser) audience() (a access.Audience) {
	switch {
	case p.accept("TO ALL"):
		a.To = []string{access.Public}
	case p.accept("TO"):
		a.To = p.names()
	default:
		return a
	}
	if p.accept("EXCEPT") {
		a.Except = p.names()
	}
	return a
}

// hashForm reads [PER SOURCE | WITHOUT SOURCE].
func (p *accessParser) hashForm() *bool {
	if perSource := p.accept("PER SOURCE"); perSource || p.accept("WITHOUT SOURCE") {
		return &perSource
	}
	return nil
}

func (p *accessParser) masking() access.Masking {
	if p.accept("HASH (") {
		defer p.expect(")")
		return access.Masking{Method: access.MaskHash, Label: p.name()}
	}

	for _, method := range []access.MaskMethod{access.MaskHash, access.MaskNull, access.MaskYear} {
		if p.accept(string(method)) {
			return access.Masking{Method: method}
		}
	}
	if !p.accept("FIRST (") {
		p.fail("HASH, NULL, YEAR or FIRST(n)")
	}
	defer p.expect(")")
	return access.Masking{Method: access.MaskFirst, Length: int(p.count())}
}

// conditions reads a conjunction. CheckNesting has bounded the depth of its parentheses.
func (p *accessParser) conditions() (list []access.Condition) {
	for more := true; more; more = p.accept("AND") {
		if p.accept("(") {
			list = append(list, p.conditions()...)
			p.expect(")")
		} else if !p.accept("TRUE", "1 = 1", "1") {
			list = append(list, p.condition())
		}
	}
	return list
}

// condition reads column = | <> | IN | NOT IN values | USER_ATTRIBUTE('name') | CURRENT_USER().
func (p *accessParser) condition() (c access.Condition) {
	if p.src.TypeAt(p.at) == vt.STRING && p.src.RawAt(p.at)[0] == '\'' || p.accept("CURRENT_USER") {
		p.fail("a column")
	}
	c.Column.Name = p.name()
	if c.Not = p.accept("NOT IN", "<>", "!="); !c.Not && !p.accept("IN", "=") {
		p.fail("=, <>, IN or NOT IN after a column")
	}

	isList := p.accept("(")
	switch {
	case p.accept("USER_ATTRIBUTE ("):
		c.Attribute = p.name()
		p.expect(")")
	case p.accept("CURRENT_USER ( )", "CURRENT_USER"):
		c.Attribute = access.NameAttribute
	case isList:
		c.Values = readList(p.wordReader, p.value)
	default:
		c.Values = []string{p.value()}
	}
	if isList {
		p.expect(")")
	}
	return c
}
