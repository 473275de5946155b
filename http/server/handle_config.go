package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/relay"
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
			summary:   "Get a node's effective settings and their sources",
			params:    []string{"node"},
			responses: okJSON("the settings"),
		},
	}
}

func (h configHandlers) get(w http.ResponseWriter, r *http.Request) error {
	node := paramsOf(r).text("node")
	if node == "" || node == h.cfg.Node || stateOf(r).relayed {
		body := map[string]any{"node": h.cfg.Node, "version": h.cfg.Version, "settings": h.cfg.Settings}
		return writeJSON(w, http.StatusOK, body)
	}

	if _, err := h.cluster.Node(r.Context(), node); err != nil {
		return err
	}
	if h.relay == nil {
		return errs.New(errs.NotFound, "unknown-node", "unknown node %q: this node is not part of a cluster", node)
	}
	return h.relay.Forward(w, r, node)
}
