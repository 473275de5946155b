package definitions

import (
	"context"

	"github.com/assaydb/assay/http/api"
)

// hospital is an entry of the list of hospitals.
type hospital struct{ api.Source }

func readHospitals(ctx context.Context, c *cluster, into set) error {
	all, err := list[hospital](ctx, c, "/v1/sources")
	for _, h := range all {
		into.add(&h)
	}
	return err
}

func (*hospital) kind() string           { return "hospital" }
func (h *hospital) label() string        { return h.Code }
func (*hospital) file() (string, string) { return "", "hospitals" }

func (h *hospital) put(ctx context.Context, c *cluster, _ definition) error {
	entry := h.Source
	if entry.DistinctFrom == nil { // without the member, the server would keep what it has
		entry.DistinctFrom = []string{}
	}
	return c.put(ctx, route("sources", h.Code), entry)
}

func (h *hospital) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("sources", h.Code))
}
