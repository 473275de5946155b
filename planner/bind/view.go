package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A view is a query in FROM with a text of its own, so it is bound by a binder of its own: for the same principal, so that a view shows
// nobody more than the tables below it do. Who may not see one of those does not see the view.

// Limits of what one statement names.
const (
	maxViews  = 16  // within each other
	maxTables = 512 // in all, each use of a view or a common table expression counted anew
)

// view binds the use of a view.
func (b *Binder) view(v *schema.Table, t *sqlparse.TableName, alias string) (logical.Node, *scope, error) {
	n, hidden, err := b.viewed(v, t.Pos)
	if hidden {
		return nil, nil, b.unknownTable(t.Name, t.Pos)
	}
	if err != nil {
		return nil, nil, err
	}
	s := &scope{}
	for i, f := range n.Fields() {
		s.add(alias, v.Columns[i].Name, f.Type, false)
	}
	return n, s, nil
}

// viewed binds the query of a view. It is hidden when the principal may not see a table in it.
func (b *Binder) viewed(v *schema.Table, p sqlparse.Pos) (n logical.Node, hidden bool, err error) {
	name := strings.ToLower(v.Name)
	switch {
	case slices.Contains(b.views, name):
		return nil, false, b.errorf(p, errs.Meaning, "view-recursion", 1462, "view %q reads itself, by way of %s", v.Name, strings.Join(b.views, ", "))
	case len(b.views) >= maxViews:
		return nil, false, b.errorf(p, errs.TooLarge, "too-deep", 3064, "more than %d views lie within each other", maxViews)
	}
	in := &Binder{
		Text: v.View.Query, Tables: b.Tables, Policy: b.Policy, Principal: b.Principal, Env: b.Env, Sizes: b.Sizes, Run: b.Run, Settings: b.Settings,
		depth: b.depth, parameters: b.parameters, named: b.named, version: b.version, Past: b.Past, views: append(b.views[:len(b.views):len(b.views)], name),
	}
	stmt, err := sqlparse.Parse(v.View.Query)
	if q, ok := stmt.(sqlparse.Query); ok && err == nil {
		n, err = in.bindUnrounded(q)
	}
	if err == nil {
		n, err = frozen(n, v)
	}
	b.parameters = in.parameters
	if in.denied {
		b.denied = true
		return nil, true, nil
	}
	for _, w := range in.Warnings {
		b.warnOnce(p, w.Code, "in view \""+v.Name+"\": "+w.Message)
	}
	return n, false, b.inView(err, v, p)
}

// inView gives an error in a view's query the view's name and the place where the statement names it: that is the text its reader has.
func (b *Binder) inView(err error, v *schema.Table, p sqlparse.Pos) error {
	e := errs.As(err)
	if e == nil || e.Code == "view-recursion" && strings.HasPrefix(e.Detail, "view ") {
		return err
	}
	out := *e
	out.Detail, out.MySQL, out.SQL, out.Suggestions = "in view \""+v.Name+"\": "+e.Detail, 1356, sqlparse.Locate(b.Text, p), nil
	return &out
}

// frozen gives the columns that the query had when the view was made, though * may stand for more by now.
func frozen(n logical.Node, v *schema.Table) (logical.Node, error) {
	fields := n.Fields()
	if slices.EqualFunc(fields, v.View.Names, func(f batch.Field, name string) bool { return strings.EqualFold(f.Name, name) }) {
		return n, nil
	}
	p := &logical.Project{Input: n, Names: v.View.Names}
	for _, name := range v.View.Names {
		called := func(f batch.Field) bool { return strings.EqualFold(f.Name, name) }
		at := slices.IndexFunc(fields, called)
		if at < 0 || slices.ContainsFunc(fields[at+1:], called) {
			return nil, errs.New(errs.Meaning, "view-outdated", "its query does not give one column %q any more", name).
				WithHint("see SHOW CREATE VIEW, and make it anew with CREATE OR REPLACE VIEW")
		}
		p.Exprs = append(p.Exprs, &expr.Column{Index: at, Name: name, Typ: fields[at].Type})
	}
	return p, nil
}

// countTable bounds the tables that a statement names, in its views too.
func (b *Binder) countTable(p sqlparse.Pos) error {
	if b.named == nil {
		b.named = new(int)
	}
	if *b.named++; *b.named > maxTables {
		return b.errorf(p, errs.TooLarge, "too-many-tables", 1116, "the statement reads more than %d tables, those of its views included", maxTables)
	}
	return nil
}

// Viewable is a view that the principal may see.
type Viewable struct {
	*schema.Table        // Columns are typed as they are now
	Broken        string // why its query cannot be run any more; "" when it can
}

// Views lists the views that the principal may see, by name.
func (b *Binder) Views() []Viewable {
	var out []Viewable
	for _, v := range b.Tables.Views() {
		if x, ok := b.viewable(v); ok {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(x, y Viewable) int { return strings.Compare(x.Name, y.Name) })
	return out
}

// FindView returns a view that the principal may see.
func (b *Binder) FindView(name string) (Viewable, bool) {
	v, ok := b.Tables.View(name)
	if !ok {
		return Viewable{}, false
	}
	return b.viewable(v)
}

func (b *Binder) viewable(v *schema.Table) (Viewable, bool) {
	alone := &Binder{Tables: b.Tables, Policy: b.Policy, Principal: b.Principal}
	if b.Env != nil { // without its collector: a view that is only listed must not warn
		alone.Env = &expr.Env{Zone: b.Env.Zone, Now: b.Env.Now}
	}
	n, hidden, err := alone.viewed(v, sqlparse.Pos{})
	if hidden {
		return Viewable{}, false
	}
	if err != nil {
		return Viewable{v, err.Error()}, true
	}
	now := *v
	now.Columns = slices.Clone(v.Columns)
	for i, f := range n.Fields() {
		if now.Columns[i].Type = expr.Shown(f.Type); f.Type.IsInterval() {
			now.Columns[i].Type = schema.TypeVarchar
		}
	}
	return Viewable{&now, ""}, true
}

// Define returns the definition of a view of a query. Columns are the names given to its columns, nil to keep them.
func (b *Binder) Define(n *sqlparse.CreateView) (*schema.Table, error) {
	b.views = []string{strings.ToLower(n.Name)}
	tree, err := b.Bind(n.Query)
	if err != nil {
		return nil, err
	}
	fields := tree.Fields()
	if len(n.Columns) > 0 && len(n.Columns) != len(fields) {
		return nil, b.errorf(n.Pos, errs.Meaning, "column-count", 1353, "view %q names %d columns and its query gives %d", n.Name, len(n.Columns), len(fields))
	}
	v := &schema.Table{Name: n.Name, Codec: schema.CodecNone, View: &schema.View{Query: n.Text}}
	for i, f := range fields {
		c := schema.Column{Name: f.Name, Type: f.Type}
		if len(n.Columns) > 0 {
			c.Name = n.Columns[i]
		}
		if v.Column(c.Name) >= 0 {
			return nil, b.errorf(n.Pos, errs.Meaning, "duplicate-column", 1060, "view %q has two columns named %q", n.Name, c.Name).WithHint("name them apart: ... AS name")
		}
		if schema.ValidateName("column", c.Name) != nil {
			return nil, b.errorf(n.Pos, errs.Meaning, "bad-name", 1166, "column %d of view %q, %s, needs a name", i+1, n.Name, f.Name).WithHint("write ... AS name")
		}
		if c.Type.Kind == schema.Null || c.Type.IsInterval() {
			c.Type = schema.TypeVarchar
		}
		v.Columns, v.View.Names = append(v.Columns, c), append(v.View.Names, f.Name)
	}
	return v, nil
}
