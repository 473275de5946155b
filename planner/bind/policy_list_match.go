package bind

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// bindListTest binds (identifier, source) IN (SELECT ...) over canonical forms. An unknown source on either side makes
// that NULL for a matching identifier, which admits nobody and, under NOT, hides the row.
func (b *subqueryBinder) bindListTest(c clause, e *listTest) (expr.Expr, error) {
	operands, err := b.bindOperands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	identifier, source := operands[e.identifier], person.Source(e.of.Table)

	query, sourceAt := e.Query, e.source
	needsSource := source != nil && sourceAt < 0
	if needsSource && e.listsKeys() {
		operands[e.identifier], needsSource = person.Key(identifier, source), false
	} else if sourced := e.withSources(); needsSource && sourced != nil {
		query, sourceAt, needsSource = sourced, len(operands), false
		operands = append(operands, source)
	}

	test, err := b.bindPredicate(c, decorrelate.In, query, e.Pos, operands)
	if err != nil {
		return nil, err
	}
	e.compareForms(c.subs.List[len(c.subs.List)-1], sourceAt)

	switch {
	case !e.sure:
		return e.orInDoubt(test, identifier)
	case needsSource && !e.pinned:
		sole, err := b.bindSoleSource(c, e, source)
		return logical.And(test, sole), err
	}
	return test, nil
}

// listsKeys reports whether the list is a copy of _subject.
func (e *listTest) listsKeys() bool {
	return e.list != nil && slices.Contains(e.list.Subject.HashLabels(), subject.KeyLabel)
}

// withSources returns the subquery with the source of each entry as its last column, or nil if the list has none.
func (e *listTest) withSources() sqlparse.Query {
	source := &sqlparse.Column{Pos: e.Pos, Name: schema.OptOutSource, Carried: true}
	switch {
	case e.list != nil && e.list.Subject.PerSource:
		source.Name = person.Column(e.list, e.list.Subject.SourceID()).Name
	case e.list == nil || !e.list.OptOutList:
		return nil
	}

	q := *e.Query.(*sqlparse.Select)
	q.Items = append(slices.Clip(q.Items), sqlparse.SelectItem{Pos: e.Pos, Expr: source, Alias: "listed source"})
	if len(q.GroupBy) > 0 {
		q.GroupBy = append(slices.Clip(q.GroupBy), source)
	}
	return &q
}

// compareForms puts both sides of a bound IN into their canonical forms. source is a position among them, or -1.
func (e *listTest) compareForms(q *decorrelate.Subquery, source int) {
	listed, at := logical.Identity(q.Plan), e.identifier
	q.Plan = listed
	q.Operands[at], listed.Exprs[at] = person.Comparable(q.Operands[at], listed.Exprs[at], e.sure)
	if source < 0 || !listed.Exprs[source].Type().IsText() {
		return
	}

	q.Operands[source] = person.KnownSource(q.Operands[source])
	listed.Exprs[source] = person.KnownSource(listed.Exprs[source])
	if !e.sure && e.of.Twins != nil {
		usual := e.of.Twins().Representatives()
		q.Operands[source] = person.Respelled(q.Operands[source], usual)
		listed.Exprs[source] = person.Respelled(listed.Exprs[source], usual)
	}
	if !e.sure || e.source >= 0 || e.of.Table.Subject.SourceColumn != 0 {
		return
	}
	if sole, ok := e.soleSource(); ok { // whatever has no source then belongs to that one
		q.Operands[source] = person.Coalesce(q.Operands[source], person.Constant(sole))
		listed.Exprs[source] = person.Coalesce(listed.Exprs[source], person.Constant(sole))
		return
	}
	if sender, one := e.of.Today.SoleSource(e.list.ID, 0); one && sender == "" && e.list.Subject.SourceColumn == 0 {
		e.explainDoubt()
	}
}

// soleSource returns the table's only source. One that it had when the list last changed counts too, since the list
// was meant for that.
func (e *listTest) soleSource() (string, bool) {
	var listedAt uint64
	if e.list != nil {
		listedAt = e.of.Today.RowsVersion(e.list.ID)
	}
	return e.of.Today.SoleSource(e.of.Table.ID, listedAt)
}

// bindSoleSource returns the condition under which a list without sources can only mean a row's person.
func (b *subqueryBinder) bindSoleSource(c clause, e *listTest, source expr.Expr) (expr.Expr, error) {
	t := e.of.Table
	sole, ok := e.soleSource()
	if ok && t.Subject.SourceColumn == 0 { // an earlier version can have the rows of another
		return expr.NewCall("=", person.Coalesce(source, person.Constant(sole)), person.Constant(sole))
	}
	e.explainDoubt()
	if !ok {
		return literal.Bool(false), nil
	}

	// Only the rows can say how many sources they have.
	column := &sqlparse.Column{Pos: e.Pos, Name: person.Column(t, t.Subject.SourceColumn).Name, Carried: true}
	count := &sqlparse.Call{Pos: e.Pos, Name: "count", Distinct: true, Args: []sqlparse.Expr{column}}
	sources, err := b.bindScalar(c, &sqlparse.Subquery{Pos: e.Pos, Query: &sqlparse.Select{
		Pos: e.Pos, Items: []sqlparse.SelectItem{{Pos: e.Pos, Expr: count, Alias: "sources"}},
		From: []sqlparse.TableExpr{&sqlparse.TableName{Pos: e.Pos, Database: t.DatabaseName(), Name: t.LocalName()}},
	}})
	if err != nil {
		return nil, err
	}
	return expr.NewCall("<=", sources, literal.Int(1))
}

func (e *listTest) explainDoubt() {
	e.of.Doubt = fmt.Sprintf("a list in a row policy on %s names no sources, so it admits nobody while that table has "+
		"several, each with its own patient numbers; give the list a column of sources, and run ALTER TABLE list SET "+
		"SUBJECT (patient) PER SOURCE (column)", e.of.Table.Name)
}

// orInDoubt completes a test that hides rows.
func (e *listTest) orInDoubt(test, identifier expr.Expr) (_ expr.Expr, err error) {
	if e.definite {
		if test, err = expr.NewCall("is not false", test); err != nil {
			return nil, err
		}
	}
	if e.list == nil || !identifier.Type().HoldsIdentifiers() {
		return test, nil
	}

	if test, err = e.orHeading(test, identifier); err != nil {
		return nil, err
	}
	t := e.of.Table
	erased, err := person.IsErasedFrom(e.of.Today, e.of.Erased, e.list, identifier, person.Source(t), t.HasSubject())
	if erased == nil {
		return test, err
	}
	return expr.NewLogic(expr.Or, test, erased)
}

// orHeading also hides the patient after whom the list's column is named. A file without a header leaves its first
// entry there. A new policy refuses such a list, but one from an earlier release may read it.
func (e *listTest) orHeading(test, identifier expr.Expr) (expr.Expr, error) {
	items := e.Query.(*sqlparse.Select).Items
	heading := e.list.Columns[0].Name
	if column, ok := items[min(e.identifier, len(items)-1)].Expr.(*sqlparse.Column); ok {
		if at := e.list.Column(column.Name); at >= 0 {
			heading = e.list.Columns[at].Name
		}
	}
	if !strings.ContainsFunc(heading, unicode.IsDigit) {
		return test, nil
	}

	isFirst, err := expr.NewCall("<=>", person.Canonical(person.Text(identifier)), person.Constant(heading))
	if err != nil {
		return nil, err
	}
	return expr.NewLogic(expr.Or, test, isFirst)
}
