package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// tableFor returns the result of SHOW or DESCRIBE.
func (s *execution) tableFor(n *sqlparse.Show) (*Result, error) {
	information, err := s.showsInformation(n)
	if err != nil {
		return nil, err
	}
	var v *logical.Values
	switch n.Kind {
	case sqlparse.ShowTables:
		v = s.showTables(n, information)
	case sqlparse.ShowDatabases:
		v = textTable([]string{"Database"}, []string{system.Database}, []string{"information_schema"})
	case sqlparse.ShowVariables:
		v = s.showVariables(n.Global)
	case sqlparse.ShowWarnings:
		// Warnings travel with each result; a session does not keep them.
		v = textTable([]string{"Level", "Code", "Message"})
	case sqlparse.ShowFunctions:
		v = showFunctions()
	case sqlparse.ShowTableStatus:
		v = s.showStatus(information)
	case sqlparse.ShowFixed:
		v = s.showFixed(n.Topic)
	case sqlparse.ShowCreateDatabase:
		v = textTable([]string{"Database", "Create Database"}, []string{n.Database, "CREATE DATABASE `" + n.Database + "`"})
	default:
		if v, err = s.showTable(n, information); err != nil {
			return nil, err
		}
	}
	if n.Like != "" {
		if v.Rows, err = filterLike(v.Rows, n.Like); err != nil {
			return nil, err
		}
	}
	if n.Where != nil {
		if err := s.newBinder().Keep(v, n.Where); err != nil {
			return nil, err
		}
	}
	return s.constantResult(v), nil
}

func textTable(names []string, rows ...[]string) *logical.Values {
	v := &logical.Values{}
	for _, n := range names {
		v.Columns = append(v.Columns, batch.Field{Name: n, Type: schema.TypeVarchar})
	}
	for _, r := range rows {
		var row []schema.Value
		for _, c := range r {
			row = append(row, schema.TextValue(c))
		}
		v.Rows = append(v.Rows, row)
	}
	return v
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

func (s *execution) showTables(n *sqlparse.Show, information bool) *logical.Values {
	v := textTable([]string{"Tables_in_" + cmp.Or(lower(n.Database), system.Database), "Table_type"})
	if !n.Full {
		v.Columns = v.Columns[:1]
	}
	if information {
		for _, name := range bind.InformationTables() {
			v.Rows = append(v.Rows, textValues(strings.ToUpper(name), "SYSTEM VIEW")[:len(v.Columns)])
		}
		return v
	}
	for _, t := range s.newBinder().Visible() {
		row := []schema.Value{schema.TextValue(t.Name), schema.TextValue("BASE TABLE")}
		v.Rows = append(v.Rows, row[:len(v.Columns)])
	}
	for _, t := range s.newBinder().Views() {
		row := []schema.Value{schema.TextValue(t.Name), schema.TextValue("VIEW")}
		v.Rows = append(v.Rows, row[:len(v.Columns)])
	}
	slices.SortFunc(v.Rows, func(a, b []schema.Value) int { return strings.Compare(a[0].S, b[0].S) })
	return v
}

// showVariables lists the session's variables, or the server's own.
func (s *execution) showVariables(global bool) *logical.Values {
	v := textTable([]string{"Variable_name", "Value"})
	vars := system.Variables()
	if !global {
		maps.Copy(vars, s.effectiveSettings())
	}
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		v.Rows = append(v.Rows, []schema.Value{schema.TextValue(name), schema.TextValue(vars[name].String())})
	}
	return v
}

func showFunctions() *logical.Values {
	v := textTable([]string{"Name", "Kind", "Signature", "Description", "Nulls", "Aliases"})
	for _, f := range function.All() {
		v.Rows = append(v.Rows, textTable(nil, []string{f.Name, f.Kind, strings.Join(f.Signatures, "; "), f.Doc, f.Nulls, strings.Join(f.Aliases, ", ")}).Rows...)
	}
	return v
}

// showTable handles the forms of SHOW that describe one table or view.
func (s *execution) showTable(n *sqlparse.Show, information bool) (*logical.Values, error) {
	if v, ok := s.newBinder().FindView(n.Table); ok && !information {
		return s.showView(n, v)
	}
	t, err := s.newBinder().Describe(&sqlparse.TableName{Pos: n.Pos, Database: n.Database, Name: n.Table})
	if err != nil {
		return nil, err
	}
	switch n.Kind {
	case sqlparse.ShowCreateView:
		return nil, s.errorf(n.Pos, errs.Meaning, "not-a-view", 1347, "%q is a table, not a view", t.Name).WithHint("use SHOW CREATE TABLE")
	case sqlparse.ShowCreateTable:
		return textTable([]string{"Table", "Create Table"}, []string{t.Name, createText(t)}), nil
	case sqlparse.ShowIndexes:
		return showIndexes(), nil
	case sqlparse.ShowColumns:
		return showColumns(t, n.Full), nil
	}
	return nil, errs.New(errs.Internal, "bug", "BUG: no SHOW of kind %d", n.Kind)
}

// createText returns the CREATE TABLE statement for t. The codec and any attached location appear as comments.
func createText(t *schema.Table) string {
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE TABLE `%s` (\n", t.Name)
	for i, c := range t.Columns {
		comma := ","
		if i == len(t.Columns)-1 {
			comma = ""
		}
		typ := c.Type.String()
		switch c.Type.Kind {
		case schema.Varchar:
			typ = "TEXT"
		case schema.Timestamp:
			typ = "DATETIME(6)"
		}
		fmt.Fprintf(&b, "  `%s` %s%s\n", c.Name, typ, comma)
	}
	if t.IsAttached() {
		fmt.Fprintf(&b, ") /* %s */", strings.ReplaceAll(t.Describe(), "*/", "* /"))
		return b.String()
	}
	b.WriteString(")")
	if len(t.PartitionBy) > 0 {
		fmt.Fprintf(&b, "\nPARTITION BY (%s)", system.PartitionText(t))
	}
	if len(t.SortBy) > 0 {
		fmt.Fprintf(&b, "\nORDER BY (%s)", system.SortText(t))
	}
	if t.Codec != schema.CodecZstd {
		fmt.Fprintf(&b, " /* codec: %s */", t.Codec)
	}
	return b.String()
}
