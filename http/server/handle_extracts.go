package server

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/study"
)

// extractHandlers serves the extracts of studies.
type extractHandlers struct{ studyHandlers }

const zipMedia = "application/zip"

func (h extractHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/studies/{name}/extracts", handle: h.list,
			id: "listExtracts", tag: "studies",
			summary: "List a study's extracts, with what they have lost",
			rule:    gate.SignedIn, audit: trail.Delegated,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[study.Extract]]("a page of extracts"),
		},
		{
			method: "PUT", path: "/v1/studies/{name}/extracts/{extract}", handle: h.keep,
			id: "keepExtract", tag: "studies",
			summary: "Keep a study's rows as they are now",
			rule:    gate.SignedIn, audit: trail.Ahead,
			headers:   []string{api.PreferHeader},
			request:   noBody(),
			responses: orJob([]response{{201, jsonBody[study.Extract](), "the extract"}}),
		},
		{
			method: "GET", path: "/v1/studies/{name}/extracts/{extract}", handle: h.download,
			id: "downloadExtract", tag: "studies",
			summary: "Download an extract with its definition, deliveries, checksums and dictionary",
			rule:    gate.SignedIn, audit: trail.Download,
			request:   noBody(),
			responses: []response{{200, rawBody(zipMedia), "the archive"}},
		},
		{
			method: "DELETE", path: "/v1/studies/{name}/extracts/{extract}", handle: h.remove,
			id: "deleteExtract", tag: "studies",
			summary: "Remove an extract",
			rule:    gate.SignedIn, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "removed"}},
		},
	}
}

func (h extractHandlers) list(w http.ResponseWriter, r *http.Request) error {
	all, err := h.studies(r).Extracts(r.Context(), r.PathValue("name"))
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(all), func(e study.Extract) string { return e.Name }, asIs)
}

func (h extractHandlers) keep(w http.ResponseWriter, r *http.Request) error {
	return h.runTask(w, r, study.Task{Kind: study.ExtractJob, Extract: r.PathValue("extract")}, http.StatusCreated)
}

func (h extractHandlers) download(w http.ResponseWriter, r *http.Request) error {
	name, extract := r.PathValue("name"), r.PathValue("extract")
	write, err := h.studies(r).Download(r.Context(), name, extract)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", zipMedia)
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name+"-"+extract+".zip"))
	return write(w)
}

func (h extractHandlers) remove(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.studies(r).RemoveExtract(r.Context(), r.PathValue("name"), r.PathValue("extract")))
}
