package infer

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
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

	Weights       map[string]convert.Weight // of the Warnings; those that it lacks are serious
	Kinds         map[string]finding.Kind   // of the Warnings that are findings
	Proven        map[string]convert.Form   // by column; see convert.Decision
	Questions     []Question                // that must be answered before the target is used
	Unconfirmed   []UnconfirmedMark
	NeedsRounding bool // some computed values have more decimal places than their column can get

	// Partial is set if the evidence does not suffice. That of Examine always does.
	Partial bool

	evidence [][]dialect.Evidence // per column, except new companions
}

// Weigh sets the weight of some remarks.
func (t *Target) Weigh(w convert.Weight, remarks ...string) {
	if t.Weights == nil {
		t.Weights = map[string]convert.Weight{}
	}
	for _, text := range remarks {
		t.Weights[text] = w
	}
}

// Classify makes a finding of a remark, which then holds the file unless it becomes a note.
func (t *Target) Classify(kind finding.Kind, remark string) {
	if t.Kinds == nil {
		t.Kinds = map[string]finding.Kind{}
	}
	t.Kinds[remark] = kind
}

// Find adds a warning that is a finding.
func (t *Target) Find(kind finding.Kind, text string) {
	t.Warnings = append(t.Warnings, text)
	t.Classify(kind, text)
}

// Note adds a remark that changes no result, and so goes to the notes of the receipt.
func (t *Target) Note(text string) { t.remark(convert.Routine, text) }

func (t *Target) remark(w convert.Weight, text string) {
	t.Warnings = append(t.Warnings, text)
	t.Weigh(w, text)
}

// Evidence explains the type and form of a column.
func (t *Target) Evidence(column int) []dialect.Evidence {
	if column >= len(t.evidence) {
		return nil
	}
	return t.evidence[column]
}

// ProvesPoint reports whether the cells of some column prove the decimal point.
func (t *Target) ProvesPoint() bool {
	return slices.ContainsFunc(slices.Concat(t.evidence...), func(e dialect.Evidence) bool {
		return e.What == "decimal" && e.Value == "." && e.Confidence == 1
	})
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
	for i, c := range t.Table.Columns {
		p.Types = append(p.Types, c.Type)
		if c.Type == schema.TypeVarchar && c.Duration.Type().Kind == schema.Time {
			p.Times = append(p.Times, i)
		}
	}

	p.Key = slices.DeleteFunc(t.Table.KeyOrdinals(), func(i int) bool { return t.Fields[i] < 0 })
	p.Companions = companions(t.Table, t.Forms)
	for _, k := range p.Companions {
		if k.Column < 0 || p.Types[k.Column] != schema.TypeVarchar || p.Fields[k.Base] < 0 {
			return nil, fmt.Errorf("column %q cannot fill its %s column", t.Table.Columns[k.Base].Name, k.Role)
		}
	}
	return p, nil
}

// Equal reports whether both targets convert and store rows identically.
func (t *Target) Equal(other *Target) bool {
	a, b := *t, *other
	a.Warnings, a.evidence = b.Warnings, b.evidence
	a.Weights, a.Proven, a.Questions = b.Weights, b.Proven, b.Questions
	a.Kinds, a.Unconfirmed, a.NeedsRounding = b.Kinds, b.Unconfirmed, b.NeedsRounding
	return reflect.DeepEqual(a, b)
}

// NewTable defines a table from a file's fields. With textTypes, every column is VARCHAR.
func NewTable(
	snap *catalog.Snapshot, table string, file *dialect.File, evidence *Evidence, textTypes bool,
) (*Target, error) {
	if evidence.Counts.Records == 0 {
		return nil, errNoRows(table)
	}

	def := &schema.Table{Name: table, Codec: schema.CodecZstd, Inferred: true}
	t := &Target{Changed: true, Warnings: slices.Clone(file.Warnings)}
	for i, name := range file.Names {
		if !file.Ignores(i) {
			t.addColumn(def, name, i)
		}
	}

	if len(def.Columns) == 0 {
		return nil, errs.New(errs.Meaning, "no-columns",
			"the file has no columns, or the mapping leaves out every one of them")
	}

	y := typing{def: def, evidence: evidence, textTypes: textTypes}
	err := y.apply(t)
	if err == nil {
		t.Table, err = snap.Define(def, 0)
	}
	return t, err
}

func errNoRows(table string) error {
	return errs.New(errs.Meaning, "no-rows", "the file holds a header and no records: table %q cannot be made from it",
		table).
		WithHint("create the table first, or send a file with records")
}

// addColumn appends a column, which is VARCHAR until its type is decided.
func (t *Target) addColumn(def *schema.Table, name string, field int) {
	def.Columns = append(def.Columns, schema.Column{Name: name, Type: schema.TypeVarchar})
	t.Fields = append(t.Fields, field)
	t.Changed = true
}

// Evolve matches a file to an existing table. As far as the table's policy allows, it adds columns and
// widens types. Cells that still do not fit are rejected.
func Evolve(
	snap *catalog.Snapshot, table *schema.Table, history History, file *dialect.File, evidence *Evidence,
	textTypes bool,
) (*Target, error) {
	t := &Target{Table: table, Version: table.Version, Warnings: slices.Clone(file.Warnings)}
	extra, err := t.matchWithoutCompanions(file)
	if err != nil {
		return nil, err
	}

	def := *table
	def.Columns = slices.Clone(table.Columns)
	if table.EffectivePolicy().Columns != schema.ColumnsAdd {
		if err := t.handleUnknown(file, extra); err != nil {
			return nil, err
		}
		extra = nil
	}

	for _, field := range extra {
		t.addColumn(&def, file.Names[field], field)
		t.Note(fmt.Sprintf("column %q is new", file.Names[field]))
	}

	y := typing{def: &def, existing: len(table.Columns), history: history, evidence: evidence, textTypes: textTypes}
	if err := y.apply(t); err != nil {
		return nil, err
	}
	if t.Changed {
		t.Table, err = snap.Define(&def, table.Version)
	}
	return t, err
}
