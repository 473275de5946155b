package correction

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// Proposals returns changed texts of a query that answer all findings, the best first. The best gives a figure for
// each unit; the other keeps only the commonest unit of a single test.
func Proposals(text string, options sqlparse.Options, q sqlparse.Query, findings []Finding) (texts []string) {
	options.Dialect = cmp.Or(sqlparse.DialectOf(text), options.Dialect)
	for _, keepsOneUnit := range []bool{false, true} {
		p := proposal{text: text, dialect: options.Dialect, query: q, keepsOneUnit: keepsOneUnit}
		for _, f := range findings {
			p.answer(f)
		}
		out, ok := sqlparse.Amend(text, options, p.Amendment)
		if ok && out != text && !slices.Contains(texts, out) {
			texts = append(texts, out)
		}
	}
	return texts
}

type proposal struct {
	sqlparse.Amendment
	text         string
	dialect      sqlparse.Dialect
	query        sqlparse.Query
	keepsOneUnit bool
}

func (p *proposal) answer(f Finding) {
	if f.Code == doubt.Limits {
		p.chooseLimits(p.query, f.Value, bare)
		return
	}
	outer, ok := p.query.(*sqlparse.Select)
	if !ok {
		return
	}

	switch groups := isGrouped(outer); {
	case f.Code == doubt.Words && groups:
		p.Items = addOnce(p.Items, "COUNT("+p.beside(f, schema.TextRole.Name(f.Value))+") AS words_left_out")
	case f.Code == doubt.Words:
		p.Conditions = addOnce(p.Conditions, p.beside(f, schema.TextRole.Name(f.Value))+" IS NULL")
	case f.Code != doubt.MixedUnits || f.Unit == "":
	case p.keepsOneUnit:
		p.keepCommonestUnit(f)
	default:
		if f.hasSeveralTests() && groups { // tests that share a unit must not share a mean
			p.showApart(outer, f, f.Test)
		}
		p.showApart(outer, f, f.Unit)
	}
}

// showApart selects a label, and groups by it if the query has groups.
func (p *proposal) showApart(outer *sqlparse.Select, f Finding, label string) {
	isShown := func(item sqlparse.SelectItem) bool { return item.Star || isColumn(item.Expr, label) }
	if label == "" || slices.ContainsFunc(outer.Items, isShown) {
		return
	}
	p.Items = addOnce(p.Items, p.beside(f, label))

	isKey := slices.ContainsFunc(outer.GroupBy, func(key sqlparse.Expr) bool { return isColumn(key, label) })
	if isGrouped(outer) && !outer.GroupAll && !isKey {
		p.Keys = addOnce(p.Keys, p.beside(f, label))
	}
}

func (p *proposal) keepCommonestUnit(f Finding) {
	if len(f.Counts) == 0 || f.hasSeveralTests() {
		return
	}
	unit := commonestFirst(f.Counts)[0].Unit
	if unit == "" || label(unit) != unit {
		return
	}

	condition := " = " + p.dialect.Quote(unit)
	if strings.Contains(unit, "L") { // the counts have both spellings of the litre as one
		condition = " IN (" + p.dialect.Quote(unit) + ", " + p.dialect.Quote(strings.ReplaceAll(unit, "L", "l")) + ")"
	}
	p.Conditions = addOnce(p.Conditions, p.beside(f, f.Unit)+condition)
}

// beside spells the name of another column of the doubted value's table, with the qualifier that the value has.
func (p *proposal) beside(f Finding, name string) string {
	qualifier := ""
	sqlparse.Inspect(p.query, func(node any) bool {
		if c, ok := node.(*sqlparse.Column); ok && qualifier == "" && c.Table != "" && isColumn(c, f.Value) {
			qualifier = reported.QuoteName(c.Table) + "."
		}
		return true
	})
	return qualifier + reported.QuoteName(name)
}

// context says what an expression does with a value inside it.
type context uint8

const (
	bare     context = iota // it passes the value on with its sign
	computed                // it needs a number
	compared                // it reads the sign, which LIMITS_AS would hide from it
)

// readsSign has the functions for which a limit is no plain number, and those that only count or pick a value.
var readsSign = []string{
	"=", "<>", "<", "<=", ">", ">=", "<=>", "between", "is null", "count", "count_if", "limits_as", "as_reported",
	"certainly_above", "certainly_below", "percentile_sign",
	"any_value", "arg_min", "arg_max", "min_by", "max_by", "lag", "lead", "first_value", "last_value", "nth_value",
}

// chooseLimits says how the limits of a value count, wherever a part of the query uses it.
func (p *proposal) chooseLimits(part any, value string, in context) {
	sqlparse.Inspect(part, func(node any) bool {
		switch n := node.(type) {
		case *sqlparse.Column:
			if in == computed && isColumn(n, value) {
				p.replace(p.withQualifier(n.Pos), "LIMITS_AS("+p.source(p.withQualifier(n.Pos))+", 'half')")
			}
		case *sqlparse.Call:
			if node != part {
				p.chooseInCall(n, value, in)
				return false
			}
		case *sqlparse.Select:
			if node != part {
				p.chooseLimits(n, value, bare)
				return false
			}
		case *sqlparse.In:
			if node != part {
				p.chooseLimits(n, value, compared)
				return false
			}
		}
		return true
	})
}

func (p *proposal) chooseInCall(c *sqlparse.Call, value string, in context) {
	if function := map[string]string{">": "CERTAINLY_ABOVE", "<": "CERTAINLY_BELOW"}[c.Name]; function != "" {
		if bound, ok := c.Args[1].(*sqlparse.Literal); ok && isColumn(c.Args[0], value) {
			first := p.withQualifier(c.Args[0].Position())
			whole := sqlparse.Pos{Offset: first.Offset, Length: bound.Offset + bound.Length - first.Offset}
			p.replace(whole, function+"("+p.source(first)+", "+p.source(bound.Pos)+")")
			return
		}
	}

	switch {
	case slices.Contains(readsSign, c.Name):
		in = compared
	case isAggregate(c) || in == bare:
		in = computed
	}
	p.chooseLimits(c.Args, value, in) // not its FILTER and OVER, whose columns are compared
}

var qualifierAtEnd = regexp.MustCompile("(?:(?:`[^`]+`|\"[^\"]+\"|[\\pL\\w$]+)\\.)+$")

// withQualifier widens the position of a column, which is that of its own name, to the l. of l.value.
func (p *proposal) withQualifier(at sqlparse.Pos) sqlparse.Pos {
	n := len(qualifierAtEnd.FindString(p.text[:at.Offset]))
	return sqlparse.Pos{Offset: at.Offset - n, Length: at.Length + n}
}

func (p *proposal) source(at sqlparse.Pos) string { return p.text[at.Offset : at.Offset+at.Length] }

func (p *proposal) replace(at sqlparse.Pos, text string) {
	if at.Length > 0 { // the parser may have made the node itself
		p.Replacements = addOnce(p.Replacements, sqlparse.Replacement{Pos: at, Text: text})
	}
}

func isGrouped(s *sqlparse.Select) bool {
	found := len(s.GroupBy) > 0 || s.GroupAll
	sqlparse.Inspect(s.Items, func(node any) bool {
		call, isCall := node.(*sqlparse.Call)
		_, isSubquery := node.(*sqlparse.Select)
		found = found || isCall && isAggregate(call) && call.Over == nil
		return !isSubquery
	})
	return found
}

func isAggregate(c *sqlparse.Call) bool {
	_, ok := aggregate.Lookup(c.Name)
	return ok
}

func isColumn(e sqlparse.Expr, name string) bool {
	c, ok := e.(*sqlparse.Column)
	return ok && strings.EqualFold(c.Name, name)
}

func addOnce[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
