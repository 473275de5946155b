package definitions

import (
	"cmp"
	"context"
	"errors"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/schema"
)

// release is applied without cells. Counting is left to its owner, since each count draws new noise.
type release struct {
	Name      string   `json:"name"`
	Rule      string   `json:"rule"`
	Excluding []string `json:"excluding,omitempty"`
	Only      []string `json:"only,omitempty"`
	Database  string   `json:"database,omitempty"`
	TimeZone  string   `json:"time_zone,omitempty"`
	Owner     string   `json:"owner,omitempty"`
	SQL       string   `json:"sql"`
}

func readReleases(ctx context.Context, c *cluster, into set) error {
	releases, err := list[api.Release](ctx, c, "/v1/releases")
	for _, r := range releases {
		into.add(&release{
			Name: r.Name, Rule: r.Rule, Excluding: r.Excluding, Only: r.Only, SQL: r.SQL,
			Database: unless(schema.DefaultDatabase, r.Database), TimeZone: unless("UTC", r.TimeZone),
			Owner: unless(droppedOwner, c.ownerOf("release", r.Name)),
		})
	}
	return err
}

func (*release) kind() string             { return "release" }
func (r *release) label() string          { return r.Name }
func (r *release) file() (string, string) { return "tables", r.Name }

func (r *release) put(ctx context.Context, c *cluster, old definition) error {
	if was, ok := old.(*release); ok {
		handedOver := *was
		handedOver.Owner = r.Owner
		if !same(&handedOver, r) {
			return errors.New("a release cannot change; give the new one another name")
		}
		return c.handOver(ctx, r, r.Owner)
	}
	if r.Rule != "noisy" && r.Rule != "rounded" {
		return errors.New("rule must be noisy or rounded")
	}

	_, name, err := c.resolve(ctx, r.Name)
	sql := "CREATE RELEASE " + name + " RULE " + r.Rule
	addLists := func(clause string, lists []string) {
		for _, list := range lists {
			_, name, failed := c.resolve(ctx, list)
			sql, err = sql+clause+name, cmp.Or(err, failed)
		}
	}
	addLists(" EXCLUDING ", r.Excluding)
	addLists(" ONLY ", r.Only)
	if err != nil {
		return err
	}

	st := client.Statement{SQL: sql + " DEFERRED AS " + r.SQL, Database: r.Database, TimeZone: r.TimeZone}
	st.Owner = r.Owner
	return c.run(ctx, st)
}

func (r *release) drop(ctx context.Context, c *cluster) error {
	return c.runOn(ctx, "DROP RELEASE", r.Name, "")
}
