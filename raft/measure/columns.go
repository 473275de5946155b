package measure

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/jsontypes/measure"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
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

// readDeclaration decodes a table's document. ids is nil if there is none. The zone holds even if the table has lost
// its test or value.
func readDeclaration(snap Snapshot, t *schema.Table) (ids columnIDs, zone string, err error) {
	const what = "the measure of table %q"
	doc, exists := snap.Document(Kind, t.ID, "")
	if !exists {
		return nil, "", nil
	}
	var members map[string]json.RawMessage
	if err := storedjson.Decode(doc.Body, &members, what, t.Name); err != nil {
		return nil, "", err
	}

	ids = columnIDs{}
	for _, r := range new(Columns).Roles() {
		var list []uint32
		if err := storedjson.Decode(members[r.Name], &list, what, t.Name); err != nil {
			return nil, "", err
		}
		if list != nil {
			ids[r.Name] = list
		}
	}
	err = storedjson.Decode(members[ZoneMember], &zone, what, t.Name)
	return ids, zone, err
}

// CheckStored fails if a table's declaration, or its link to a mapping table, is damaged.
//
// Of and StandardOf also serve lists of tables, which one damaged table must not fail, so they only report false. Work
// on a single table must get the error: from CheckStored as every query does, from ZoneOfFiles as every load does, or
// by refusing with ErrUndeclared or ErrNoStandard.
func CheckStored(snap Snapshot, t *schema.Table) error {
	if _, _, err := readDeclaration(snap, t); err != nil {
		return err
	}
	_, err := linkOf(snap, t)
	return err
}

func (ids columnIDs) store(ctx context.Context, cat tables.Catalog, table uint32, zone string) error {
	return putDocument(ctx, cat, Kind, table, ids.members(zone))
}

func (ids columnIDs) members(zone string) map[string]any {
	members := map[string]any{}
	for name, list := range ids {
		members[name] = list
	}
	if zone != "" {
		members[ZoneMember] = zone
	}
	return members
}

// Of returns the declaration of a table under its present names. A column that was dropped, or whose type no longer
// suits its role, is left out. Without its test or value, the table has no declaration. See also CheckStored.
func Of(snap Snapshot, t *schema.Table) (c Columns, ok bool) {
	ids, zone, err := readDeclaration(snap, t)
	if err != nil || ids == nil {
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
	c.TimeZone = zone
	return c.Without(t, nil)
}

// ErrUndeclared reports that a table has no declaration, or a damaged one.
func ErrUndeclared(snap Snapshot, t *schema.Table) error {
	if _, _, err := readDeclaration(snap, t); err != nil {
		return err
	}
	return errs.New(errs.NotFound, errcode.NoMeasure, "table %q has not declared its test and value columns", t.Name).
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

	if IsOnlyZone(c) {
		return nil, nil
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

// IsOnlyZone reports whether a declaration names no column, as that of a table without results does.
func IsOnlyZone(c Columns) bool { return c.TimeZone != "" && c == Columns{TimeZone: c.TimeZone} }

// Declare validates and stores the declaration of a table. One with only a zone leaves any roles as they are.
func Declare(ctx context.Context, cat tables.Catalog, t *schema.Table, c Columns) error {
	ids, err := identify(c, t)
	if err == nil && IsOnlyZone(c) {
		ids, _, err = readDeclaration(cat.Snapshot(), t)
	}
	if err != nil {
		return err
	}
	if c.TimeZone == "" {
		if _, c.TimeZone, err = readDeclaration(cat.Snapshot(), t); err != nil {
			return errs.As(err).WithHint("declare it again together with its time zone")
		}
	}
	if err := ids.store(ctx, cat, t.ID, c.TimeZone); err != nil {
		return err
	}
	return renewView(ctx, cat, t)
}

// Undeclare removes the declaration of a table. One that has deliveries goes on following the platform's zone, or its
// next file would be read in UTC.
func Undeclare(ctx context.Context, cat tables.Catalog, t *schema.Table) error {
	snap := cat.Snapshot()
	if _, exists := snap.Document(Kind, t.ID, ""); !exists {
		return ErrUndeclared(snap, t)
	}
	if s, ok := StandardOf(snap, t); ok && s.View != "" {
		return errs.New(errs.Conflict, "measure-in-use", "view %q needs the declaration of table %q", s.View, t.Name).
			WithHint("drop the view first")
	}

	ids, zone, err := readDeclaration(snap, t)
	switch keepsZone := err == nil && zone == PlatformZone && hasDeliveries(snap, t); {
	case !keepsZone:
		return tables.DeleteDocument(ctx, cat, Kind, t.ID, "")
	case len(ids) == 0:
		return ErrUndeclared(snap, t)
	}
	return columnIDs{}.store(ctx, cat, t.ID, zone)
}

func hasDeliveries(snap *catalog.Snapshot, t *schema.Table) bool {
	for range snap.Deliveries(t.ID) {
		return true
	}
	return false
}

// FollowRetype lets the role of a column pass to the one that replaces it in next. It precedes the retype, so that no
// crash can separate the two, and has no effect while the old column exists.
func FollowRetype(ctx context.Context, cat tables.Catalog, old, next *schema.Table, column string) error {
	was, is := old.Columns[old.Column(column)].ID, next.Columns[next.Column(column)].ID
	ids, zone, err := readDeclaration(cat.Snapshot(), old)
	if err != nil {
		return err
	}
	for name, list := range ids {
		if at := slices.Index(list, was); at >= 0 && was != is {
			ids[name] = append(list[:at+1], is)
			return ids.store(ctx, cat, old.ID, zone)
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
