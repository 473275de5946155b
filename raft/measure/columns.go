package measure

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/jsontypes/measure"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Kind is the kind of catalog document that stores a table's Columns.
const Kind = catalog.MeasureKind

// Columns names the columns that make up a result.
type Columns = measure.Columns

// suits reports whether a column of a type can have a role.
func suits(r measure.Role, t schema.Type) bool {
	if r.Numeric {
		return t.IsNumeric()
	}
	if r.Temporal {
		return t.IsTemporal()
	}
	return holdsCodes(t)
}

// Accepts reports whether a column of a type can have a role, such as "value".
func Accepts(name string, t schema.Type) bool {
	return slices.ContainsFunc(new(Columns).Roles(), func(r measure.Role) bool { return r.Name == name && suits(r, t) })
}

func holdsCodes(t schema.Type) bool { return t.Kind == schema.Varchar || t.IsInteger() }

// Snapshot is the part of a catalog snapshot that holds the settings.
type Snapshot interface {
	Document(kind string, table uint32, name string) (catalog.Document, bool)
	Tables() []*schema.Table
	TableByID(id uint32) (*schema.Table, bool)
}

// columnIDs is the stored form of Columns. A retype gives a column a new ID, so a role lists all that its column has
// had. That also serves earlier versions of the table.
type columnIDs map[string][]uint32

// ZoneMember is the one member of the stored form that is no role.
const ZoneMember = "time_zone"

func storedMembers(snap Snapshot, table uint32) (members map[string]json.RawMessage) {
	if doc, ok := snap.Document(Kind, table, ""); !ok || json.Unmarshal([]byte(doc.Body), &members) != nil {
		return nil
	}
	return members
}

func storedIDs(snap Snapshot, table uint32) columnIDs {
	members := storedMembers(snap, table)
	if members == nil {
		return nil
	}
	ids := columnIDs{}
	for name, text := range members {
		var list []uint32
		if json.Unmarshal(text, &list) == nil {
			ids[name] = list
		}
	}
	return ids
}

func (ids columnIDs) store(ctx context.Context, cat tables.Catalog, table uint32, zone string) error {
	members := map[string]any{}
	for name, list := range ids {
		members[name] = list
	}
	isOld := !cat.Snapshot().Has(catalog.CapMeasureZones)
	meansUTC := zone == "UTC" || zone == PlatformZone // below that level, the platform has no zone
	if zone != "" && (!isOld || !meansUTC) {
		members[ZoneMember] = zone
		if isOld { // an older node would read times as UTC
			if err := catalog.Require(ctx, cat.Snapshot(), cat.Propose, catalog.CapMeasureZones); err != nil {
				return err
			}
		}
	}
	return putDocument(ctx, cat, Kind, table, members)
}

// Of returns the declaration of a table under its present names. A column that was dropped, or whose type no longer
// suits its role, is left out. Without its test or value, the table has no declaration.
func Of(snap Snapshot, t *schema.Table) (c Columns, ok bool) {
	ids := storedIDs(snap, t.ID)
	if ids == nil {
		return c, false
	}

	for _, r := range c.Roles() {
		at := slices.IndexFunc(ids[r.Name], func(id uint32) bool { return t.ColumnByID(id) >= 0 })
		if at < 0 {
			continue
		}
		if column := t.Columns[t.ColumnByID(ids[r.Name][at])]; suits(r, column.Type) {
			*r.Column = column.Name
		}
	}
	c.TimeZone = declaredZone(snap, t.ID)
	return c.Without(t, nil)
}

// ErrUndeclared reports that a table has no declaration.
func ErrUndeclared(t *schema.Table) error {
	return errs.New(errs.NotFound, "no-measure", "table %q has not declared its test and value columns", t.Name).
		WithHint("declare them with assay measure set, or PUT /v1/tables/{t}/measure")
}

// Check returns why a table cannot have the declaration, or nil.
func Check(c Columns, t *schema.Table) error {
	_, err := identify(c, t)
	return err
}

func identify(c Columns, t *schema.Table) (columnIDs, error) {
	if err := platform.CheckZone(c.TimeZone); err != nil && c.TimeZone != PlatformZone {
		return nil, err
	}

	ids, roleOf := columnIDs{}, map[int]string{}
	for _, r := range c.Roles() {
		i := t.Column(*r.Column)
		switch {
		case *r.Column == "" && r.Required:
			return nil, errs.New(errs.Meaning, "bad-measure", "%s is required", r.Name)
		case *r.Column == "":
			continue
		case i < 0:
			return nil, errs.New(errs.Meaning, "unknown-column", "table %q has no column %q", t.Name, *r.Column)
		case roleOf[i] != "":
			return nil, errs.New(errs.Meaning, "bad-measure", "column %q cannot be both %s and %s",
				*r.Column, roleOf[i], r.Name)
		case r.Numeric && !suits(r, t.Columns[i].Type):
			return nil, errs.New(errs.Meaning, "bad-measure", "%s must be a number, but column %q is %s",
				r.Name, *r.Column, t.Columns[i].Type).
				WithHint("assay table retype converts it, and keeps limits and words in companion columns")
		case r.Temporal && !suits(r, t.Columns[i].Type):
			return nil, errs.New(errs.Meaning, "bad-measure", "%s must be a date or a timestamp, but column %q is %s",
				r.Name, *r.Column, t.Columns[i].Type)
		case !suits(r, t.Columns[i].Type):
			return nil, errs.New(errs.Meaning, "bad-measure", "%s must be text or an integer, but column %q is %s",
				r.Name, *r.Column, t.Columns[i].Type)
		}
		ids[r.Name], roleOf[i] = []uint32{t.Columns[i].ID}, r.Name
	}
	return ids, nil
}

// Declare validates and stores the declaration of a table.
func Declare(ctx context.Context, cat tables.Catalog, t *schema.Table, c Columns) error {
	ids, err := identify(c, t)
	if err != nil {
		return err
	}
	if err := ids.store(ctx, cat, t.ID, cmp.Or(c.TimeZone, declaredZone(cat.Snapshot(), t.ID))); err != nil {
		return err
	}
	return renewView(ctx, cat, t)
}

// Undeclare removes the declaration of a table.
func Undeclare(ctx context.Context, cat tables.Catalog, t *schema.Table) error {
	snap := cat.Snapshot()
	if storedIDs(snap, t.ID) == nil {
		return ErrUndeclared(t)
	}
	if s, ok := StandardOf(snap, t); ok && s.View != "" {
		return errs.New(errs.Conflict, "measure-in-use", "view %q needs the declaration of table %q", s.View, t.Name).
			WithHint("drop the view first")
	}
	return tables.DeleteDocument(ctx, cat, Kind, t.ID, "")
}

// FollowRetype lets the role of a column pass to the one that replaces it in next. It precedes the retype, so that no
// crash can separate the two, and has no effect while the old column exists.
func FollowRetype(ctx context.Context, cat tables.Catalog, old, next *schema.Table, column string) error {
	was, is := old.Columns[old.Column(column)].ID, next.Columns[next.Column(column)].ID
	ids := storedIDs(cat.Snapshot(), old.ID)
	for name, list := range ids {
		if at := slices.Index(list, was); at >= 0 && was != is {
			ids[name] = append(list[:at+1], is)
			return ids.store(ctx, cat, old.ID, declaredZone(cat.Snapshot(), old.ID))
		}
	}
	return nil
}

func putDocument(ctx context.Context, cat tables.Catalog, kind string, table uint32, body any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return tables.PutDocument(ctx, cat, catalog.Document{Kind: kind, Table: table, Body: string(text)})
}
