package tables

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Below format level 4 a definition cannot hold the traits of its columns. Earlier releases accepted DEFAULT, COLLATE
// and TIME, so these must not raise the level. They are set aside in a document, which those releases ignore, until the
// table is next altered at level 4.

// Documents is the part of a catalog snapshot that holds them.
type Documents interface {
	Document(kind string, table uint32, name string) (catalog.Document, bool)
}

// readAsideTraits returns the traits in a table's document by column ID, or nil if it has no document.
func readAsideTraits(snap Documents, t *schema.Table) (byID map[uint32]schema.ColumnTraits, _ error) {
	doc, _ := snap.Document(catalog.ColumnTraitsKind, t.ID, "")
	if err := storedjson.Decode(doc.Body, &byID, "the defaults and collations of table %q", t.Name); err != nil {
		return nil, errs.As(err).WithHint("ask a steward to send column_traits with PUT /v1/tables/{t}")
	}
	return byID, nil
}

// WithColumnTraits returns t, or a copy that has the traits which were set aside. Committing that raises the level.
// If the traits are damaged, it returns t with the error.
func WithColumnTraits(snap Documents, t *schema.Table) (*schema.Table, error) {
	byID, err := readAsideTraits(snap, t)
	if byID == nil {
		return t, err
	}

	out := *t
	out.Columns = slices.Clone(t.Columns)
	for i, c := range t.Columns {
		out.Columns[i].ColumnTraits = cmp.Or(c.ColumnTraits, byID[c.ID])
	}
	return &out, nil
}

// AsideTraits are the traits that a definition cannot hold. The zero value stands for no table.
type AsideTraits struct {
	table  string
	byName map[string]schema.ColumnTraits
}

// SetTraitsAside takes the traits from the columns of a definition that is about to be committed, if the level demands
// that. Call Store after the commit.
func SetTraitsAside(snap *catalog.Snapshot, t *schema.Table) AsideTraits {
	aside := AsideTraits{t.Name, map[string]schema.ColumnTraits{}}
	if snap.Has(catalog.CapColumnTraits) {
		return aside
	}

	t.Columns = slices.Clone(t.Columns)
	for i, c := range t.Columns {
		if c.HasTraits() {
			aside.byName[c.Name], t.Columns[i].ColumnTraits = c.ColumnTraits, schema.ColumnTraits{}
		}
	}
	return aside
}

// Store writes or deletes the table's document, unless it is right already.
func (a AsideTraits) Store(ctx context.Context, cat Catalog) error {
	snap := cat.Snapshot()
	t, ok := snap.Table(a.table)
	if !ok {
		return nil
	}

	byID := map[uint32]schema.ColumnTraits{}
	for _, c := range t.Columns {
		if traits, ok := a.byName[c.Name]; ok {
			byID[c.ID] = traits
		}
	}
	var body []byte
	if len(byID) > 0 {
		body, _ = json.Marshal(byID) // strings cannot fail
	}

	doc, _ := snap.Document(catalog.ColumnTraitsKind, t.ID, "")
	if doc.Body == string(body) {
		return nil
	}
	doc.Body = string(body)
	return PutDocument(ctx, cat, doc)
}

// KeepDefault follows the commit of a retype, which gives a column a new ID. before is the table as it was.
func KeepDefault(ctx context.Context, cat Catalog, before, after *schema.Table, column string) error {
	byID, err := readAsideTraits(cat.Snapshot(), before)
	if err != nil {
		return err
	}
	value := byID[before.Columns[before.Column(column)].ID].Default
	if value == "" {
		return nil
	}

	byID[after.Columns[after.Column(column)].ID] = schema.ColumnTraits{Default: value}
	body, _ := json.Marshal(byID)
	doc := catalog.Document{Kind: catalog.ColumnTraitsKind, Table: before.ID, Body: string(body)}
	return PutDocument(ctx, cat, doc)
}

// applyColumnTraits replaces those of all columns, if the definition has any.
func (d *Definition) applyColumnTraits(t *schema.Table) error {
	if d.ColumnTraits == nil {
		return nil
	}
	for i := range t.Columns {
		t.Columns[i].ColumnTraits = schema.ColumnTraits{}
	}

	for name, traits := range d.ColumnTraits {
		i := t.Column(name)
		switch {
		case i < 0:
			return errs.New(errs.Meaning, "unknown-column", "column_traits refers to unknown column %q", name)
		case traits.Duration != "" && traits.Duration.Type() == schema.TypeNull:
			return errs.New(errs.Meaning, "bad-type", "column %q has an unknown duration", name).
				WithHint("use time, interval or months")
		case t.Columns[i].Type != schema.TypeVarchar && (traits.Duration != "" || traits.Collation != ""):
			return errs.New(errs.Meaning, "bad-type", "column %q must be VARCHAR for a collation or duration", name)
		}
		if _, err := expr.IgnoresCase(traits.Collation); err != nil && traits.Collation != "" {
			return err
		}
		t.Columns[i].ColumnTraits = traits
	}
	return nil
}
