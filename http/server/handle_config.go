package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// configHandlers serves the settings of this node or another member.
type configHandlers struct {
	cluster ClusterAdmin
	cfg     Config
	relay   *relay.Relay
}

func (h configHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/config", handle: h.get,
			id: "getConfig", tag: "cluster",
			summary: "Get a node's effective settings and their sources",
			rule:    gate.Needs(access.Operate), audit: trail.Refusals,
			params:    []string{"node"},
			request:   noBody(),
			responses: okJSON[configResponse]("the settings"),
		},
	}
}

type configResponse struct {
	Node     string        `json:"node"`
	Settings []config.Item `json:"settings"`
	Version  string        `json:"version"`
}

func (h configHandlers) get(w http.ResponseWriter, r *http.Request) error {
	node := paramsOf(r).text("node")
	if node == "" || node == h.cfg.Node || stateOf(r).relayed {
		return writeJSON(w, http.StatusOK, configResponse{h.cfg.Node, h.cfg.Settings, h.cfg.Version})
	}

	if _, err := h.cluster.Node(r.Context(), node); err != nil {
		return err
	}
	if h.relay == nil {
		return errs.New(errs.NotFound, "unknown-node", "unknown node %q: this node is not part of a cluster", node)
	}
	return h.relay.Forward(w, r, node)
}
