package api

// ClusterSettings is the body of PUT /v1/cluster.
type ClusterSettings struct {
	Replicas int `json:"replicas"`
}

// LeaderTransfer is the response to POST /v1/raft/transfer.
type LeaderTransfer struct {
	Leader string `json:"leader"`
}

// Probe is the response to GET /healthz and GET /readyz.
type Probe struct {
	Status string `json:"status"`
}
