package infer

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Target is the table definition under which a file is converted, and the mapping of fields to its columns.
type Target struct {
	Table    *schema.Table
	Version  uint32         // table version required at commit; 0 if the table must not exist
	Changed  bool           // the commit must store Table
	Fields   []int          // per column: its field, or -1
	Forms    []convert.Form // per column; nil if no evidence was collected
	Warnings []string
}

// Form describes how a column is read, or returns nil if the file-wide rules apply.
func (t *Target) Form(column int) *ColumnForm {
	if t.Forms == nil {
		return nil
	}
	return DescribeForm(t.Forms[column])
}

// Plan returns the plan for converting the file's records.
func (t *Target) Plan(file *dialect.File) (*convert.Plan, error) {
	rules, err := file.Rules()
	if err != nil {
		return nil, err
	}
	p := &convert.Plan{Rules: rules, Fields: t.Fields, Forms: t.Forms, Width: file.Width}
	for _, c := range t.Table.Columns {
		p.Types = append(p.Types, c.Type)
	}
	return p, nil
}

// Equal reports whether both targets convert and store rows identically.
func (t *Target) Equal(other *Target) bool {
	a, b := *t, *other
	a.Warnings, b.Warnings = nil, nil
	return reflect.DeepEqual(a, b)
}

// Declared matches a file's columns to a table without changing the table.
func Declared(table *schema.Table, file *dialect.File) (*Target, error) {
	t := &Target{Table: table, Version: table.Version, Warnings: file.Warnings}
	extra, err := t.match(file)
	if err != nil {
		return nil, err
	}
	return t, t.handleUnknown(file, extra)
}

// NewTable defines a table from a file's fields. With textTypes, every column is VARCHAR.
func NewTable(
	snap *catalog.Snapshot, table string, file *dialect.File, evidence *Evidence, textTypes bool,
) (*Target, error) {
	if evidence.Counts.Records == 0 {
		return nil, errNoRows(table)
	}

	def := &schema.Table{Name: table, Codec: schema.CodecZstd, Inferred: true}
	t := &Target{Changed: true, Warnings: file.Warnings}
	for i, name := range file.Names {
		if file.Ignores(i) {
			continue
		}
		typ := schema.TypeVarchar
		if !textTypes {
			typ = evidence.TypeOf(i)
		}
		def.Columns = append(def.Columns, schema.Column{Name: name, Type: typ})
		t.appendField(i, evidence)
	}

	if len(def.Columns) == 0 {
		return nil, errs.New(errs.Meaning, "no-columns",
			"the file has no columns, or the mapping leaves out every one of them")
	}

	var err error
	t.Table, err = snap.Define(def, 0)
	return t, err
}

func errNoRows(table string) error {
	return errs.New(errs.Meaning, "no-rows", "the file holds a header and no records: table %q cannot be made from it",
		table).
		WithHint("create the table first, or send a file with records")
}

// appendField maps a field to the next column.
func (t *Target) appendField(field int, evidence *Evidence) {
	t.Fields = append(t.Fields, field)
	t.Forms = append(t.Forms, evidence.Columns[field].Form)
}

// matchForms returns the form of each existing column's field.
func (t *Target) matchForms(evidence *Evidence) []convert.Form {
	forms := make([]convert.Form, len(t.Fields))
	for i, f := range t.Fields {
		if f >= 0 {
			forms[i] = evidence.Columns[f].Form
		}
	}
	return forms
}

// Evolve matches a file to a table that loads may change. As far as the table's policy allows, it adds columns and
// widens types. Cells that still do not fit are rejected.
func Evolve(
	snap *catalog.Snapshot, table *schema.Table, history History, file *dialect.File, evidence *Evidence,
	textTypes bool,
) (*Target, error) {
	t := &Target{Table: table, Version: table.Version, Warnings: file.Warnings}
	extra, err := t.match(file)
	if err != nil {
		return nil, err
	}
	t.Forms = t.matchForms(evidence)

	def := *table
	def.Columns = slices.Clone(table.Columns)
	policy := table.Evolve()
	if policy.Widen == schema.WidenYes {
		t.widen(&def, history, evidence)
	}
	if policy.Columns != schema.ColumnsAdd {
		if err := t.handleUnknown(file, extra); err != nil {
			return nil, err
		}
		extra = nil
	}

	for _, field := range extra {
		column := schema.Column{Name: file.Names[field], Type: evidence.TypeOf(field)}
		if textTypes {
			column.Type = schema.TypeVarchar
		}
		def.Columns = append(def.Columns, column)
		t.appendField(field, evidence)
		t.Warnings = append(t.Warnings, fmt.Sprintf("column %q is new", column.Name))
		t.Changed = true
	}
	if t.Changed {
		t.Table, err = snap.Define(&def, table.Version)
	}
	return t, err
}
