package server

import (
	"iter"
	"maps"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/storage/schema"
)

// segmentHandlers serves the physical layout of tables.
type segmentHandlers struct {
	catalog Catalog
}

func (h segmentHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables/{t}/partitions", handle: h.listPartitions,
			id: "listPartitions", tag: "tables",
			summary: "List partitions",
			rule:    gate.SeesWholeTable, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Partition]]("a page of partitions"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/segments", handle: h.listSegments,
			id: "listSegments", tag: "tables",
			summary: "List live segments",
			rule:    gate.SeesWholeTable, audit: trail.Ahead,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Segment]]("a page of segments"),
		},
	}
}

func (h segmentHandlers) listPartitions(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	byPath := map[string]*api.Partition{}
	for seg := range snap.Segments(t.ID) {
		path := t.PartitionPath(seg.Partition)
		p := byPath[path]
		if p == nil {
			p = &api.Partition{Path: path, Values: map[string]string{}}
			for i, tr := range t.PartitionBy {
				p.Values[tr.Key(t)] = tr.PathValue(seg.Partition[i])
			}
			byPath[path] = p
		}
		p.Rows += seg.Rows
		p.Bytes += seg.Bytes
		p.Segments++
	}

	key := func(p *api.Partition) string { return "p" + p.Path }
	return writePage(w, r, sortedValues(byPath), key, asIs)
}

func (h segmentHandlers) listSegments(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	show := func(seg *schema.Segment) any {
		v := api.Segment{
			ID:        seg.ID,
			Delivery:  seg.Delivery,
			Partition: t.PartitionPath(seg.Partition),
			Rows:      seg.Rows,
			Bytes:     seg.Bytes,
			SHA256:    seg.SHA256,
			Added:     callerOf(r).Index(seg.Added),
			Location:  seg.URL(),
			Cold:      snap.IsCold(seg.Delivery, seg.ID),
		}
		for _, p := range seg.Parts {
			v.Parts = append(v.Parts, api.SegmentPart{
				Delivery: p.Delivery, Source: p.Source, Period: p.Period, Rows: p.Rows, Live: p.Live,
			})
		}
		return v
	}

	key := func(seg *schema.Segment) string { return seg.ID.String() }
	return writePage(w, r, snap.Segments(t.ID), key, show)
}

func sortedValues[V any](m map[string]V) iter.Seq[V] {
	return func(yield func(V) bool) {
		for _, k := range slices.Sorted(maps.Keys(m)) {
			if !yield(m[k]) {
				return
			}
		}
	}
}
