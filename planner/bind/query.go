package bind

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// queryBinder binds whole queries: SELECT, set operations and VALUES.
type queryBinder struct {
	*statement
	from   *fromBinder
	ctes   *cteBinder
	values valuesBinder
}

// newQueryBinder completes st and connects the binders that work on it.
func newQueryBinder(st *statement, cat *catalog) *queryBinder {
	st.session.report = st.report
	st.companions.policy, st.companions.report = cat.policy, st.report
	st.companions.totals, st.companions.budget = st.totals, st.env.Budget()
	st.session.inView = len(st.viewStack)+len(st.functionStack) > 0
	st.names = &resolver{report: st.report, ids: &st.totals.params, positions: map[expr.Expr]sqlparse.Pos{}}
	st.names.collations, st.storedFunctions = &st.totals.collations, &storedBinder{st, cat}
	st.functions = function.NewBinder(st.report, st.env, st.session.divIncrement(), st.totals.markVolatile)
	st.functions.SystemZone = st.session.settings[system.SystemTimeZone].S
	st.functions.AsMySQL = st.totals.isPolicy
	st.names.functions, st.names.passedOn = st.functions, st.passedOn
	st.decorrelator = decorrelate.New(st.report, st.env, &st.totals.params)

	views := &viewBinder{statement: st, catalog: cat, bindNested: bindViewQuery}
	tables := &tableBinder{statement: st, catalog: cat, views: views}
	ctes := &cteBinder{
		statement: st, materialized: map[*sqlparse.CTE]logical.Node{}, derivedIn: map[*sqlparse.CTE]int{},
	}
	from := &fromBinder{statement: st, tables: tables, ctes: ctes, joins: joinBinder{st}, pivots: pivotBinder{st}}
	b := &queryBinder{statement: st, from: from, ctes: ctes, values: valuesBinder{st}}

	st.bindExpr = newExprBinder(st).bindLocated
	st.bindQuery = b.bindBounded
	return b
}

func bindViewQuery(st *statement, cat *catalog, q sqlparse.Query) (logical.Node, error) {
	return newQueryBinder(st, cat).bindUnrounded(q)
}

// bindResult binds a query whose rows go to the client. The caller must lower its quotients.
func (b *queryBinder) bindResult(q sqlparse.Query, signSuffix string) (logical.Node, error) {
	n, err := b.bindUnrounded(q)
	if err != nil {
		return nil, err
	}
	if n, err = b.checkUses(n, reported.Returned); err != nil {
		return nil, err
	}
	if signSuffix != "" && b.totals.companions { // after the checks, so that every client gets the same verdict
		selected := logical.Width(n)
		n = reported.AppendSigns(n, signSuffix, presentSigns{b.companions})
		b.totals.addedSigns = logical.Width(n) - selected
	}
	return b.alignCompanions(n)
}

// bindUnrounded binds a top-level query. The caller must resolve its companions and lower its quotients.
func (b *queryBinder) bindUnrounded(q sqlparse.Query) (logical.Node, error) {
	n, err := b.bindQuery(q)
	if err != nil {
		return nil, err
	}
	logical.ChargePlan(b.env.Budget(), n)
	return b.intervalsAsText(n), nil
}

func (b *queryBinder) bindBounded(q sqlparse.Query) (logical.Node, error) {
	n, err := b.dispatchQuery(q)
	if err != nil {
		return nil, err
	}
	logical.ChargeNode(b.env.Budget(), n)
	return n, b.decorrelator.CheckSize(n)
}

func (b *queryBinder) dispatchQuery(q sqlparse.Query) (logical.Node, error) {
	switch q := q.(type) {
	case *sqlparse.Select:
		return b.bindSelect(q)
	case *sqlparse.SetOperation:
		return b.bindSetOperation(q)
	case *sqlparse.Rows:
		return b.values.bindValues(q)
	}
	return nil, fmt.Errorf("BUG: no binding for %T", q)
}

func (b *queryBinder) bindSelect(q *sqlparse.Select) (logical.Node, error) {
	if len(q.Into) > 0 {
		return nil, b.report.Errorf(q.Into[0].Pos, errs.Meaning, "misplaced-into", 3954,
			"INTO is only allowed in a top-level query")
	}
	restore := b.ctes.declareCTEs(q.With)
	defer restore()
	outer := cmp.Or(b.names.outer, &outerQuery{})
	uses := outer.uses
	n, columns, err := b.from.bindFrom(q.From)
	if err != nil {
		return nil, err
	}
	if n, err = bindClauses(b.statement, q, n, columns); err == nil && columns.random != nil && outer.uses > uses {
		return nil, b.errCorrelatedRandom(*columns.random)
	}
	return n, err
}

// bindSetOperation binds UNION, INTERSECT and EXCEPT. The first query names the columns; types are unified like the
// branches of a CASE.
func (b *queryBinder) bindSetOperation(q *sqlparse.SetOperation) (logical.Node, error) {
	restore := b.ctes.declareCTEs(q.With)
	defer restore()
	defer func(depth int) { b.depth = depth }(b.depth)
	if err := b.descend(q); err != nil {
		return nil, err
	}

	chain := unionChain(q)
	n, err := b.bindQuery(chain[0].Left)
	for i := 0; err == nil && i < len(chain); i++ {
		n, err = b.bindNext(n, chain[i], q.Distinct && i == len(chain)-1)
	}
	if err != nil {
		return nil, err
	}
	return orderAndLimit(b.statement, n, q.OrderBy, q.Limit, q.Pos)
}

// unionChain returns the operations of a UNION b UNION c ... that can be one, from the left. The last is q.
func unionChain(q *sqlparse.SetOperation) []*sqlparse.SetOperation {
	chain := []*sqlparse.SetOperation{q}
	for q.Kind == sqlparse.Union {
		inner, ok := chain[len(chain)-1].Left.(*sqlparse.SetOperation)
		if !ok || !isPlainUnion(inner) || inner.Distinct && !q.Distinct {
			break
		}
		chain = append(chain, inner)
	}
	slices.Reverse(chain)
	return chain
}

// bindNext combines left with the right query of q. Only the last UNION of a chain need remove duplicates.
func (b *queryBinder) bindNext(left logical.Node, q *sqlparse.SetOperation, distinct bool) (logical.Node, error) {
	right, err := b.bindQuery(q.Right)
	if err != nil {
		return nil, err
	}
	collations := b.totals.collations.merged(left, right)
	n, err := b.combine(q, left, right, collations, distinct)
	return b.totals.collations.setColumns(n, collations), err
}

func (b *queryBinder) combine(
	q *sqlparse.SetOperation, left, right logical.Node, collations []collation, distinct bool,
) (logical.Node, error) {
	if q.Kind != sqlparse.Union {
		return b.planIntersectExcept(q, left, right, collations)
	}

	n, err := planUnion(b.report, left, right, q.Pos)
	if _, extends := left.(*logical.Union); err == nil && extends && len(n.Branches) == 2 { // a type has widened
		err = b.descend(q)
	}
	if err != nil || !distinct {
		return n, err
	}
	return b.distinct(n, collations)
}

func (b *queryBinder) descend(q *sqlparse.SetOperation) error {
	if b.depth++; b.depth > maxQueryDepth {
		return b.report.Errorf(q.Pos, errs.TooLarge, "too-deep", 3064,
			"queries and set operations are nested more than %d deep", maxQueryDepth)
	}
	return nil
}

// intervalsAsText casts interval result columns to text, because output formats and sessions have no interval type.
// Views and tables preserve it for the query that reads them.
func (b *queryBinder) intervalsAsText(n logical.Node) logical.Node {
	fields := n.Fields()
	var p logical.Project
	for i, f := range fields {
		p.AddColumn(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, f.Name)
	}

	if len(b.viewStack) > 0 || !slices.ContainsFunc(logical.ExprTypes(p.Exprs), schema.Type.IsInterval) {
		return n
	}

	for i, f := range fields {
		if f.Type.IsInterval() {
			p.Exprs[i] = &expr.Cast{Operand: p.Exprs[i], To: schema.TypeVarchar}
		}
	}
	p.Input = n
	return &p
}
