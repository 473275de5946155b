package definitions

import (
	"context"
	"errors"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/schema"
)

// clusterSettings are those that the catalog holds. All others belong to a node's configuration.
type clusterSettings struct {
	Replicas int `json:"replicas"`
}

func readCluster(ctx context.Context, c *cluster, into set) error {
	s := &clusterSettings{}
	into.add(s)
	return c.get(ctx, "/v1/cluster", s)
}

func (*clusterSettings) kind() string           { return "cluster" }
func (*clusterSettings) label() string          { return "" }
func (*clusterSettings) file() (string, string) { return "", "cluster" }

func (s *clusterSettings) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, "/v1/cluster", s)
}

func (*clusterSettings) drop(context.Context, *cluster) error {
	return errors.New("a cluster always has its settings")
}

type database struct {
	Name            string `json:"name"`
	MaxStorageBytes int64  `json:"max_storage_bytes,omitempty"`
}

func readDatabases(ctx context.Context, c *cluster, into set) error {
	databases, err := list[database](ctx, c, "/v1/databases")
	if err != nil {
		return err
	}
	for _, d := range databases {
		into.add(&d).implied = d == database{Name: schema.DefaultDatabase}
	}

	quotas, err := list[api.StorageQuota](ctx, c, "/v1/quotas")
	for _, q := range quotas {
		if q.Source != "" && q.MaxStorageBytes > 0 {
			into.add(&source{q.Source, q.MaxStorageBytes})
		}
	}
	return err
}

func (*database) kind() string             { return "database" }
func (d *database) label() string          { return d.Name }
func (d *database) file() (string, string) { return "databases", d.Name }

func (d *database) put(ctx context.Context, c *cluster, old definition) error {
	if old == nil {
		return c.post(ctx, "/v1/databases", d)
	}
	return c.put(ctx, "/v1/quotas", api.QuotaChange{Database: d.Name, MaxStorageBytes: &d.MaxStorageBytes})
}

func (d *database) drop(ctx context.Context, c *cluster) error {
	if d.Name == schema.DefaultDatabase {
		return (&database{Name: d.Name}).put(ctx, c, d)
	}
	return c.delete(ctx, route("databases", d.Name))
}

// source is the storage quota of a hospital.
type source struct {
	Name            string `json:"name"`
	MaxStorageBytes int64  `json:"max_storage_bytes"`
}

func (*source) kind() string           { return "source" }
func (s *source) label() string        { return s.Name }
func (*source) file() (string, string) { return "", "sources" }

func (s *source) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, "/v1/quotas", api.QuotaChange{Source: s.Name, MaxStorageBytes: &s.MaxStorageBytes})
}

func (s *source) drop(ctx context.Context, c *cluster) error {
	return (&source{Name: s.Name}).put(ctx, c, s)
}
