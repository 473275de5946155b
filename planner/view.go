package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// createView creates or replaces a view.
func (s *execution) createView(n *sqlparse.CreateView) (*Result, error) {
	if t, ok := s.snap.Table(n.Name); ok {
		return nil, s.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "%q already exists as a table", t.Name)
	}
	if err := schema.CheckReserved(n.Name); err != nil {
		return nil, s.withPosition(err, n.Pos, 1050)
	}
	expect := uint32(0)
	old, exists := s.snap.View(n.Name)
	switch {
	case exists && !n.Replace && !n.Alter:
		return nil, s.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "view %q already exists", old.Name).WithHint("use CREATE OR REPLACE VIEW")
	case !exists && n.Alter:
		return nil, s.errorf(n.Pos, errs.NotFound, "unknown-table", 1146, "there is no view %q", n.Name)
	case exists:
		if _, visible := s.newBinder().FindView(n.Name); !visible {
			return nil, s.errorf(n.Pos, errs.Denied, "view-denied", 1142, "view %q reads tables that you may not see", old.Name)
		}
		expect = old.Version
	}
	b := s.newBinder()
	b.Params = nil // a view outlives the request and its parameters
	v, err := b.Define(n)
	s.warn(b.Warnings)
	if err != nil {
		return nil, err
	}
	s.warnIgnored(n.Ignored)
	res, err := s.propose(&catalog.PutTable{Table: *v, Expect: expect, At: s.now().UnixMicro()})
	return res, s.withPosition(err, n.Pos, 1050)
}

func (s *execution) warnIgnored(clauses []string) {
	if len(clauses) > 0 {
		s.warnings = append(s.warnings, Warning{Code: "clause-ignored", Message: "these clauses have no effect: " + strings.Join(clauses, ", ")})
	}
}

func (s *execution) dropView(n *sqlparse.DropView) (*Result, error) {
	if len(n.Views) != 1 {
		return nil, s.errorf(n.Views[1].Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: dropping several views at once").
			WithHint("drop them one by one: each is a separate catalog change")
	}
	name := n.Views[0]
	v, ok := s.newBinder().FindView(name.Name)
	if ok {
		res, err := s.propose(&catalog.DropTable{Name: v.Name, Expect: v.Version, At: s.now().UnixMicro()})
		return res, s.withPosition(err, name.Pos, 1051)
	}
	if t, _, err := s.newBinder().Find(name.Name, name.Pos); err == nil {
		return nil, s.errorf(name.Pos, errs.Meaning, "not-a-view", 1347, "%q is a table, not a view", t.Name).WithHint("use DROP TABLE")
	}
	if n.IfExists {
		s.warnings = append(s.warnings, Warning{Code: "unknown-table", Message: "there is no view " + name.Name})
		return s.constantResult(&logical.Values{}), nil
	}
	return nil, s.errorf(name.Pos, errs.NotFound, "unknown-table", 1051, "there is no view %q", name.Name)
}

func (s *execution) showView(n *sqlparse.Show, v bind.Viewable) (*logical.Values, error) {
	switch n.Kind {
	case sqlparse.ShowCreateTable, sqlparse.ShowCreateView:
		return textTable([]string{"View", "Create View", "character_set_client", "collation_connection"},
			[]string{v.Name, viewText(v.Table), "utf8mb4", "utf8mb4_bin"}), nil
	case sqlparse.ShowIndexes:
		return showIndexes(), nil
	}
	return showColumns(v.Table, n.Full), nil
}

// viewText returns the CREATE VIEW statement for v.
func viewText(v *schema.Table) string {
	names := make([]string, len(v.Columns))
	for i, c := range v.Columns {
		names[i] = "`" + c.Name + "`"
	}
	return "CREATE VIEW `" + v.Name + "` (" + strings.Join(names, ", ") + ") AS " + v.View.Query
}
