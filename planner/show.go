package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// tableFor returns the result of SHOW or DESCRIBE.
func (h *showHandler) tableFor(n *sqlparse.Show) (*logical.Values, error) {
	var err error
	var v *logical.Values
	switch n.Kind {
	case sqlparse.ShowTables:
		v = h.showTables(n)
	case sqlparse.ShowDatabases:
		v = textTable([]string{"Database"})
		for _, name := range system.AllDatabases(h.guard.Databases()) {
			v.Rows = append(v.Rows, textValues(name))
		}
	case sqlparse.ShowVariables:
		v = h.showVariables(n.Global)
	case sqlparse.ShowWarnings:
		v = showConditions(h.previous, false)
	case sqlparse.ShowFunctions:
		if v, err = h.showFunctionStatus(n); err != nil {
			return nil, err
		}
	case sqlparse.ShowCreateFunction:
		return h.showCreateFunction(n)
	case sqlparse.ShowTableStatus:
		v = h.showStatus(n.Database)
	case sqlparse.ShowFixed:
		v = h.showFixed(n.Topic)
	case sqlparse.ShowCreateDatabase:
		v = textTable([]string{"Database", "Create Database"}, []string{n.Database, h.createDatabaseText(n)})
	default:
		if v, err = h.showTable(n); err != nil {
			return nil, err
		}
	}

	if n.Like != "" {
		if v.Rows, err = filterLike(v.Rows, n.Like); err != nil {
			return nil, err
		}
	}
	if n.Where != nil {
		if err := h.newBinder().FilterRows(v, n.Where); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// filterLike keeps the rows whose first column matches a LIKE pattern, ignoring case.
func filterLike(rows [][]schema.Value, pattern string) ([][]schema.Value, error) {
	col := &expr.Column{Name: "name", Typ: schema.TypeVarchar}
	cond, err := expr.NewCall("like", col, &expr.Literal{Value: schema.TextValue(strings.ToLower(pattern))})
	if err != nil {
		return nil, err
	}

	prog, err := expr.Compile(cond, &expr.Env{})
	if err != nil {
		return nil, err
	}

	b := batch.NewBuilder(schema.TypeVarchar, len(rows))
	for _, r := range rows {
		b.Text(strings.ToLower(r[0].S))
	}

	keep, err := prog.Filter(&batch.Batch{Cols: []*batch.Vector{b.Finish()}, Len: len(rows)})
	if err != nil {
		return nil, err
	}

	var out [][]schema.Value
	for _, i := range keep {
		out = append(out, rows[i])
	}
	return out, nil
}
