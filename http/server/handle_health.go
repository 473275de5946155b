package server

import (
	"net/http"
	"sync/atomic"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// healthHandlers serves health probes and metrics.
type healthHandlers struct {
	node    Node
	metrics *metrics
	leaving *atomic.Bool
}

func (h healthHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/healthz", handle: h.live,
			id: "getHealth", tag: "cluster",
			summary: "Liveness probe",
			rule:    gate.Anybody, audit: trail.Refusals,
			public:    true,
			request:   noBody(),
			responses: okJSON[api.Probe]("the process is running"),
		},
		{
			method: "GET", path: "/readyz", handle: h.ready,
			id: "getReady", tag: "cluster",
			summary: "Readiness probe",
			rule:    gate.Anybody, audit: trail.Refusals,
			public:    true,
			request:   noBody(),
			responses: okJSON[api.Probe]("the node can serve requests"),
		},
		{
			method: "GET", path: "/metrics", handle: h.scrape,
			id: "getMetrics", tag: "cluster",
			summary: "Get Prometheus metrics",
			rule:    gate.Needs(access.Metrics), audit: trail.Refusals,
			request:   noBody(),
			responses: []response{{200, rawBody(metricsMedia), "the metrics"}},
		},
	}
}

func (h healthHandlers) live(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, http.StatusOK, api.Probe{Status: "ok"})
}

func (h healthHandlers) ready(w http.ResponseWriter, _ *http.Request) error {
	if h.leaving.Load() {
		return errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}

	if err := h.node.Ready(); err != nil {
		return errs.New(errs.Unavailable, "not-ready", "this node is not ready: %w", err)
	}
	return writeJSON(w, http.StatusOK, api.Probe{Status: "ready"})
}

func (h healthHandlers) scrape(w http.ResponseWriter, r *http.Request) error {
	h.metrics.handler().ServeHTTP(w, r)
	return nil
}
