package server

import (
	"net/http"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// changeView is a statement that deleted or updated rows.
type changeView struct {
	ID         schema.ID      `json:"change_id"`
	Table      string         `json:"table"`
	Kind       string         `json:"kind"`  // delete or update
	State      string         `json:"state"` // live or reverted
	Statement  string         `json:"statement"`
	By         string         `json:"by"`
	At         time.Time      `json:"at"`
	Rows       int64          `json:"rows"`
	Deliveries []changedPlace `json:"deliveries"`
	Index      uint64         `json:"catalog_index"`
}

// changedPlace is a delivery before and after a change.
type changedPlace struct {
	ID       schema.ID   `json:"delivery_id"`
	Replaced []schema.ID `json:"replaced"`
	State    string      `json:"state"`
}

func describeChange(snap *catalog.Snapshot, c *catalog.Change) changeView {
	v := changeView{ID: c.ID, Kind: c.Kind, State: "live", Statement: c.Statement, By: c.By, At: time.UnixMicro(c.At).UTC(), Rows: c.Rows, Index: c.Index, Deliveries: []changedPlace{}}
	if t, ok := snap.TableByID(c.Table); ok {
		v.Table = t.Name
	}
	if c.Reverted != 0 {
		v.State = "reverted"
	}
	for _, d := range snap.ChangedBy(c.ID) {
		v.Deliveries = append(v.Deliveries, changedPlace{d.ID, d.Replaced, describeDelivery(v.Table, snap, d).State})
	}
	return v
}

func (s *Server) handleChanges(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := s.tableOf(r)
	if err != nil {
		return err
	}
	all := snap.Changes(t.ID)
	slices.Reverse(all)
	out, err := paginate(paramsOf(r), slices.Values(all), func(c catalog.Change) string { return c.ID.String() }, func(c catalog.Change) any { return describeChange(snap, &c) })
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, out)
}

func (s *Server) handleChange(w http.ResponseWriter, r *http.Request) error {
	id, err := deliveryID(r)
	if err != nil {
		return err
	}
	snap := s.deps.Catalog.Snapshot()
	c, ok := snap.Change(id)
	if !ok {
		return errs.New(errs.NotFound, "unknown-change", "there is no change %s", id)
	}
	return writeJSON(w, http.StatusOK, describeChange(snap, &c))
}

func (s *Server) handleRevertChange(w http.ResponseWriter, r *http.Request) error {
	id, err := deliveryID(r)
	if err != nil {
		return err
	}
	if _, ok := s.deps.Catalog.Snapshot().Change(id); !ok {
		return errs.New(errs.NotFound, "unknown-change", "there is no change %s", id)
	}
	c, err := s.deps.Loader.RevertChange(r.Context(), id)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeChange(s.deps.Catalog.Snapshot(), c))
}
