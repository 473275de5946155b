package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/respell"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// choosePatients decides how the patients of a FHIR file are stored. The table is nil if the load creates it.
func (ld *load) choosePatients(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	if ld.input.Subjects == nil {
		return nil
	}
	file := respell.Load{
		Lists: ld.writer.Lists(snap), Table: t, Source: ld.req.Source,
		Options: &ld.input.Options, Subjects: ld.input.Subjects,
		HasFHIRFiles: func(ctx context.Context) bool { return ld.hasFHIRFiles(ctx, snap, t) },
	}
	if t != nil {
		intake, err := ld.writer.NewIntake(t, ld.req.Source)
		if err != nil {
			return err
		}
		if intake.Screen != nil {
			file.IsErased = intake.Screen.Names
		}
	}

	choice, err := file.Choose(ctx)
	if err != nil {
		return err
	}
	ld.patients = choice
	ld.input.Spellings, ld.input.Numbers = choice.Spellings, choice.Numbers
	return nil
}

// hasFHIRFiles reports whether the source has delivered FHIR to a table of patients, or to the load's, which may be
// nil. A receipt that cannot be read counts as one of FHIR.
func (ld *load) hasFHIRFiles(ctx context.Context, snap *catalog.Snapshot, target *schema.Table) bool {
	for _, t := range snap.Tables() {
		if isTarget := target != nil && t.ID == target.ID; !isTarget && !t.HasSubject() {
			continue
		}
		for d := range snap.DeliveriesOf(t.ID, ld.req.Source) {
			if d.Removed != 0 {
				continue
			}
			if r, err := ld.writer.Receipts().Read(ctx, d); err != nil || r.Dialect.Preset == dialect.PresetFHIR {
				return true
			}
		}
	}
	return false
}

func (ld *load) remarkOnPatients(t *infer.Target) {
	if ld.patients == nil {
		return
	}
	t.Warnings = append(t.Warnings, ld.patients.Warnings...)
	t.Warnings = append(t.Warnings, ld.patients.Notes...)
	t.Weigh(convert.Routine, ld.patients.Notes...)
}

// recordServers stores the servers and the identifier system of a FHIR file that is about to be committed or held. It
// must come first, since a wish under a patient's absolute reference hides the file's rows only once the server is
// recorded.
func (ld *load) recordServers(ctx context.Context, table uint32) error {
	t, exists := ld.loader.cfg.Catalog.Snapshot().TableByID(table)
	if ld.patients == nil || !exists {
		return nil
	}
	return ld.loader.records().KeepFHIR(ctx, t, ld.req.Source, ld.patients.Record)
}

// recordServersOfNewTable is recordServers for a load that has created its table.
func (ld *load) recordServersOfNewTable(ctx context.Context, r *Receipt) {
	t, exists := ld.snapshot().Table(ld.req.Table)
	if ld.patients == nil || ld.req.Rehearse || !exists || t.ID != ld.tableID {
		return
	}
	if err := ld.records().KeepFHIR(ctx, t, ld.req.Source, ld.patients.Record); err != nil {
		r.Warn("the source's FHIR server or identifier system was not recorded, so an opt-out or an erasure must "+
			"name the patient as stored; its next file tries again: %v", err)
	}
}
