package server

import (
	"context"
	"iter"
	"net/http"

	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/storage/errs"
)

// ClusterAdmin administers the cluster; node/admin implements it. Results of type any must marshal to JSON.
type ClusterAdmin interface {
	Overview
	Membership
	Maintenance
}

// Overview reports the state of the cluster as seen from this node.
type Overview interface {
	// Cluster returns a status summary. Peers returns the members with their Raft log positions.
	Cluster(ctx context.Context) any
	Peers(ctx context.Context) any
	// Nodes yields the members in ID order.
	Nodes(ctx context.Context) iter.Seq2[string, any]
	Node(ctx context.Context, id string) (any, error)
	// Lag returns one measure of how far this node is behind; metrics.go lists the names.
	Lag(what string) float64
}

// Membership changes the members, the leader and the replication factor.
type Membership interface {
	// Drainable returns the reason why a node cannot be drained, or nil.
	Drainable(id string) error
	// Drain returns once all of the node's files are stored on other nodes. Undrain returns the node to service.
	Drain(ctx context.Context, id string, report func(done, total int64)) (any, error)
	Undrain(ctx context.Context, id string) error
	// Plan is a dry run of Decommission, which drains a node and then removes it.
	Plan(ctx context.Context, id string) (any, error)
	Decommission(ctx context.Context, id string, report func(done, total int64)) (any, error)
	// Remove removes a node without draining it.
	Remove(ctx context.Context, id string, force bool) error
	// Transfer hands leadership to the given node, or to any voter if to is empty, and returns the new leader.
	Transfer(ctx context.Context, to string) (string, error)
	SetReplicas(ctx context.Context, n int) error
}

// Maintenance runs cluster-wide maintenance.
type Maintenance interface {
	// Everywhere runs "verify" or "repair" on every node and merges the results.
	Everywhere(ctx context.Context, kind string, report func(done, total int64)) (any, error)
	// Rebalance returns once every segment is on its assigned nodes.
	Rebalance(ctx context.Context, report func(done, total int64)) (any, error)
	// Backups lists the catalog backups, newest first. Backup creates one.
	Backups(ctx context.Context) ([]any, error)
	Backup(ctx context.Context) (any, error)
}

func (s *Server) handleCluster(w http.ResponseWriter, r *http.Request) error {
	return writeJSON(w, http.StatusOK, s.deps.Cluster.Cluster(r.Context()))
}

func (s *Server) handlePeers(w http.ResponseWriter, r *http.Request) error {
	return writeJSON(w, http.StatusOK, map[string]any{"items": s.deps.Cluster.Peers(r.Context())})
}

func (s *Server) handlePutCluster(w http.ResponseWriter, r *http.Request) error {
	var want struct {
		Replicas int `json:"replicas"`
	}
	if err := readJSON(r, &want); err != nil {
		return err
	}
	if err := s.deps.Cluster.SetReplicas(r.Context(), want.Replicas); err != nil {
		return err
	}
	return s.handleCluster(w, r)
}

// keyedItem is an opaque list item with its pagination key.
type keyedItem struct {
	key  string
	view any
}

func (s *Server) handleNodes(w http.ResponseWriter, r *http.Request) error {
	nodes := func(yield func(keyedItem) bool) {
		for id, v := range s.deps.Cluster.Nodes(r.Context()) {
			if !yield(keyedItem{id, v}) {
				return
			}
		}
	}
	out, err := paginate(paramsOf(r), nodes, func(i keyedItem) string { return i.key }, func(i keyedItem) any { return i.view })
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, out)
}

func (s *Server) handleNode(w http.ResponseWriter, r *http.Request) error {
	v, err := s.deps.Cluster.Node(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

func (s *Server) handleDrain(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	if err := s.deps.Cluster.Drainable(id); err != nil {
		return err
	}
	return s.startNodeJob(w, "drain", id, s.deps.Cluster.Drain)
}

func (s *Server) handleUndrain(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	if err := s.deps.Cluster.Undrain(r.Context(), id); err != nil {
		return err
	}
	return s.handleNode(w, r)
}

func (s *Server) handleDecommission(w http.ResponseWriter, r *http.Request) error {
	q, id := paramsOf(r), r.PathValue("id")
	dry := q.flag("dry_run")
	if q.err != nil {
		return q.err
	}
	plan, err := s.deps.Cluster.Plan(r.Context(), id)
	if err != nil {
		return err
	}
	if dry {
		return writeJSON(w, http.StatusOK, plan)
	}
	return s.startNodeJob(w, "decommission", id, s.deps.Cluster.Decommission)
}

// startJob starts a job for a node. If the same job is already running, it responds with that one.
func (s *Server) startNodeJob(w http.ResponseWriter, kind, id string, do func(context.Context, string, func(done, total int64)) (any, error)) error {
	for _, j := range s.deps.Jobs.List() {
		if j.Kind == kind && j.Subject["node"] == id && !j.State.Ended() {
			return acceptJob(w, j)
		}
	}
	j, err := s.deps.Jobs.Start(job.Spec{Kind: kind, Subject: map[string]string{"node": id}}, func(ctx context.Context, rep *job.Reporter) (any, error) {
		return do(ctx, id, rep.Count)
	})
	if err != nil {
		return err
	}
	return acceptJob(w, j)
}

func (s *Server) handleRemoveNode(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	force := q.flag("force")
	if q.err != nil {
		return q.err
	}
	if err := s.deps.Cluster.Remove(r.Context(), r.PathValue("id"), force); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (s *Server) handleTransfer(w http.ResponseWriter, r *http.Request) error {
	leader, err := s.deps.Cluster.Transfer(r.Context(), paramsOf(r).text("to"))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, map[string]string{"leader": leader})
}

func (s *Server) everywhere(kind string) jobFunc {
	return func(ctx context.Context, report func(done, total int64)) (any, error) {
		return s.deps.Cluster.Everywhere(ctx, kind, report)
	}
}

func (s *Server) handleBackups(w http.ResponseWriter, r *http.Request) error {
	all, err := s.deps.Cluster.Backups(r.Context())
	if err != nil {
		return err
	}
	numbered := func(yield func(keyedItem) bool) {
		for _, v := range all {
			if !yield(keyedItem{string(marshal(v)), v}) {
				return
			}
		}
	}
	out, err := paginate(paramsOf(r), numbered, func(i keyedItem) string { return i.key }, func(i keyedItem) any { return i.view })
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, out)
}

func (s *Server) handleConfig(w http.ResponseWriter, r *http.Request) error {
	node := paramsOf(r).text("node")
	if node == "" || node == s.cfg.Node || stateOf(r).relayed {
		return writeJSON(w, http.StatusOK, map[string]any{"node": s.cfg.Node, "version": s.cfg.Version, "settings": s.cfg.Settings})
	}
	if _, err := s.deps.Cluster.Node(r.Context(), node); err != nil {
		return err
	}
	if s.deps.Members == nil {
		return errs.New(errs.NotFound, "unknown-node", "unknown node %q: this node is not part of a cluster", node)
	}
	return s.Forward(w, r, node)
}
