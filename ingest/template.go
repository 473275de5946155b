package ingest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// templateOf returns the definition that Request.Template gives a new table. A column list such as "zip VARCHAR, value
// DECIMAL(9,2)" declares some columns and leaves the rest to inference. The name of a table copies its columns, keys,
// policy and subject.
func (s *sender) templateOf(snap *catalog.Snapshot, req *Request) (*schema.Table, error) {
	if model, ok := snap.Table(req.Template); ok && s.SeesTable(model) {
		hidden := s.HiddenColumns(model)
		if slices.ContainsFunc(model.Columns, func(c schema.Column) bool { return hidden[c.ID] }) {
			return nil, s.Whole(model)
		}

		def := *model
		def.ID, def.Version, def.Name = 0, 0, req.Table
		def.Attached, def.Traits = schema.Attachment{}, schema.Traits{Subject: model.Subject, Key: model.Key}
		return &def, nil
	}

	def := &schema.Table{
		Name:   req.Table,
		Codec:  schema.CodecZstd,
		Policy: schema.Policy{Columns: schema.ColumnsAdd, Widen: schema.WidenYes},
	}
	for i, item := range templateItem.FindAllString(req.Template, -1) {
		c, ok := parseColumn(strings.TrimSpace(item))
		if !ok {
			return nil, errs.New(errs.Invalid, "bad-template",
				"template: %q is neither a table nor a column with a type", item).
				WithHint("name an existing table, or list columns such as zip:VARCHAR,value:DECIMAL(9,2)")
		}
		c.ID = uint32(i + 1)
		def.Columns = append(def.Columns, c)
	}
	def.NextColumn = uint32(len(def.Columns) + 1)
	return def, def.Validate()
}

// templateItem splits at the commas outside parentheses.
var templateItem = regexp.MustCompile(`(?:\([^)]*\)|[^,])+`)

// parseColumn parses NAME:TYPE or NAME TYPE. Both parts may contain spaces.
func parseColumn(item string) (schema.Column, bool) {
	for i, r := range item {
		if r != ':' && r != ' ' {
			continue
		}
		if typ, err := schema.ParseType(strings.TrimSpace(item[i+1:])); err == nil {
			return schema.Column{Name: strings.TrimSpace(item[:i]), Type: typ}, true
		}
	}
	return schema.Column{}, false
}

// applyTemplate lets the template guide header detection. For an existing table it only reports disagreements, so that
// a script can send the same parameters every month.
func (ld *load) applyTemplate(snap *catalog.Snapshot, table *schema.Table) error {
	if ld.req.Template == "" {
		return nil
	}

	def, err := ld.sender.templateOf(snap, ld.req)
	if err != nil || table == nil {
		ld.input.Table = def
		return err
	}

	for _, c := range def.Columns {
		if i := table.Column(c.Name); i < 0 || table.Columns[i].Type != c.Type {
			ld.notes = append(ld.notes, fmt.Sprintf(
				"template= was ignored because table %q exists; it has no column %q of type %s",
				table.Name, c.Name, c.Type))
		}
	}
	return nil
}

// templateTarget creates the table from its template, in the same command as the first delivery.
func (ld *load) templateTarget(
	ctx context.Context, snap *catalog.Snapshot, file *dialect.File, evidence *infer.Evidence,
) (*infer.Target, error) {
	def, err := ld.sender.templateOf(snap, ld.req)
	if err != nil {
		return nil, err
	}

	// An empty inferred table would take its types from the file.
	declared := *def
	declared.Inferred, declared.Policy = false, def.EffectivePolicy()
	t, err := ld.evolve(ctx, snap, &declared, file, evidence)
	if err != nil {
		return nil, err
	}

	if _, copied := snap.Table(ld.req.Template); !copied {
		t.OrderByFile()
		t.Warnings = slices.DeleteFunc(t.Warnings, func(w string) bool { return strings.HasSuffix(w, `" is new`) })
		def.Inferred = len(t.Table.Columns) > len(def.Columns)
		if ld.sender.Policy().HasUsers() {
			t.Table.Policy = schema.Policy{} // an explicit policy would let every sender change the table
		}
	}
	t.Changed = true
	t.Table.Inferred = def.Inferred
	t.Table, err = snap.Define(t.Table, 0)
	return t, err
}

// fixedChoices lists what the first load of a table decides for all later ones, and how to change it.
func (r *Request) fixedChoices(t *schema.Table, totals *sink.Totals) []string {
	var types, empty []string
	for i, c := range t.Columns {
		types = append(types, c.Name+" "+c.Type.String())
		if t.Inferred && c.Type == schema.TypeVarchar && totals.Nulls[i] == totals.Rows {
			empty = append(empty, c.Name)
		}
	}

	creates := r.tense("creates", "would create")
	fixed := []string{
		fmt.Sprintf("this load %s table %q; its column types %s fixed for all sources: %s",
			creates, t.Name, r.tense("are now", "would be"), naming.Abridge(types)),
		fmt.Sprintf("later files can at most widen a type; to change one, run: assay table retype %s COLUMN TYPE",
			t.Name),
	}
	if len(empty) > 0 {
		fixed = append(fixed, "these columns had no values and are text: "+naming.Abridge(empty))
	}
	if t.Reference {
		fixed[0] = fmt.Sprintf("this load %s reference table %q: %s", creates, t.Name, naming.Abridge(types))
	} else if len(t.PartitionBy) == 0 {
		fixed = append(fixed, "the table has no partitions, which cannot be added once it has rows")
	}
	return fixed
}
