package server

import (
	"context"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/raft/access"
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
			summary: "Verify the checksums of all files on all nodes",
			rule:    gate.Needs(access.Operate), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "POST", path: "/v1/repair", handle: h.start("repair", h.repair),
			id: "startRepair", tag: "cluster",
			summary: "Restore damaged or missing files and remove orphans on all nodes",
			rule:    gate.Needs(access.Operate), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "POST", path: "/v1/rebalance", handle: h.start("rebalance", h.rebalance),
			id: "startRebalance", tag: "cluster",
			summary: "Track the movement of segments to their assigned nodes",
			rule:    gate.Needs(access.Operate), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "GET", path: "/v1/backups", handle: h.listBackups,
			id: "listBackups", tag: "cluster",
			summary: "List catalog backups, newest first",
			rule:    gate.Needs(access.Operate), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[admin.Backup]]("a page of backups"),
		},
		{
			method: "POST", path: "/v1/backups", handle: h.start("backup", h.backup),
			id: "createBackup", tag: "cluster",
			summary: "Back up the catalog",
			rule:    gate.Needs(access.Operate), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "DELETE", path: "/v1/backups/{name}", handle: h.discardBackup,
			id: "discardBackup", tag: "cluster",
			summary: "Discard a backup, or a state that a restore has set aside",
			rule:    gate.Needs(access.Operate), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "discarded"}},
		},
	}
}

func (h maintenanceHandlers) discardBackup(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.cluster.DiscardBackup(r.Context(), r.PathValue("name")))
}

func (h maintenanceHandlers) listBackups(w http.ResponseWriter, r *http.Request) error {
	all, err := h.cluster.Backups(r.Context())
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(all), func(b admin.Backup) string { return b.Name }, asIs)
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
