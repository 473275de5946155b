package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/tables"
)

// platformHandlers serves the settings that hold for all tables.
type platformHandlers struct{ catalog tables.Catalog }

func (h platformHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/platform", handle: h.get,
			id: "getPlatform", tag: "cluster",
			summary: "Get the platform's time zone",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[platform.Settings]("the settings"),
		},
		{
			method: "PUT", path: "/v1/platform", handle: h.put,
			id: "putPlatform", tag: "cluster",
			summary: "Set the platform's time zone",
			rule:    gate.Needs(access.Manage), audit: trail.Ahead,
			request:   jsonBody[platform.Settings](),
			responses: okJSON[platform.Settings]("the settings"),
		},
	}
}

func (h platformHandlers) get(w http.ResponseWriter, _ *http.Request) error {
	settings, err := platform.Of(h.catalog.Snapshot())
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, settings)
}

func (h platformHandlers) put(w http.ResponseWriter, r *http.Request) error {
	if err := callerOf(r).Can(access.Manage); err != nil { // managing one table or database is not enough
		return err
	}
	var settings platform.Settings
	if err := readJSON(r, &settings); err != nil {
		return err
	}
	if err := platform.Set(r.Context(), conditionOf(r).On(h.catalog), settings); err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, settings)
}
