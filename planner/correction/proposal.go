package correction

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// Proposal is a changed statement.
type Proposal struct {
	SQL string
	// Assumptions say what it takes for granted, such as "counts a result below a limit as half of it".
	Assumptions []string
}

// Proposals returns changed texts of a query that answer all findings, the best first. The best gives a figure for
// each unit; the other keeps only the commonest unit of a single test, and is the only one for a threshold.
func Proposals(text string, options sqlparse.Options, q sqlparse.Query, findings []Finding) (all []Proposal) {
	options.Dialect = cmp.Or(sqlparse.DialectOf(text), options.Dialect)
	for _, keepsOneUnit := range []bool{false, true} {
		p := draft{text: text, dialect: options.Dialect, query: q, keepsOneUnit: keepsOneUnit}
		for _, f := range findings {
			p.answer(f)
		}
		out, ok := sqlparse.Amend(text, options, p.Amendment)
		if ok && out != text && (len(all) == 0 || all[0].SQL != out) {
			all = append(all, Proposal{out, p.assumptions})
		}
	}
	return all
}

type draft struct {
	sqlparse.Amendment
	text         string
	dialect      sqlparse.Dialect
	query        sqlparse.Query
	keepsOneUnit bool
	assumptions  []string
}

func (p *draft) answer(f Finding) {
	if f.Code == doubt.Limits {
		p.chooseLimits(p.query, f.Value, bare)
	}
	outer, ok := p.query.(*sqlparse.Select)
	if !ok {
		return
	}

	switch groups := isGrouped(outer); {
	case f.Code == doubt.Limits:
		p.showSigns(outer, f.Value)
		if groupsBy(outer, f.Value) {
			p.showApart(outer, f, schema.ComparatorRole.Name(f.Value))
		}
	case f.Code == doubt.Words && groups && !mentions(outer.Where, f.Value): // or the words have no rows left to count
		p.Items = addOnce(p.Items, "COUNT("+p.beside(f, schema.TextRole.Name(f.Value))+") AS words_left_out")
	case f.Code == doubt.Words:
		p.Conditions = addOnce(p.Conditions, p.beside(f, schema.TextRole.Name(f.Value))+" IS NULL")
		p.assume("leaves the words out")
	case f.Code != doubt.MixedUnits || f.Unit == "":
	case p.keepsOneUnit:
		p.keepCommonestUnit(outer, f)
	case f.IsCompared: // a count for each unit would run, and still use one number for all of them
	default:
		if f.hasSeveralTests() && groups { // tests that share a unit must not share a mean
			p.showApart(outer, f, f.Test)
		}
		p.showApart(outer, f, f.Unit)
	}
}

// showApart selects a label, and groups by it if the query has groups.
func (p *draft) showApart(outer *sqlparse.Select, f Finding, label string) {
	isShown := func(item sqlparse.SelectItem) bool { return item.Star || isColumn(item.Expr, label) }
	if label == "" || slices.ContainsFunc(outer.Items, isShown) {
		return
	}
	p.Items = addOnce(p.Items, p.beside(f, label))

	if isGrouped(outer) && !outer.GroupAll && !groupsBy(outer, label) {
		p.Keys = addOnce(p.Keys, p.beside(f, label))
	}
}

func (p *draft) keepCommonestUnit(outer *sqlparse.Select, f Finding) {
	if len(f.Counts) == 0 || f.hasSeveralTests() {
		return
	}
	test, unit := f.Counts[0].Test, commonestFirst(f.Counts)[0].Unit
	if unit == "" || label(unit) != unit || label(test) != test {
		return
	}

	condition := " = " + p.dialect.Quote(unit)
	if strings.Contains(unit, "L") { // the counts have both spellings of the litre as one
		condition = " IN (" + p.dialect.Quote(unit) + ", " + p.dialect.Quote(strings.ReplaceAll(unit, "L", "l")) + ")"
	}
	condition = p.beside(f, f.Unit) + condition
	if f.Test != "" && test != "" && !requiresOne(outer.Where, f.Test) { // the query may also count other tests
		condition = "(" + p.beside(f, f.Test) + " IS DISTINCT FROM " + p.dialect.Quote(test) + " OR " + condition + ")"
	}
	p.Conditions = addOnce(p.Conditions, condition)
	if f.IsCompared {
		p.assume("takes your threshold to be in " + unit)
	}
	p.assume("leaves the other units out")
}

// beside spells the name of another column of the doubted value's table, with the qualifier that the value has.
func (p *draft) beside(f Finding, name string) string {
	qualifier := ""
	sqlparse.Inspect(p.query, func(node any) bool {
		if c, ok := node.(*sqlparse.Column); ok && qualifier == "" && c.Table != "" && isColumn(c, f.Value) {
			qualifier = reported.QuoteName(c.Table) + "."
		}
		return true
	})
	return qualifier + reported.QuoteName(name)
}

func (p *draft) assume(text string) { p.assumptions = addOnce(p.assumptions, text) }

var qualifierAtEnd = regexp.MustCompile("(?:(?:`[^`]+`|\"[^\"]+\"|[\\pL\\w$]+)\\.)+$")

// withQualifier widens the position of a column, which is that of its own name, to the l. of l.value.
func (p *draft) withQualifier(at sqlparse.Pos) sqlparse.Pos {
	n := len(qualifierAtEnd.FindString(p.text[:at.Offset]))
	return sqlparse.Pos{Offset: at.Offset - n, Length: at.Length + n}
}

func (p *draft) source(at sqlparse.Pos) string { return p.text[at.Offset : at.Offset+at.Length] }

func (p *draft) replace(at sqlparse.Pos, text string) {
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

// groupsBy reports whether a column is a grouping key, by its name or by its position in the select list.
func groupsBy(s *sqlparse.Select, column string) bool {
	keys := s.GroupBy
	for i, item := range s.Items {
		isPosition := func(key sqlparse.Expr) bool {
			l, ok := key.(*sqlparse.Literal)
			return ok && l.Text == strconv.Itoa(i+1)
		}
		if s.GroupAll || slices.ContainsFunc(s.GroupBy, isPosition) {
			keys = append(slices.Clip(keys), item.Expr)
		}
	}
	return slices.ContainsFunc(keys, func(key sqlparse.Expr) bool { return isColumn(key, column) })
}

// requiresOne reports whether a condition, which may be nil, allows only one value of a column.
func requiresOne(condition sqlparse.Expr, column string) bool {
	switch c := condition.(type) {
	case *sqlparse.Logic:
		return !c.Or && slices.ContainsFunc(c.Operands, func(e sqlparse.Expr) bool { return requiresOne(e, column) })
	case *sqlparse.Call:
		if c.Name == "=" && isColumn(c.Args[0], column) {
			_, isConstant := c.Args[1].(*sqlparse.Literal)
			return isConstant
		}
	}
	return false
}

func mentions(e sqlparse.Expr, column string) (found bool) {
	sqlparse.Inspect(e, func(node any) bool {
		c, ok := node.(*sqlparse.Column)
		found = found || ok && isColumn(c, column)
		return !found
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
