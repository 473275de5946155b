package ingest

import (
	"context"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// evolves reports whether loads may change the table.
func evolves(t *schema.Table) bool {
	p := t.EffectivePolicy()
	return t.Inferred || p.Columns == schema.ColumnsAdd || p.Widen == schema.WidenYes
}

// inferredTarget creates or evolves the table definition according to the evidence.
func (ld *load) inferredTarget(
	ctx context.Context, snap *catalog.Snapshot, file *dialect.File, evidence *infer.Evidence,
) (t *infer.Target, err error) {
	file.Supplied = ld.req.Options.suppliedColumns()
	table, exists := snap.Table(ld.req.Table)
	switch {
	case exists:
		t, err = ld.evolve(ctx, snap, ld.sender.confine(table, ld.req, file), file, evidence)
	case ld.req.Template != "":
		t, err = ld.templateTarget(ctx, snap, file, evidence)
	default:
		t, err = infer.NewTable(snap, ld.req.Table, file, evidence, ld.req.Options.TextTypes)
	}
	if err != nil {
		return nil, err
	}

	if err := ld.addSlotColumns(snap, t); err != nil {
		return nil, err
	}
	if exists && t.Table.Policy != table.Policy {
		t.Table.Policy = table.Policy // of the confined copy, which must not be stored
	}
	if t.Version == 0 {
		t.Table.ID = ld.newTableID()
		t.Table.Reference = ld.req.Reference
		if err := ld.protectNew(snap, t); err != nil {
			return nil, err
		}
		noteDot(t)
	}
	return t, nil
}

// noteDot speaks up if the sender of a new table may think that it goes into a database.
func noteDot(t *infer.Target) {
	if database, _, dotted := strings.Cut(t.Table.Name, "."); dotted && t.Table.Database == "" {
		t.Note(fmt.Sprintf("%q does not name a database here: the new table %q is in assay; "+
			"if that is wrong, drop it and run CREATE DATABASE first", database, t.Table.Name))
	}
}

// reexamine examines every cell of the spool. That is needed if the first pass skipped words that matter, or did not
// know enough about the keys of JSON Lines.
func (ld *load) reexamine(ctx context.Context) error {
	file, err := ld.openSpool(ctx)
	if err != nil {
		return err
	}
	defer file.Close()
	evidence, err := ld.examineAll(ctx, file)
	if err == nil {
		evidence.Warnings, ld.evidence = ld.evidence.Warnings, evidence
	}
	return err
}

func (ld *load) evolve(
	ctx context.Context, snap *catalog.Snapshot, table *schema.Table, file *dialect.File, evidence *infer.Evidence,
) (*infer.Target, error) {
	if err := ld.refuseStrayCorrections(snap, table, file); err != nil {
		return nil, err
	}
	if ld.history == nil || ld.history.snap != snap {
		ld.history = ld.newHistory(ctx, snap, table)
	}
	t, err := infer.Evolve(snap, table, ld.history, file, evidence, ld.req.Options.TextTypes)
	return t, ld.explainMismatch(table, file, err)
}

// newTableID returns the ID of the table that this load creates. It stays the same unless another table takes it.
func (ld *load) newTableID() uint32 {
	l := ld.loader
	ld.tableID = l.tableIDs.Reserve(l.cfg.Catalog, l.cfg.Node, ld.tableID)
	return ld.tableID
}
