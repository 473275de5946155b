package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Tables is what the binder needs of a catalog snapshot.
type Tables interface {
	Table(name string) (*schema.Table, bool)
	Tables() []*schema.Table
	View(name string) (*schema.Table, bool)
	Views() []*schema.Table
}

// Principal is who asks.
type Principal struct {
	Name  string
	Roles []string
}

// Access is what a policy allows on one table. RowFilter and Masks refer to the table's columns by ordinal.
type Access struct {
	Visible   bool                 // false: the table does not exist for this principal
	RowFilter expr.Expr            // BOOLEAN, nil for all rows
	Masks     map[uint32]expr.Expr // by column id: what is seen instead of the column
	MaxBytes  int64                // limit on the estimate of a scan, 0 for none
	ReadOnly  bool                 // statements may not change its rows
}

// Policy says what a principal may see of a table. It must be safe for concurrent use.
type Policy interface {
	Access(p Principal, t *schema.Table) (Access, error)
}

// AllowAll is the policy of a node without policies.
type AllowAll struct{}

// Access allows everything.
func (AllowAll) Access(Principal, *schema.Table) (Access, error) { return Access{Visible: true}, nil }

const systemDatabase = "information_schema"

// relation resolves a table name to a plan and its columns. It is the only way to data.
func (b *Binder) relation(t *sqlparse.TableName) (logical.Node, *scope, error) {
	if t.Sample != nil {
		all := *t
		all.Sample = nil
		n, s, err := b.relation(&all)
		if err == nil {
			n, err = b.sampled(n, t.Sample)
		}
		return n, s, err
	}
	if t.AsOf != nil {
		return b.asOf(t)
	}
	database := t.Database
	if database == "" {
		database = b.database()
	}
	alias := t.Alias
	if alias == "" {
		alias = t.Name
	}
	if err := b.countTable(t.Pos); err != nil {
		return nil, nil, err
	}
	if strings.EqualFold(database, systemDatabase) {
		return b.system(t, alias)
	}
	if !strings.EqualFold(database, system.Database) {
		e := b.errorf(t.Pos, errs.Meaning, "unknown-database", 1049, "there is no database %q", database)
		return nil, nil, e.WithHint("the databases are %s and %s", system.Database, systemDatabase)
	}
	if b.IsSystem(t.Name) {
		if b.version != 0 {
			return nil, nil, b.errorf(t.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: AS OF with the system table %q", t.Name)
		}
		return b.systemTable(t, alias)
	}
	if v, ok := b.Tables.View(t.Name); ok {
		return b.view(v, t, alias)
	}
	table, access, err := b.Find(t.Name, t.Pos)
	if err != nil {
		return nil, nil, err
	}
	return b.scan(table, access, alias)
}

// Find returns a table that the principal may see.
func (b *Binder) Find(name string, pos sqlparse.Pos) (*schema.Table, Access, error) {
	if table, ok := b.Tables.Table(name); ok {
		access, err := b.policy().Access(b.Principal, table)
		if err != nil {
			return nil, Access{}, err
		}
		if access.Visible {
			return table, access, nil
		}
		b.denied = true
	}
	return nil, Access{}, b.unknownTable(name, pos)
}

func (b *Binder) unknownTable(name string, pos sqlparse.Pos) error {
	e := b.errorf(pos, errs.NotFound, "unknown-table", 1146, "there is no table %q", name)
	if len(b.views) > 0 {
		return e // whoever made the view is not there to be asked what was meant
	}
	if at := strings.LastIndexByte(name, '.'); at > 0 && slices.Contains(b.names(), name[at+1:]) {
		return e.WithHint("write `%s`: there are no projects or datasets", name[at+1:])
	}
	return e.Suggest(sqlparse.Nearest(name, b.names())...)
}

func (b *Binder) policy() Policy {
	if b.Policy == nil {
		return AllowAll{}
	}
	return b.Policy
}

// Visible lists the tables that the principal may see, by name.
func (b *Binder) Visible() []*schema.Table {
	var out []*schema.Table
	for _, t := range b.Tables.Tables() {
		if a, err := b.policy().Access(b.Principal, t); err == nil && a.Visible {
			out = append(out, t)
		}
	}
	slices.SortFunc(out, func(x, y *schema.Table) int { return strings.Compare(x.Name, y.Name) })
	return out
}

func (b *Binder) names() []string {
	var out []string
	for _, t := range b.Visible() {
		out = append(out, t.Name)
	}
	for _, v := range b.Views() {
		out = append(out, v.Name)
	}
	return out
}

// scan builds the barrier: scan with row filter, then the masks.
func (b *Binder) scan(t *schema.Table, a Access, alias string) (logical.Node, *scope, error) {
	s := &logical.Scan{Table: t, Alias: alias, RowFilter: a.RowFilter, MaxBytes: a.MaxBytes, Version: b.version}
	sc := &scope{}
	for _, c := range t.Columns {
		sc.add(alias, c.Name, c.Type, false)
		s.Columns = append(s.Columns, c.ID)
	}
	for _, c := range schema.VirtualColumns() {
		sc.add(alias, c.Name, c.Type, true)
		s.Columns = append(s.Columns, c.ID)
	}
	s.Output = len(s.Columns)
	if len(a.Masks) == 0 {
		return s, sc, nil
	}
	p := logical.Identity(s)
	for i, id := range s.Columns {
		if m, ok := a.Masks[id]; ok {
			p.Exprs[i] = m
			sc.cols[i].typ = m.Type()
		}
	}
	return p, sc, nil
}
