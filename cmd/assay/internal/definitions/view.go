package definitions

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

type view struct {
	Name     string   `json:"name"`
	Columns  []string `json:"columns,omitempty"`
	Definer  bool     `json:"definer,omitempty"`
	TimeZone string   `json:"time_zone,omitempty"`
	Owner    string   `json:"owner,omitempty"`
	SQL      string   `json:"sql"`
}

type materializedView struct {
	Name     string   `json:"name"`
	Columns  []string `json:"columns,omitempty"`
	Snapshot bool     `json:"snapshot,omitempty"`
	Database string   `json:"database,omitempty"`
	TimeZone string   `json:"time_zone,omitempty"`
	Owner    string   `json:"owner,omitempty"`
	SQL      string   `json:"sql"`
}

func readViews(ctx context.Context, c *cluster, into set) error {
	views, err := list[api.View](ctx, c, "/v1/views")
	for _, v := range views {
		if measure.IsGenerated(v.SQL) && !v.Definer && !v.Materialized { // the kind standard makes it
			continue
		}
		if !v.Materialized {
			d := &view{v.Name, v.Columns, v.Definer, "", c.ownerOf("view", v.Name), pinColumns(ctx, c, v)}
			if v.Definer {
				d.TimeZone = unless("UTC", v.TimeZone)
			}
			into.add(d)
			continue
		}
		m := &materializedView{Name: v.Name, Columns: v.Columns, Snapshot: v.Snapshot, SQL: v.SQL}
		m.Database, m.TimeZone = unless(schema.DefaultDatabase, v.Database), unless("UTC", v.TimeZone)
		m.Owner = c.ownerOf(m.kind(), v.Name)
		into.add(m)
	}
	return err
}

// unless returns value, or nothing if it is the default.
func unless(usual, value string) string {
	if value == usual {
		return ""
	}
	return value
}

// pinColumns returns a query that makes the same view today. A view keeps the columns that * stood for when it was
// made, and must not gain those that its tables have gained since.
func pinColumns(ctx context.Context, c *cluster, v api.View) string {
	if !strings.Contains(strings.ReplaceAll(v.SQL, "(*)", ""), "*") {
		return v.SQL
	}

	from := " FROM (" + v.SQL + "\n) AS v"
	var answer bytes.Buffer
	var result struct{ Columns []struct{ Name string } }
	err := patiently(ctx, func() error {
		st := client.Statement{SQL: "SELECT *" + from + " LIMIT 0", Format: "json", Database: v.Database}
		_, err := c.Client.Run(ctx, st, &answer)
		return err
	})
	if cmp.Or(err, json.Unmarshal(answer.Bytes(), &result)) != nil {
		return v.SQL // a broken view; applying it will say why
	}

	same := func(now struct{ Name string }, then string) bool { return strings.EqualFold(now.Name, then) }
	if slices.EqualFunc(result.Columns, v.QueryColumns, same) {
		return v.SQL
	}
	return "SELECT " + quoteAll(v.QueryColumns) + from
}

// asQuery returns what follows the name in CREATE VIEW. The query starts on the first line, so that the lines of an
// error are its own.
func asQuery(columns []string, query string) string {
	if len(columns) == 0 {
		return " AS " + query
	}
	return " (" + quoteAll(columns) + ") AS " + query
}

func (*view) kind() string             { return "view" }
func (v *view) label() string          { return v.Name }
func (v *view) file() (string, string) { return "views", v.Name }

func (v *view) put(ctx context.Context, c *cluster, _ definition) error {
	create := "CREATE OR REPLACE VIEW "
	if v.Definer {
		create = "CREATE OR REPLACE SQL SECURITY DEFINER VIEW "
	} else if v.Owner != "" || v.TimeZone != "" {
		return errors.New("only a view with definer: true has an owner or a time zone")
	}

	database, name, err := c.resolve(ctx, v.Name)
	if err != nil {
		return err
	}
	st := client.Statement{SQL: create + name + asQuery(v.Columns, v.SQL), Database: database, TimeZone: v.TimeZone}
	st.Owner = v.Owner
	return c.run(ctx, st)
}

func (v *view) drop(ctx context.Context, c *cluster) error {
	return c.runOn(ctx, "DROP VIEW", v.Name, "")
}

func (*materializedView) kind() string             { return "materialized_view" }
func (v *materializedView) label() string          { return v.Name }
func (v *materializedView) file() (string, string) { return "views", v.Name }

func (v *materializedView) put(ctx context.Context, c *cluster, _ definition) error {
	_, name, err := c.resolve(ctx, v.Name)
	if err != nil {
		return err
	}
	create := "CREATE OR REPLACE MATERIALIZED VIEW "
	if v.Snapshot {
		create = "CREATE OR REPLACE SNAPSHOT VIEW "
	}
	st := client.Statement{SQL: create + name + asQuery(v.Columns, v.SQL), Database: v.Database, TimeZone: v.TimeZone}
	st.Owner = v.Owner
	return c.run(ctx, st)
}

func (v *materializedView) drop(ctx context.Context, c *cluster) error {
	return c.runOn(ctx, "DROP MATERIALIZED VIEW", v.Name, "")
}
