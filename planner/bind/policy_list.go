package bind

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/sqlparse"
	raftcatalog "github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// A policy is stored as it was written, such as patient IN (SELECT patient FROM cohort). Each time that it is bound,
// its tests of lists become tests of the key of a person. A test that admits rows must be sure that the list means
// this person. One that hides them needs only the possibility.

// DoubtCode is the code of the warning in Conditions.Doubt.
const DoubtCode = "list-without-source"

// stance is what the surrounding condition needs of a test.
type stance struct {
	sure   bool // its truth shows rows
	pinned bool // the condition itself says which source is meant, as with AND _source = 'H1'
}

// listTest is an IN whose subquery is a list of people.
type listTest struct {
	*sqlparse.In // not negated
	stance
	of         *Conditions
	identifier int           // its position among the operands
	source     int           // likewise, or -1
	list       *schema.Table // nil unless the subquery selects from just one table
	definite   bool          // a doubt gives TRUE or FALSE, and not NULL
}

// matchPeople replaces the tests of lists in a condition.
func (c *Conditions) matchPeople(e sqlparse.Expr, s stance) sqlparse.Expr {
	switch x := e.(type) {
	case *sqlparse.Logic:
		out := &sqlparse.Logic{Pos: x.Pos, Or: x.Or}
		s.pinned = s.pinned || !x.Or && slices.ContainsFunc(x.Operands, c.pinsSource)
		for _, operand := range x.Operands {
			out.Operands = append(out.Operands, c.matchPeople(operand, s))
		}
		return out
	case *sqlparse.Not:
		return &sqlparse.Not{Pos: x.Pos, Operand: c.matchPeople(x.Operand, stance{!s.sure, s.pinned})}
	}
	if in, _ := c.asIn(e); in != nil || c.namesPeople(e) {
		return cmp.Or(c.asListTest(e, s, false), e)
	}

	// Within CASE or a function, a test may work in either direction. So a row must pass under both readings.
	found := false
	reading := func(sure bool) sqlparse.Expr {
		return sqlparse.Rewrite(e, func(x sqlparse.Expr) sqlparse.Expr {
			test := c.asListTest(x, stance{sure, s.pinned}, true)
			found = found || test != nil
			return cmp.Or(test, x)
		})
	}
	if both := []sqlparse.Expr{reading(true), reading(false)}; found {
		return &sqlparse.Logic{Pos: e.Position(), Or: !s.sure, Operands: both}
	}
	return e
}

// asListTest returns nil unless e looks the table's people up in a subquery, or hides some by name.
func (c *Conditions) asListTest(e sqlparse.Expr, s stance, definite bool) sqlparse.Expr {
	in, fromExists := c.asIn(e)
	if in == nil {
		return c.asNamedTest(e, s)
	}
	operands := []sqlparse.Expr{in.Operand}
	if row, ok := in.Operand.(*sqlparse.Tuple); ok {
		operands = row.Items
	}

	test := &listTest{
		In: &sqlparse.In{Pos: in.Pos, Operand: in.Operand, Query: in.Query}, of: c, list: c.listOf(in.Query),
		stance: stance{s.sure != in.Negate, s.pinned}, definite: definite,
		identifier: slices.IndexFunc(operands, c.readsSubject), source: slices.IndexFunc(operands, c.isSource),
	}
	if test.list != nil {
		test.pinned = test.pinned || slices.ContainsFunc(conjuncts(in.Query.(*sqlparse.Select).Where), c.joinsSource)
	}
	if !c.Table.ShowsSubject() && !test.sure { // whatever it hides, padding must not defeat that
		test.identifier = slices.IndexFunc(operands, func(e sqlparse.Expr) bool { return !c.isSource(e) })
	}

	switch {
	case test.identifier < 0:
		return nil
	case fromExists:
		return &sqlparse.Logic{Pos: in.Pos, Operands: []sqlparse.Expr{isNotNull(in.Operand), test}}
	case in.Negate:
		return &sqlparse.Not{Pos: in.Pos, Operand: test}
	}
	return test
}

// asIn returns any test of a subquery in the form of IN, or nil.
func (c *Conditions) asIn(e sqlparse.Expr) (_ *sqlparse.In, fromExists bool) {
	switch x := e.(type) {
	case *sqlparse.In:
		if x.Query != nil {
			return x, false
		}
	case *sqlparse.Quantified:
		if x.Op == "=" && !x.All || (x.Op == "<>" || x.Op == "!=") && x.All {
			return &sqlparse.In{Pos: x.Pos, Operand: x.Operand, Query: x.Query, Negate: x.All}, false
		}
	case *sqlparse.Subquery:
		if x.Exists {
			return c.existsAsIn(x), true
		}
	}
	return nil, false
}

// existsAsIn turns EXISTS (SELECT 1 FROM list WHERE list.id = labs.patient) into labs.patient IN (SELECT list.id ...).
func (c *Conditions) existsAsIn(e *sqlparse.Subquery) *sqlparse.In {
	q, ok := e.Query.(*sqlparse.Select)
	if !ok || len(q.GroupBy) > 0 || q.Having != nil || q.Limit != nil {
		return nil
	}
	list := c.listOf(q)
	isOurs := func(e sqlparse.Expr) bool {
		column, ok := e.(*sqlparse.Column)
		return ok && (strings.EqualFold(column.Table, c.Table.LocalName()) ||
			column.Table == "" && list != nil && list.Column(column.Name) < 0 && c.Table.Column(column.Name) >= 0)
	}

	terms := conjuncts(q.Where)
	for i, term := range terms {
		for ours, theirs := range sides(term) {
			if !isOurs(ours) || isOurs(theirs) || c.isSource(ours) || c.Table.ShowsSubject() && !c.readsSubject(ours) {
				continue
			}
			listed := *q
			listed.Items = []sqlparse.SelectItem{{Pos: e.Pos, Expr: theirs, Alias: "listed"}}
			listed.Where = isNotNull(theirs)
			if terms[i] = listed.Where; len(terms) > 1 {
				listed.Where = &sqlparse.Logic{Pos: e.Pos, Operands: terms}
			}
			return &sqlparse.In{Pos: e.Pos, Operand: ours, Query: &listed}
		}
	}
	return nil
}

// listOf returns the only table of a plain subquery, or nil.
func (c *Conditions) listOf(query sqlparse.Query) *schema.Table {
	q, ok := query.(*sqlparse.Select)
	if !ok || len(q.From) != 1 || len(q.With) > 0 || q.Limit != nil {
		return nil
	}
	name, ok := q.From[0].(*sqlparse.TableName)
	if !ok {
		return nil
	}
	list, _ := c.Today.Table(raftcatalog.TableName(cmp.Or(name.Database, c.Table.DatabaseName()), name.Name))
	return list
}

// readsSubject reports whether an operand is the subject column, or is computed from it alone, as by UPPER.
func (c *Conditions) readsSubject(e sqlparse.Expr) bool {
	read, _ := sqlparse.References(e)
	return c.Table.HasSubject() && len(read) == 1 &&
		c.Table.Column(read[0].Name) == c.Table.ColumnByID(c.Table.Subject.Column)
}

func (c *Conditions) isSource(e sqlparse.Expr) bool {
	column, ok := e.(*sqlparse.Column)
	return ok && (strings.EqualFold(column.Name, schema.VirtualSource) ||
		strings.EqualFold(column.Name, person.Column(c.Table, c.Table.Subject.SourceID()).Name))
}

func (c *Conditions) pinsSource(term sqlparse.Expr) bool {
	for a, b := range sides(term) {
		if _, constant := b.(*sqlparse.Literal); constant && c.isSource(a) {
			return true
		}
	}
	return false
}

// joinsSource reports whether a term of a subquery compares the source of the policy's row.
func (c *Conditions) joinsSource(term sqlparse.Expr) bool {
	for a := range sides(term) {
		if c.isSource(a) && strings.EqualFold(a.(*sqlparse.Column).Table, c.Table.LocalName()) {
			return true
		}
	}
	return false
}

// sides yields the operands of an equality in both orders, and nothing for another term.
func sides(term sqlparse.Expr) iter.Seq2[sqlparse.Expr, sqlparse.Expr] {
	return func(yield func(a, b sqlparse.Expr) bool) {
		if equal, ok := term.(*sqlparse.Call); ok && equal.Name == "=" && yield(equal.Args[0], equal.Args[1]) {
			yield(equal.Args[1], equal.Args[0])
		}
	}
}

func conjuncts(e sqlparse.Expr) (terms []sqlparse.Expr) {
	and, ok := e.(*sqlparse.Logic)
	if !ok || and.Or {
		return []sqlparse.Expr{e}
	}
	for _, operand := range and.Operands {
		terms = append(terms, conjuncts(operand)...)
	}
	return terms
}

func isNotNull(e sqlparse.Expr) sqlparse.Expr {
	isNull := &sqlparse.Call{Pos: e.Position(), Name: "is null", Operator: true, Args: []sqlparse.Expr{e}}
	return &sqlparse.Not{Pos: e.Position(), Operand: isNull}
}
