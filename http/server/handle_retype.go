package server

import (
	"net/http"

	"github.com/assaydb/assay/http/limit"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
)

// retypeHandlers serves changes of a column's type.
type retypeHandlers struct {
	loader Loader
	loads  *limit.Semaphore
}

func (h retypeHandlers) routes() []route {
	return []route{{
		method: "POST", path: "/v1/tables/{t}/retype", handle: h.retype,
		id: "retypeColumn", tag: "tables",
		summary: "Change a column's type by reading its stored cells and rejects again",
		rule:    gate.Manages, audit: trail.Ahead,
		params: []string{
			"column", "type", "decimal", "thousands", "date_format", "timestamp_format", "tz", "null",
			"force", "rehearse",
		},
		request:   noBody(),
		responses: okJSON[ingest.Retyped]("counts of the converted cells, and what could not be recovered"),
	}}
}

func (h retypeHandlers) retype(w http.ResponseWriter, r *http.Request) error {
	req, err := ingest.ParseRetypeRequest(paramsOf(r).text)
	if err != nil {
		return err
	}
	req.Table, req.By = r.PathValue("t"), principalOf(r)

	release, err := h.loads.Acquire(r.Context())
	if err != nil {
		return err
	}
	defer release()

	result, err := h.loader.Retype(r.Context(), req)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, result)
}
