package server

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// dashboardVersion is an earlier version of a dashboard.
type dashboardVersion struct {
	Version uint64 `json:"version"`
	savedjson.Dashboard
	UpdatedAt  time.Time `json:"updated_at"`
	ReplacedAt time.Time `json:"replaced_at"`
	ReplacedBy string    `json:"replaced_by,omitempty"`
}

func (h dashboardHandlers) versionRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/dashboards/{name}/versions", handle: h.versions,
			id: "listDashboardVersions", tag: "dashboards",
			summary: "List the earlier versions of a dashboard that the caller may edit",
			rule:    gate.Needs(access.Select), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Page[dashboardVersion]]("all that are kept, the newest first"),
		},
		{
			method: "POST", path: "/v1/dashboards/{name}/versions/{version}/restore", handle: h.restoreVersion,
			id: "restoreDashboardVersion", tag: "dashboards",
			summary: "Save an earlier version of a dashboard as its next one",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			headers:   []string{"If-Match"},
			request:   noBody(),
			responses: okJSON[api.Dashboard]("the dashboard"),
		},
		{
			method: "DELETE", path: "/v1/dashboards/{name}/versions/{version}", handle: h.purgeVersions,
			id: "purgeDashboardVersion", tag: "dashboards",
			summary: "Remove an earlier version of a dashboard for good",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "purged"}},
		},
		{
			method: "DELETE", path: "/v1/dashboards/{name}/versions", handle: h.purgeVersions,
			id: "purgeDashboardVersions", tag: "dashboards",
			summary: "Remove all earlier versions of a dashboard for good",
			rule:    gate.Needs(access.Select), audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "purged"}},
		},
	}
}

// pathVersion returns 0 for a route without a version.
func pathVersion(r *http.Request) (uint64, error) {
	text := r.PathValue("version")
	version, err := strconv.ParseUint(text, 10, 64)
	if text != "" && (err != nil || version == 0) {
		return 0, errs.New(errs.Invalid, "bad-parameter", "a version is a number from 1, not %.40q", text)
	}
	return version, nil
}

func (h dashboardHandlers) versions(w http.ResponseWriter, r *http.Request) error {
	kept, err := h.store.Versions(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}

	page := api.Page[dashboardVersion]{Items: []dashboardVersion{}}
	for _, k := range kept {
		v := dashboardVersion{Version: k.Version, UpdatedAt: k.UpdatedAt, ReplacedAt: k.EndedAt, ReplacedBy: k.EndedBy}
		if err := json.Unmarshal(k.Body, &v.Dashboard); err != nil {
			return err
		}
		page.Items = append(page.Items, v)
	}
	return writeJSON(w, http.StatusOK, page)
}

func (h dashboardHandlers) restoreVersion(w http.ResponseWriter, r *http.Request) error {
	version, err := pathVersion(r)
	if err != nil {
		return err
	}
	if err := h.checkRestore(r, version); err != nil {
		return err
	}
	d, err := h.store.RestoreVersion(r.Context(), r.PathValue("name"), version, preconditionOf(r))
	if err != nil {
		return err
	}
	return h.write(w, r, d, false)
}

// checkRestore is checkEdit for an earlier version.
func (h dashboardHandlers) checkRestore(r *http.Request, version uint64) error {
	kept, err := h.store.Versions(r.Context(), r.PathValue("name"))
	at := slices.IndexFunc(kept, func(k saved.Kept) bool { return k.Version == version })
	if err != nil || at < 0 {
		return err
	}
	var v dashboardVersion
	if err := json.Unmarshal(kept[at].Body, &v.Dashboard); err != nil {
		return err
	}
	return h.checkEdit(r, v.Dashboard)
}

func (h dashboardHandlers) purgeVersions(w http.ResponseWriter, r *http.Request) error {
	version, err := pathVersion(r)
	if err != nil {
		return err
	}
	return writeDone(w, h.store.PurgeVersions(r.Context(), r.PathValue("name"), version))
}
