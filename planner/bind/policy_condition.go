package bind

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	raftcatalog "github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Conditions binds the SQL of the row policies on one table. It uses nobody's rights and nobody's session. Lists are
// always today's: who has opted out is also left out of earlier versions.
type Conditions struct {
	Table  *schema.Table
	Today  *raftcatalog.Snapshot
	Erased *erasure.Cache
	Twins  func() *sources.Twins // optional

	// Doubt is set by Add. It says why a list admits nobody.
	Doubt string

	joined []string // the conditions that need more than the table's own row
}

// onlyTables hides views, whose authors could otherwise change what a policy shows.
type onlyTables struct{ of Tables }

func (o onlyTables) Table(name string) (*schema.Table, bool) { return o.of.Table(name) }
func (o onlyTables) Tables() []*schema.Table                 { return o.of.Tables() }
func (onlyTables) View(string) (*schema.Table, bool)         { return nil, false }
func (onlyTables) Views() []*schema.Table                    { return nil }

type listPolicy struct{ allowAll }

func (listPolicy) Access(*schema.Table) Access { return Access{Visible: true, AsList: true} }

// conditionBinder binds conditions over one scan.
type conditionBinder struct {
	*queryBinder
	scan   *logical.Scan
	scope  *scope
	subs   decorrelate.Subqueries
	people *Conditions // compares them by their key; nil binds the SQL as it is written
}

// newBinder takes a nil env to leave the clock unread.
func (c *Conditions) newBinder(env *expr.Env, onTable func(*schema.Table, Access)) *conditionBinder {
	st := &statement{
		report: diag.NewReporter("", new([]sqlparse.Warning)), env: env, totals: &statementTotals{isPolicy: true},
		session: session{database: c.Table.Database}, companions: companionTables{restricts: true},
	}
	cat := &catalog{snapshot: onlyTables{c.Today}, policy: listPolicy{}, onTable: onTable, version: c.Today.Index()}
	b := &conditionBinder{queryBinder: newQueryBinder(st, cat), people: c}
	b.scan, b.scope = fullScan(c.Table, c.Table.LocalName())
	return b
}

func (b *conditionBinder) bind(text string) (expr.Expr, error) {
	parsed, sql, err := sqlparse.ParseCondition(text)
	if err != nil {
		return nil, err
	}

	b.report.SQL = sql
	if b.people != nil {
		parsed = b.people.matchPeople(parsed, stance{sure: true})
	}
	e, err := b.bindExpr(clause{name: "a row policy", scope: b.scope, subs: &b.subs}, parsed)
	if err == nil {
		e, err = expr.ToPredicate(e)
	}
	if err != nil {
		return nil, err
	}
	return b.fold(e), nil
}

// plan returns the rows of the scan that pass filter, with the scan's columns followed by the given values.
func (b *conditionBinder) plan(filter expr.Expr, values []expr.Expr) (logical.Node, error) {
	j := b.decorrelator.NewJoiner(b.scan, &b.subs, map[int]expr.Expr{})
	if filter != nil {
		if err := j.AddFilter(filter, sqlparse.Pos{}); err != nil {
			return nil, err
		}
	}
	values, err := j.RewriteAll(values)
	if err != nil {
		return nil, err
	}

	out := logical.SelectColumns(j.Plan, logical.Ordinals(0, b.scan.Output))
	for _, e := range values {
		out.AddColumn(e, "row policy")
	}
	return b.resolveCompanions(out, reported.Deferred)
}

// Add returns a condition for Access.RowFilter and Access.Masks. One that reads a list is a column after the virtual
// ones.
func (c *Conditions) Add(text string) (expr.Expr, error) {
	b := c.newBinder(&expr.Env{}, nil)
	e, err := b.bind(text)
	if err != nil {
		return nil, err
	}
	if !decorrelate.HasSubquery(e) && !b.totals.markers && !expr.HasQuotient(e) {
		return expr.Seal(expr.Simplify(e, b.env), true), nil
	}

	if !slices.Contains(c.joined, text) {
		c.joined = append(c.joined, text)
	}
	return &expr.Column{Index: b.scan.Output + slices.Index(c.joined, text), Name: "row policy", Typ: e.Type()}, nil
}

// ReadsLists reports whether a condition needs more than the table's own row.
func (c *Conditions) ReadsLists() bool { return len(c.joined) > 0 }

// Check validates the condition of a new policy. It returns a scan of just the columns that it reads for the table and
// then for each list.
func (c *Conditions) Check(text string) (scans []*logical.Scan, _ error) {
	b := c.newBinder(nil, nil)
	b.people, b.from.tables.catalog.version = nil, 0
	e, err := b.bind(text)
	if err != nil {
		return nil, err
	}
	n, err := b.plan(e, nil)
	if err != nil {
		return nil, err
	}

	logical.BottomUp(logical.PruneColumns(&logical.Project{Input: n}), func(n logical.Node) logical.Node {
		values, _ := n.(*logical.Values)
		if values != nil && values.Source != "" || slices.ContainsFunc(logical.Expressions(n), expr.ReadsClock) {
			err = errs.New(errs.Meaning, "bad-policy", "a row policy cannot read the clock or a system table").
				WithHint("write a date; to end somebody's access, use GRANT role TO user VALID UNTIL 'date'")
		}
		if scan, ok := n.(*logical.Scan); ok {
			scans = append(scans, scan)
		}
		return n
	})
	return scans, err
}

// join applies the row filter of a scan that has joined conditions, and appends their values if masks may need them.
func (c *Conditions) join(
	s *logical.Scan, masked bool, onTable func(*schema.Table, Access),
) (_ logical.Node, err error) {
	b := c.newBinder(&expr.Env{}, onTable)
	b.scan = s
	bindJoined := func(i int) expr.Expr {
		e, failed := b.bind(c.joined[i])
		err = cmp.Or(err, failed)
		return cmp.Or(e, literal.Bool(false))
	}

	var own, listed, values []expr.Expr
	for _, term := range expr.Conjuncts(s.RowFilter) {
		if term == nil || !readsJoined(term, s) {
			own = append(own, term)
			continue
		}
		listed = append(listed, b.fold(expr.Rewrite(term, func(x expr.Expr) expr.Expr {
			if column, ok := x.(*expr.Column); ok && column.Index >= s.Output {
				return bindJoined(column.Index - s.Output)
			}
			return x
		})))
	}
	for i := 0; masked && i < len(c.joined); i++ {
		values = append(values, bindJoined(i))
	}
	if err != nil {
		return nil, err
	}

	s.RowFilter = logical.And(own...)
	n, err := b.plan(logical.And(listed...), values)
	return &logical.Barrier{Input: n}, err
}

// readsJoined reports whether an expression of an Access has a condition that the scan alone cannot evaluate.
func readsJoined(e expr.Expr, s *logical.Scan) bool {
	return slices.ContainsFunc(expr.Columns(e), func(i int) bool { return i >= s.Output })
}
