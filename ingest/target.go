package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// evolves reports whether loads may change the table, and therefore need evidence from the whole file.
func evolves(t *schema.Table) bool {
	p := t.Evolve()
	return t.Inferred || p.Columns == schema.ColumnsAdd || p.Widen == schema.WidenYes
}

// declaredTarget maps a file to a table that cannot change.
func (ld *load) declaredTarget(table *schema.Table, file *dialect.File) (*infer.Target, error) {
	t, err := infer.Declared(table, file)
	if err != nil {
		return nil, err
	}
	return t, ld.inheritForms(t)
}

// inferredTarget creates or evolves the table definition according to the evidence.
func (ld *load) inferredTarget(
	ctx context.Context, snap *catalog.Snapshot, file *dialect.File, evidence *infer.Evidence,
) (t *infer.Target, err error) {
	textTypes := ld.req.Options.TextTypes
	switch table, exists := snap.Table(ld.req.Table); {
	case !exists:
		t, err = infer.NewTable(snap, ld.req.Table, file, evidence, textTypes)
	case evolves(table):
		t, err = infer.Evolve(snap, table, ld.loader.newHistory(ctx, snap, table), file, evidence, textTypes)
	default:
		t, err = infer.Declared(table, file)
	}

	if err != nil {
		return nil, err
	}
	return t, ld.inheritForms(t)
}

// inheritForms reads corrections in the forms of the amended delivery, since a few lines rarely prove a form.
func (ld *load) inheritForms(t *infer.Target) (err error) {
	if ld.req.Amends.IsZero() {
		return nil
	}
	if t.Forms == nil {
		t.Forms = make([]convert.Form, len(t.Table.Columns))
	}

	for _, c := range ld.amended.Columns {
		if i := t.Table.Column(c.Name); i >= 0 && c.Form != nil {
			if t.Forms[i], err = c.Form.Parse(); err != nil {
				return err
			}
		}
	}
	return nil
}
