package server

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/checklist"
	"github.com/assaydb/assay/raft/access"
)

// checklistHandlers serves what remains to be set up.
type checklistHandlers struct {
	cluster Overview
	access  *access.Store
	cfg     Config
}

type checklistResponse struct {
	Steps []checklist.Step `json:"steps"`
}

type drillRequest struct {
	From string `json:"from"` // the mirror that was restored
}

func (h checklistHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/checklist", handle: h.get,
			id: "getChecklist", tag: "cluster",
			summary: "List what is set up, and what remains",
			rule:    gate.Needs(access.Manage, access.Operate), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[checklistResponse]("the steps"),
		},
		{
			method: "POST", path: "/v1/checklist/restore", handle: h.recordDrill,
			id: "recordRehearsedRestore", tag: "cluster",
			summary: "Record that a restore from the mirror has been rehearsed",
			rule:    gate.Needs(access.Operate), audit: trail.Ahead,
			request:   jsonBody[drillRequest](),
			responses: []response{{204, noBody(), "recorded"}},
		},
	}
}

func (h checklistHandlers) platform(r *http.Request) checklist.Platform {
	settings := map[string]string{}
	for _, item := range h.cfg.Settings {
		settings[item.Name] = item.Value
	}
	snap := h.access.Catalog().Snapshot()
	p := checklist.Platform{
		Snap: snap, Tables: visibleTables(callerOf(r), snap), Now: time.Now(),
		HasUsers: h.access.Policy().HasUsers(),
		Strict:   h.access.SignInRules().Strict,
		TLS:      auth.IdentityFrom(r.Context()).Origin.Secure || strings.HasPrefix(h.cfg.PublicURL, "https:"),
		Mail:     settings["smtp"] != "" && settings["mail-to"] != "",
	}
	if mirror := h.cluster.Cluster(r.Context()).Mirror; mirror != nil {
		p.Mirror = mirror.Location
	}
	return p
}

func (h checklistHandlers) get(w http.ResponseWriter, r *http.Request) error {
	steps := h.platform(r).Steps()
	if callerOf(r).Can(access.Manage) != nil { // to an operator, every table would seem to be missing
		steps = slices.DeleteFunc(steps, func(s checklist.Step) bool {
			return s.Name == "table" || s.Name == "expectations"
		})
	}
	return writeJSON(w, http.StatusOK, checklistResponse{steps})
}

func (h checklistHandlers) recordDrill(w http.ResponseWriter, r *http.Request) error {
	var body drillRequest
	if err := readJSON(r, &body); err != nil {
		return err
	}
	return writeDone(w, h.platform(r).RecordDrill(r.Context(), h.access, body.From))
}
