package server

import (
	"github.com/assaydb/assay/http/limit"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
)

// Loads returns the bound on concurrent loads, which other protocols must share.
func (s *Server) Loads() *limit.Semaphore { return s.loads }

// ObserveQuery adds another protocol's statement to the metrics.
func (s *Server) ObserveQuery(stats planner.Stats, err error) { s.metrics.observeQuery(stats, err) }

// ObserveLoad adds another protocol's load to the metrics.
func (s *Server) ObserveLoad(receipt *ingest.Receipt, err error) { s.metrics.observeLoad(receipt, err) }
