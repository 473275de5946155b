package server

import (
	"context"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest/job"
)

// maintenanceHandlers serves verification, repair, rebalancing and backups.
type maintenanceHandlers struct {
	cluster ClusterAdmin
	jobs    Jobs
}

func (h maintenanceHandlers) routes() []route {
	return []route{
		{
			method: "POST", path: "/v1/verify", handle: h.start("verify", h.verify),
			id: "startVerify", tag: "cluster",
			summary:   "Verify the checksums of all files on all nodes",
			responses: []response{{202, jsonMedia, "the job"}},
			output:    jobResponse{},
		},
		{
			method: "POST", path: "/v1/repair", handle: h.start("repair", h.repair),
			id: "startRepair", tag: "cluster",
			summary:   "Restore damaged or missing files and remove orphans on all nodes",
			responses: []response{{202, jsonMedia, "the job"}},
			output:    jobResponse{},
		},
		{
			method: "POST", path: "/v1/rebalance", handle: h.start("rebalance", h.rebalance),
			id: "startRebalance", tag: "cluster",
			summary:   "Track the movement of segments to their assigned nodes",
			responses: []response{{202, jsonMedia, "the job"}},
			output:    jobResponse{},
		},
		{
			method: "GET", path: "/v1/backups", handle: h.listBackups,
			id: "listBackups", tag: "cluster",
			summary:   "List catalog backups, newest first",
			params:    pageParams(),
			responses: okJSON("a page of backups"),
			output:    api.Page[object]{},
		},
		{
			method: "POST", path: "/v1/backups", handle: h.start("backup", h.backup),
			id: "createBackup", tag: "cluster",
			summary:   "Back up the catalog",
			responses: []response{{202, jsonMedia, "the job"}},
			output:    jobResponse{},
		},
	}
}

func (h maintenanceHandlers) listBackups(w http.ResponseWriter, r *http.Request) error {
	all, err := h.cluster.Backups(r.Context())
	if err != nil {
		return err
	}

	numbered := func(yield func(keyedItem) bool) {
		for _, v := range all {
			if !yield(keyedItem{string(api.MustMarshal(v)), v}) {
				return
			}
		}
	}

	key := func(i keyedItem) string { return i.key }
	return writePage(w, r, numbered, key, func(i keyedItem) any { return i.view })
}

// jobFunc is the body of a job that reports progress as a count.
type jobFunc func(ctx context.Context, report func(done, total int64)) (any, error)

// start returns a handler that starts a job. A node runs one job of each kind at a time.
func (h maintenanceHandlers) start(kind string, do jobFunc) handlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) error {
		j, err := h.jobs.Start(job.Spec{Kind: kind, Exclusive: true},
			func(ctx context.Context, r *job.Reporter) (any, error) { return do(ctx, r.Count) })
		if err != nil {
			return err
		}
		return acceptJob(w, j)
	}
}

func (h maintenanceHandlers) verify(ctx context.Context, report func(done, total int64)) (any, error) {
	return h.cluster.RunOnAll(ctx, "verify", report)
}

func (h maintenanceHandlers) repair(ctx context.Context, report func(done, total int64)) (any, error) {
	return h.cluster.RunOnAll(ctx, "repair", report)
}

func (h maintenanceHandlers) rebalance(ctx context.Context, report func(done, total int64)) (any, error) {
	return h.cluster.Rebalance(ctx, report)
}

func (h maintenanceHandlers) backup(ctx context.Context, _ func(done, total int64)) (any, error) {
	return h.cluster.Backup(ctx)
}
