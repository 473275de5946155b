package definitions

import (
	"context"
	"net/url"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// publication says whether a table is in the Iceberg view. Only the exceptions are exported: tables start published
// only where there are no users.
type publication struct {
	ofTable
	Published bool `json:"published"`

	byDefault bool
}

func readPublications(ctx context.Context, c *cluster, into set) error {
	var all []api.Publication
	err := patiently(ctx, func() (err error) {
		all, err = client.ListWhere[api.Publication](ctx, c.Client, route("publications"), url.Values{"cost": {"0"}})
		return err
	})
	for _, p := range all { // a file neither starts nor ends a publication in clear, unless it says "published: false"
		o := into.add(&publication{ofTable{p.Table}, p.Published, p.ByDefault})
		o.implied = p.Published == p.ByDefault || p.Withheld
	}
	return err
}

func (*publication) kind() string { return "publication" }

func (p *publication) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, p.path("publication"), api.PublicationChange{Published: &p.Published})
}

func (p *publication) drop(ctx context.Context, c *cluster) error {
	return c.put(ctx, p.path("publication"), api.PublicationChange{Published: &p.byDefault})
}
