package naming

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// maxRounds bounds how often the names of one text are defined again. A round follows at least one more alias.
const maxRounds = 64

// analysis examines one text.
type analysis struct {
	Reader
	text Text

	names       map[string]value           // of columns and aliases, in lower case
	tables      map[string][]*schema.Table // by the names that qualify their columns
	views       map[uint32]*analysis       // shared with those of the views
	readsHidden bool                       // some table hides its identifiers
	lacksNames  bool                       // some columns are not in names
	unnamed     []string                   // the constants in such columns, and in variables

	known   map[sqlparse.Expr]value // in this round
	changed bool                    // a name has gained something in this round
	inlined int                     // calls of stored functions in this round
	found   []string
}

func newAnalysis(r Reader, text Text) *analysis {
	return &analysis{
		Reader: r, text: text, names: map[string]value{}, tables: map[string][]*schema.Table{},
		views: map[uint32]*analysis{}, known: map[sqlparse.Expr]value{},
	}
}

// run evaluates every expression, until the names no longer change.
func (a *analysis) run(statements []sqlparse.Statement) {
	nodes := appendNodes(nil, reflect.ValueOf(statements))
	a.addTables(nodes)
	if !a.readsHidden {
		return
	}

	for range maxRounds {
		// What an earlier round has found in a column without a name may have got one since.
		a.known, a.changed, a.inlined, a.found = map[sqlparse.Expr]value{}, false, 0, nil
		for _, n := range nodes {
			a.visit(n)
		}
		if !a.changed {
			break
		}
	}
	for _, v := range a.names { // as in JOIN (SELECT 'P1' AS patient) USING (patient)
		if v.identifies {
			a.compare(value{identifies: true}, value{constants: slices.DeleteFunc(v.constants, lacksDigit)})
		}
	}
}

// appendNodes lists a syntax tree, each node after its parts. It uses reflection, so that new syntax hides nothing.
func appendNodes(list []any, v reflect.Value) []any {
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		return appendNodes(list, v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			list = appendNodes(list, v.Index(i))
		}
	case reflect.Struct:
		for field, part := range v.Fields() {
			if field.IsExported() && field.Type != reflect.TypeFor[sqlparse.Pos]() {
				list = appendNodes(list, part)
			}
		}
		if v.CanAddr() {
			list = append(list, v.Addr().Interface())
		}
	}
	return list
}

func (a *analysis) addTables(nodes []any) {
	ctes := map[string]bool{}
	for _, n := range nodes {
		if cte, ok := n.(*sqlparse.CTE); ok {
			ctes[strings.ToLower(cte.Name)] = true
		}
	}

	for _, n := range nodes {
		switch n := n.(type) {
		case *sqlparse.TableName:
			if !ctes[strings.ToLower(n.Name)] || a.lookUp(n.Database, n.Name) != nil {
				a.addTable(n.Database, n.Name, n.Alias)
			}
		case *sqlparse.Insert:
			a.addTable(n.Database, n.Table, "")
		case *sqlparse.Update:
			a.addTable(n.Database, n.Table, n.Alias)
		case *sqlparse.Delete:
			a.addTable(n.Database, n.Table, n.Alias)
		}
	}
}

// lookUp returns the table or view with a name, or nil. The database of a study also offers those of assay.
func (a *analysis) lookUp(database, name string) *schema.Table {
	for _, local := range []string{name, strings.TrimSuffix(strings.ToLower(name), "__all")} {
		for _, full := range []string{catalog.TableName(cmp.Or(database, a.text.Database), local), local} {
			if t, ok := a.Snap.Table(full); ok {
				return t
			}
			if v, ok := a.Snap.View(full); ok {
				return v
			}
		}
	}
	return nil
}

// addTable defines the columns of a table or view. One that is gone, or has another name by now, may be any table.
func (a *analysis) addTable(database, name, alias string) {
	t := a.lookUp(database, name)
	if t == nil {
		a.lacksNames = true
		for _, other := range slices.Concat(a.Snap.Tables(), a.Snap.DroppedTables()) {
			a.addIdentifiers(other)
		}
		return
	}

	qualifier := strings.ToLower(cmp.Or(alias, name))
	a.tables[qualifier] = append(a.tables[qualifier], t)
	for _, c := range t.Columns {
		a.define(c.Name, value{varies: true})
	}
	if t.IsView() {
		a.addView(t)
	} else {
		a.addIdentifiers(t)
	}
}

func (a *analysis) addIdentifiers(t *schema.Table) {
	if !a.hidesIdentifiers(t) {
		return
	}
	a.readsHidden = true
	a.define(schema.VirtualSubject, value{identifies: true, varies: true})
	for _, c := range t.Columns {
		if IsIdentifier(t, c.Name) {
			a.define(c.Name, value{identifies: true, varies: true})
		}
	}
}

// addView defines the columns that a view has from a subject. Its constants are not the text's.
func (a *analysis) addView(v *schema.Table) {
	inner := a.views[v.ID]
	if inner == nil {
		inner = newAnalysis(a.Reader, Text{Database: v.Database})
		inner.views, a.views[v.ID] = a.views, inner
		if query, err := sqlparse.Parse(v.View.Query); err == nil {
			inner.run([]sqlparse.Statement{query})
		}
	}
	for i, name := range v.View.Names {
		if inner.names[strings.ToLower(name)].identifies {
			a.readsHidden = true
			a.define(v.Columns[i].Name, value{identifies: true, varies: true})
		}
	}
}

// define adds to what a name may stand for.
func (a *analysis) define(name string, v value) {
	if name == "" {
		return
	}
	if v.varies { // as in COALESCE(patient, 'none')
		v.constants = nil
	}
	name = strings.ToLower(name)
	old, exists := a.names[name]
	next := either(old, v)
	a.names[name] = next
	a.changed = a.changed || !exists || next.identifies != old.identifies || len(next.constants) > len(old.constants)
}

// visit evaluates an expression, or defines the names that another node introduces.
func (a *analysis) visit(node any) {
	switch n := node.(type) {
	case *sqlparse.SelectItem:
		a.define(n.Alias, a.evaluate(n.Expr, nil))
	case *sqlparse.CTE:
		a.defineColumns(n.Columns, n.Query)
	case *sqlparse.DerivedTable:
		a.defineColumns(n.Columns, n.Query)
	case *sqlparse.SetOperation:
		a.visitSetOperation(n)
	case *sqlparse.Rows:
		a.addUnnamed(either(a.columnsOf(n)...))
	case *sqlparse.TableFunction:
		rows := either(a.evaluateAll(n.Call.Args, nil)...)
		a.addUnnamed(rows)
		for _, name := range n.Columns {
			a.define(name, rows)
		}
	case *sqlparse.Pivot:
		a.lacksNames = true
		for _, item := range n.In {
			a.compare(a.evaluate(n.For, nil), a.evaluate(item.Expr, nil))
		}
	case *sqlparse.Assignment:
		a.compare(a.names[strings.ToLower(n.Name.Name)], a.evaluate(n.Value, nil))
	case *sqlparse.Insert:
		a.visitInsert(n)
	case *sqlparse.Set:
		for _, part := range appendNodes(nil, reflect.ValueOf(n)) {
			if literal, ok := part.(*sqlparse.Literal); ok {
				a.addUnnamed(a.evaluate(literal, nil))
			}
		}
	case sqlparse.Expr:
		a.evaluate(n, nil)
	}
}

func (a *analysis) addUnnamed(v value) {
	all := either(value{constants: a.unnamed}, v).constants
	a.changed = a.changed || !a.lacksNames || len(all) > len(a.unnamed)
	a.unnamed, a.lacksNames = all, true
}

func (a *analysis) defineColumns(names []string, q sqlparse.Query) {
	columns := a.columnsOf(q)
	for i, name := range names {
		if len(columns) == len(names) {
			a.define(name, columns[i])
		} else { // a star hides which column is which
			a.define(name, value{mayIdentify: true, varies: true})
		}
	}
}

// visitSetOperation gives the names of the first query the values of both. INTERSECT and EXCEPT compare them.
func (a *analysis) visitSetOperation(n *sqlparse.SetOperation) {
	left, right := a.columnsOf(n.Left), a.columnsOf(n.Right)
	first, _ := firstQuery(n).(*sqlparse.Select)
	for i := range min(len(left), len(right)) {
		if n.Kind != sqlparse.Union {
			a.compare(left[i], right[i])
		}
		if first == nil {
			continue
		}
		name := first.Items[i].Alias
		if column, ok := first.Items[i].Expr.(*sqlparse.Column); ok {
			name = cmp.Or(name, column.Name)
		}
		a.define(name, right[i])
	}
}

func firstQuery(q sqlparse.Query) sqlparse.Query {
	if op, ok := q.(*sqlparse.SetOperation); ok {
		return firstQuery(op.Left)
	}
	return q
}

func (a *analysis) visitInsert(n *sqlparse.Insert) {
	var names []string
	for _, c := range n.Columns {
		names = append(names, c.Name)
	}
	if t := a.lookUp(n.Database, n.Table); t != nil && names == nil {
		for _, c := range t.Columns {
			names = append(names, c.Name)
		}
	}
	columns := a.columnsOf(cmp.Or[sqlparse.Query](n.Query, &sqlparse.Rows{Items: n.Rows}))
	for i := range min(len(names), len(columns)) {
		a.compare(a.names[strings.ToLower(names[i])], columns[i])
	}
}

// columnsOf describes the columns of a query. A star counts as one, which may be anything.
func (a *analysis) columnsOf(q sqlparse.Query) (columns []value) {
	merge := func(row []value) {
		for i, v := range row {
			if i == len(columns) {
				columns = append(columns, value{})
			}
			columns[i] = either(columns[i], v)
		}
	}
	switch q := q.(type) {
	case *sqlparse.Select:
		for _, item := range q.Items {
			if item.Star {
				columns = append(columns, value{mayIdentify: true, constants: a.unnamed})
			} else {
				columns = append(columns, a.evaluate(item.Expr, nil))
			}
		}
	case *sqlparse.SetOperation:
		merge(a.columnsOf(q.Left))
		merge(a.columnsOf(q.Right))
	case *sqlparse.Rows:
		for _, row := range q.Items {
			merge(a.evaluateAll(row, nil))
		}
	}
	return columns
}
