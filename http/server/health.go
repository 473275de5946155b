package server

import (
	"net/http"

	"github.com/assaydb/assay/storage/errs"
)

func (s *Server) handleHealthz(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, http.StatusOK, map[string]string{"status": "ok"})
}

func (s *Server) handleReadyz(w http.ResponseWriter, _ *http.Request) error {
	if s.draining.Load() {
		return errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}
	if err := s.deps.Node.Ready(); err != nil {
		return errs.New(errs.Unavailable, "not-ready", "this node is not ready: %w", err)
	}
	return writeJSON(w, http.StatusOK, map[string]string{"status": "ready"})
}

func (s *Server) handleMetrics(w http.ResponseWriter, r *http.Request) error {
	s.metrics.handler().ServeHTTP(w, r)
	return nil
}
