package access

import (
	"regexp"
	"slices"
	"strings"
)

// Lists returns what a policy reads of other tables.
func (p *RowPolicy) Lists() []Read {
	return slices.DeleteFunc(slices.Clone(p.Reads), func(r Read) bool { return r.Table.ID == p.Table.ID })
}

// ReadsList reports whether a table is one of its lists.
func (p *RowPolicy) ReadsList(table uint32) bool {
	return p.Table.ID != table && slices.ContainsFunc(p.Reads, func(r Read) bool { return r.Table.ID == table })
}

// conditionWord matches a text, a name, a parenthesis or an operator that may negate.
var conditionWord = regexp.MustCompile(`'(?:[^'\\]|\\.)*'|` + "`[^`]*`" + `|is\s+not\s+null|[\pL\pN_$]+|!=|[()!]`)

// HidesBy reports whether an entry of a list may hide rows, as an opt-out does, so that losing it would show them. The
// stored policies do not say, and loads cannot parse SQL. So it follows NOT through the parentheses, and answers yes
// for any condition that has other ways to negate.
func (p *RowPolicy) HidesBy(list Read) bool {
	name := fold(list.Table.Name)
	_, local, _ := strings.Cut(name, ".")

	// negated has an entry for each open parenthesis; pending is a NOT within the innermost.
	negated, pending, found := []bool{false}, false, false
	for _, word := range conditionWord.FindAllString(fold(p.Using), -1) {
		inner := negated[len(negated)-1]
		switch word {
		case "case", "if", "xor", "!", "false", "all", "except", "count", "left":
			return true
		case "not":
			pending = !pending
		case "and", "or":
			pending = false
		case "(":
			negated = append(negated, inner != pending)
			pending = false
		case ")":
			negated = negated[:max(len(negated)-1, 1)]
			pending = inner != negated[len(negated)-1]
		}

		if word = strings.Trim(word, "`"); word == name || word == local {
			if inner {
				return true
			}
			found = true
		}
	}
	// What follows a subquery can still negate it, as IS NOT TRUE and = 0 do.
	return !found || testedAfterwards.MatchString(fold(p.Using))
}

var testedAfterwards = regexp.MustCompile(`\)\s*(is\s+(not\s+true|null)|=\s*0\b)`)
