package definitions

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/schema"
)

// columns is written as a mapping from names to types, in the table's order.
type columns []api.Column

// MarshalJSON implements json.Marshaler.
func (cs columns) MarshalJSON() ([]byte, error) {
	members := make([][]byte, len(cs))
	for i, c := range cs {
		members[i] = slices.Concat(api.MustMarshal(c.Name), []byte(":"), api.MustMarshal(c.Type))
	}
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")), nil
}

func (cs columns) index(name string) int {
	return slices.IndexFunc(cs, func(c api.Column) bool { return strings.EqualFold(c.Name, name) })
}

type table struct {
	Name        string       `json:"name"`
	Database    string       `json:"database,omitempty"` // assay, if the dot in Name follows no database
	Columns     columns      `json:"columns"`
	PartitionBy []string     `json:"partition_by,omitempty"`
	SortBy      []string     `json:"sort_by,omitempty"`
	Key         *api.Key     `json:"key,omitempty"`
	Subject     *api.Subject `json:"subject,omitempty"`
	NoSubject   bool         `json:"no_subject,omitempty"`
	Protected   bool         `json:"protected,omitempty"`
	Codec       schema.Codec `json:"codec,omitempty"`
	Policy      api.Policy   `json:"policy,omitzero"`
	Inferred    bool         `json:"inferred,omitempty"`
	Reference   bool         `json:"reference,omitempty"`
	Private     bool         `json:"private,omitempty"`
	Owner       string       `json:"owner,omitempty"`

	ColumnTraits map[string]schema.ColumnTraits `json:"column_traits,omitempty"`

	deliveries int64
}

func readTables(ctx context.Context, c *cluster, into set) error {
	tables, err := list[api.Table](ctx, c, "/v1/tables")
	for _, t := range tables {
		switch {
		case t.Partial: // its columns may be hidden, or have the types of their masks
			return fmt.Errorf("a policy or mask on table %q applies to you, so you cannot read its definition; "+
				"use an administrator whom no rule names, or a token from the token file", t.Name)
		case t.Materialized, t.Release:
		case t.Attached != nil:
			into.add(attachedTableOf(&t))
		default:
			owner := c.ownerOf("table", t.Name)
			if owner == droppedOwner { // only administrators see the table
				owner = ""
			}
			database := ""
			if t.Database == "" && strings.Contains(t.Name, ".") {
				database = schema.DefaultDatabase
			}
			into.add(&table{
				Name: t.Name, Database: database, ColumnTraits: t.ColumnTraits,
				Columns: t.Columns, PartitionBy: t.PartitionBy, SortBy: t.SortBy, Codec: t.Codec,
				Policy: *t.Policy, Inferred: t.Inferred, Reference: t.Reference != nil && *t.Reference,
				Private: t.Private, Owner: owner, Subject: t.Subject, deliveries: t.Deliveries,
				Protected: t.Protected != nil && *t.Protected, Key: t.Key, NoSubject: t.NoSubject,
			}).implied = t.OptOutList // it comes with the first protected table
		}
		if err := readTableSettings(ctx, c, t.Name, into); err != nil {
			return err
		}
	}
	if err == nil && slices.ContainsFunc(tables, func(t api.Table) bool { return t.Release }) {
		err = readReleases(ctx, c, into)
	}
	if err != nil {
		return err
	}
	return readPublications(ctx, c, into)
}

func (*table) kind() string             { return "table" }
func (t *table) label() string          { return t.Name }
func (t *table) file() (string, string) { return "tables", t.Name }

func (t *table) check(_ context.Context, _ *cluster, old definition) error {
	if was, ok := old.(*table); ok && was.deliveries > 0 && !slices.Equal(was.PartitionBy, t.PartitionBy) {
		return errors.New("partition_by cannot change, because the table has deliveries")
	}
	if was, ok := old.(*table); ok && was.Subject != nil && t.Subject == nil { // an old file must not end erasures
		return errors.New("the table has a subject; add it to the file, or run ALTER TABLE ... UNSET SUBJECT")
	}
	if was, ok := old.(*table); ok && was.Key != nil && t.Key == nil { // or results would count twice again
		return errors.New("the table has a key; add it to the file, or run ALTER TABLE ... DROP PRIMARY KEY")
	}
	if was, ok := old.(*table); ok && was.Protected && !t.Protected && t.Subject == nil {
		return errors.New("the table is protected; add that to the file, or run ALTER TABLE ... UNSET PROTECTED")
	}
	return nil
}

// put keeps the columns that the table has, in their order, and appends the others.
func (t *table) put(ctx context.Context, c *cluster, old definition) error {
	all, owner := t.Columns, t.Owner
	if was, ok := old.(*table); ok {
		if was.Private != t.Private {
			return errors.New("private cannot change; share a private table with grants")
		}
		if err := c.handOver(ctx, t, unless(was.Owner, owner)); err != nil {
			return err
		}
		var err error
		if all, err = t.widen(ctx, c, was.Columns); err != nil {
			return err
		}
		owner = ""
	} else if owner != "" && !t.Private {
		return errors.New("only a private table has an owner")
	} else if err := t.prepareName(ctx, c); err != nil {
		return err
	}

	// Empty keys must be sent too, since they clear the table's.
	body := map[string]any{
		"columns": []api.Column(all), "codec": cmp.Or(t.Codec, schema.CodecZstd), "policy": t.Policy,
		"partition_by": append([]string{}, t.PartitionBy...), "sort_by": append([]string{}, t.SortBy...),
		"inferred": t.Inferred, "reference": t.Reference, "private": t.Private,
	}
	body["column_traits"] = struct{}{}
	if len(t.ColumnTraits) > 0 {
		body["column_traits"] = t.ColumnTraits
	}
	if t.Key != nil {
		body["key"] = t.Key
	}
	if t.Subject != nil {
		body["subject"] = t.Subject
	}
	if t.NoSubject {
		body["no_subject"] = true
	}
	if t.Protected {
		body["protected"] = true
	}
	return c.put(ctx, forOwner(route("tables", t.Name), owner), body)
}

// prepareName keeps a mistyped database from becoming a part of a new table's name. If the dot is meant to be one, it
// creates the table, which only SQL can do.
func (t *table) prepareName(ctx context.Context, c *cluster) error {
	prefix, _, dotted := strings.Cut(t.Name, ".")
	switch {
	case t.Database != "" && t.Database != schema.DefaultDatabase:
		return fmt.Errorf("write the database into the name: %s.%s", t.Database, t.Name)
	case !dotted:
		return nil
	case strings.EqualFold(prefix, schema.DefaultDatabase) && t.Database == "":
		return errors.New("leave the database assay out of the name")
	case t.Database == "":
		return c.get(ctx, route("databases", prefix), nil)
	}
	first := t.Columns[0]
	return c.run(ctx, client.Statement{
		SQL: fmt.Sprintf("CREATE TABLE %s (%s %s)", quote(t.Name), quote(first.Name), first.Type),
	})
}

// widen gives the existing columns their new types, and returns them followed by the new columns.
func (t *table) widen(ctx context.Context, c *cluster, existing columns) (columns, error) {
	all := slices.Clone(existing)
	var changes []string
	for _, wanted := range t.Columns {
		if i := all.index(wanted.Name); i < 0 {
			all = append(all, wanted)
		} else if all[i].Type != wanted.Type {
			all[i].Type = wanted.Type
			changes = append(changes, "MODIFY COLUMN "+quote(wanted.Name)+" "+wanted.Type.String())
		}
	}
	if changes == nil {
		return all, nil
	}
	return all, c.runOn(ctx, "ALTER TABLE", t.Name, strings.Join(changes, ", "))
}

func (t *table) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("tables", t.Name))
}

// column is a column that a table has and its file lacks.
type column struct {
	Table string `json:"table"`
	api.Column
}

func (*column) kind() string             { return "column" }
func (k *column) label() string          { return k.Name + " of " + k.Table }
func (k *column) file() (string, string) { return "tables", k.Table }

func (*column) put(context.Context, *cluster, definition) error {
	return errors.New("a column is declared with its table")
}

func (k *column) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("tables", k.Table, "columns", k.Name))
}

// attachedTable lists its columns, so that none appears unless it is asked for, and a rehearsal needs no files.
type attachedTable struct {
	Name     string  `json:"name"`
	Location string  `json:"location"`
	Format   string  `json:"format,omitempty"`
	Columns  columns `json:"columns"`

	NoSubject      bool                   `json:"no_subject,omitempty"`
	AddColumns     bool                   `json:"add_columns,omitempty"` // attach unlisted columns too
	Exclude        []string               `json:"exclude,omitempty"`
	TimeZone       string                 `json:"time_zone,omitempty"`
	Subseconds     string                 `json:"subseconds,omitempty"`
	Hex            []string               `json:"hex,omitempty"`
	PartitionTypes map[string]schema.Type `json:"partition_types,omitempty"`
}

func attachedTableOf(t *api.Table) *attachedTable {
	out := &attachedTable{Name: t.Name, Location: t.Attached.Location, Format: t.Attached.Format, Columns: t.Columns}
	out.NoSubject = t.NoSubject
	if t.Holds != nil && t.Holds.Options != nil {
		o := t.Holds.Options
		out.AddColumns, out.Exclude = len(o.Columns) == 0, o.Exclude
		out.TimeZone, out.Subseconds = o.TimeZone, o.Subseconds
		out.Hex, out.PartitionTypes = o.Hex, o.PartitionTypes
	}
	return out
}

func (*attachedTable) kind() string             { return "attached_table" }
func (t *attachedTable) label() string          { return t.Name }
func (t *attachedTable) file() (string, string) { return "tables", t.Name }

func (t *attachedTable) put(ctx context.Context, c *cluster, old definition) error {
	if c.outside != nil {
		return t.rehearse(ctx, c, old)
	}

	request := api.AttachRequest{
		Location: t.Location, Format: t.Format, Exclude: t.Exclude,
		TimeZone: t.TimeZone, Subseconds: t.Subseconds, Hex: t.Hex, PartitionTypes: t.PartitionTypes,
	}
	if !t.AddColumns {
		for _, column := range t.Columns {
			request.Columns = append(request.Columns, column.Name)
		}
	}
	if err := c.post(ctx, route("tables", t.Name, "attach"), request); err != nil || !t.NoSubject {
		return err
	}
	return c.runOn(ctx, "ALTER TABLE", t.Name, "SET SUBJECT NONE")
}

// rehearse makes an ordinary table that views and rules can name.
func (t *attachedTable) rehearse(ctx context.Context, c *cluster, old definition) error {
	standIn := &table{Name: t.Name, Columns: t.Columns, NoSubject: t.NoSubject}
	var existing api.Table
	var was definition
	if c.get(ctx, route("tables", t.Name), &existing) == nil {
		if old == nil {
			return errors.New("a table of that name exists, and is not attached")
		}
		was = &table{Name: t.Name, Columns: existing.Columns}
	}
	if err := standIn.put(ctx, c, was); err != nil {
		return err
	}

	stored := *t
	if before, ok := old.(*attachedTable); ok && t.Format == "" {
		stored.Format = before.Format
	}
	c.outside.add(&stored)
	return nil
}

func (t *attachedTable) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("tables", t.Name))
}
