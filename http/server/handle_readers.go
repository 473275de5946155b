package server

import (
	"net/http"
	"time"

	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/node/readers"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// readerHandlers serves who could read patients' rows in the past.
type readerHandlers struct {
	catalog Catalog
	engine  Engine
}

type readersRequest struct {
	Day      string `json:"day"`                 // such as 2025-03-01
	TimeZone string `json:"time_zone,omitempty"` // default UTC
	Source   string `json:"source,omitempty"`
	Study    string `json:"study,omitempty"`
}

type readersResponse struct {
	Readers []readers.Reader `json:"readers"`
}

func (h readerHandlers) routes() []route {
	return []route{{
		method: "POST", path: "/v1/audit/readers", handle: h.list,
		id: "listPossibleReaders", tag: "access",
		summary: "List who could read patients' rows at any time of a day, also of one hospital or study",
		rule:    gate.Needs(access.Audit), audit: trail.Delegated,
		request:   jsonBody[readersRequest](),
		responses: okJSON[readersResponse]("each user's ways to the rows"),
	}}
}

func (h readerHandlers) list(w http.ResponseWriter, r *http.Request) error {
	var req readersRequest
	if err := readJSON(r, &req); err != nil {
		return err
	}
	zone, err := expr.Location(req.TimeZone)
	if err != nil {
		return errs.New(errs.Invalid, "bad-parameter", "time_zone %.70q is not known", req.TimeZone)
	}
	day, err := time.ParseInLocation(time.DateOnly, req.Day, zone)
	if err != nil || day.After(time.Now()) {
		return errs.New(errs.Invalid, "bad-parameter", "the day must be today or an earlier one, such as 2025-03-01")
	}

	survey := readers.Survey{
		Snap: h.catalog.Snapshot(), Run: runnerOf(r, h.engine), Source: req.Source, Study: req.Study,
	}
	found, err := survey.During(r.Context(), day, day.AddDate(0, 0, 1))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, readersResponse{append([]readers.Reader{}, found...)})
}
