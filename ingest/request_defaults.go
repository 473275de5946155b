package ingest

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// applyDefaults completes the request from the amended delivery and the source's mapping.
func (ld *load) applyDefaults(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	req := ld.req
	if !req.Amends.IsZero() {
		if err := ld.inheritFromAmended(ctx, snap, t); err != nil {
			return err
		}
		if err := ld.sender.CanSource(access.Load, t, req.Source); err != nil {
			return err
		}
		ld.input.Corrections = true
	}

	mapping, err := profile.MappingFor(snap, t, req.Source)
	if err != nil {
		return err
	}
	if mapping != nil {
		if err := req.Options.applyMapping(mapping.Options); err != nil {
			return err
		}
		ld.header.mapped = profile.Reading{Columns: mapping.Columns, Tests: mapping.Tests}
	}
	if err := ld.applyReading(snap, t, ld.reading()); err != nil {
		return err
	}
	ld.resolveSlot(snap, t)

	ld.input.Options = req.Options.Options
	// Rounding and flags go with the table's types, so they also hold for a source that has a mapping of its own.
	general, err := profile.MappingFor(snap, t, "")
	if err != nil {
		return err
	}
	if general != nil {
		ld.input.Options.Places = cmp.Or(ld.input.Options.Places, general.Options["places"])
		ld.input.Options.Flags = cmp.Or(ld.input.Options.Flags, general.Options["flags"])
	}
	ld.input.Verbatim = req.Options.TextTypes
	ld.input.Limits = ld.loader.cfg.Text
	ld.input.Table = t
	ld.input.List = ld.asList(t)
	if t != nil {
		ld.input.FlagScope = flagScope(snap, t)
		ld.input.Results, _ = measure.Of(snap, t)
	}
	if ld.tableZone, err = zoneOfFiles(snap, t); err != nil {
		return err
	}
	if t != nil && ld.input.Format == source.JSONLines {
		// A table that takes unknown members has always loaded Observations as they are.
		refusesMembers := t.EffectivePolicy().Columns == schema.ColumnsRefuse
		_, hasMeasure := measure.Of(snap, t)
		ld.input.Options.DetectPreset = hasMeasure && refusesMembers
		ld.input.Roles = meaning.OfTable(snap, t)
	}
	ld.applyRecord()
	return ld.applyTemplate(snap, t)
}

// flagScope returns the columns of a table to which flags=cut applies.
func flagScope(snap *catalog.Snapshot, t *schema.Table) (scope dialect.FlagScope) {
	if m, ok := measure.Of(snap, t); ok {
		return dialect.FlagScope{Only: m.Value}
	}
	for i, c := range t.Columns {
		if c.ID == t.Subject.Column || slices.Contains(t.KeyOrdinals(), i) {
			scope.Except = append(scope.Except, c.Name)
		}
	}
	return scope
}
