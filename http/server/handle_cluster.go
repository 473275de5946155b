package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/node/admin"
)

// clusterHandlers serves cluster status, cluster-wide settings and Raft leadership.
type clusterHandlers struct {
	cluster ClusterAdmin
}

func (h clusterHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/cluster", handle: h.get,
			id: "getCluster", tag: "cluster",
			summary:   "Get cluster health, nodes, replication lag and recommended actions",
			responses: okJSON("the cluster"),
		},
		{
			method: "PUT", path: "/v1/cluster", handle: h.put,
			id: "putCluster", tag: "cluster",
			summary:   "Set the number of replicas per segment",
			accepts:   []string{jsonMedia},
			responses: okJSON("the cluster"),
			input:     api.ClusterSettings{},
		},
		{
			method: "POST", path: "/v1/cluster/upgrade", handle: h.upgrade,
			id: "upgradeCluster", tag: "cluster",
			summary:   "Raise the format level, which shuts out earlier releases for good",
			responses: okJSON("the level before and after"),
			output:    admin.Upgraded{},
		},
		{
			method: "GET", path: "/v1/raft/peers", handle: h.peers,
			id: "listPeers", tag: "cluster",
			summary:   "List members with their Raft log positions",
			responses: okJSON("the peers"),
		},
		{
			method: "POST", path: "/v1/raft/transfer", handle: h.transfer,
			id: "transferLeader", tag: "cluster",
			summary:   "Transfer leadership to the given node, or to any other voter",
			params:    []string{"to"},
			responses: okJSON("the new leader"),
			output:    api.LeaderTransfer{},
		},
	}
}

func (h clusterHandlers) get(w http.ResponseWriter, r *http.Request) error {
	return writeJSON(w, http.StatusOK, h.cluster.Cluster(r.Context()))
}

func (h clusterHandlers) put(w http.ResponseWriter, r *http.Request) error {
	var want api.ClusterSettings
	if err := readJSON(r, &want); err != nil {
		return err
	}

	if err := h.cluster.SetReplicas(r.Context(), want.Replicas); err != nil {
		return err
	}
	return h.get(w, r)
}

func (h clusterHandlers) upgrade(w http.ResponseWriter, r *http.Request) error {
	levels, err := h.cluster.Upgrade(r.Context())
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, levels)
}

func (h clusterHandlers) peers(w http.ResponseWriter, r *http.Request) error {
	return writeJSON(w, http.StatusOK, map[string]any{"items": h.cluster.Peers(r.Context())})
}

func (h clusterHandlers) transfer(w http.ResponseWriter, r *http.Request) error {
	leader, err := h.cluster.Transfer(r.Context(), paramsOf(r).text("to"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, api.LeaderTransfer{Leader: leader})
}
