package server

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/planner/endpoint"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/errs"
)

const endpointPrefix = "/v1/q/"

func (h endpointHandlers) runRoute() route {
	return route{
		method: "GET", path: endpointPrefix + "{file}", handle: h.run,
		id: "runEndpoint", tag: "endpoints",
		summary: "Run an endpoint; file is its name and a result format, as in counts.csv",
		rule:    gate.SignedIn, audit: trail.Statement,
		endpointTokens: true,
		params: []string{
			"format", "dry_run", "timeout", "max_bytes", "max_rows", "at", "min_index", "cache", "tz", "download",
			"complete_only", "param_",
		},
		headers:   []string{"Range", "If-Range", "If-None-Match"},
		request:   noBody(),
		responses: append(rangedResponses(), response{200, jsonBody[dryRunResponse](), "the estimate, with dry_run"}),
	}
}

func (h endpointHandlers) run(w http.ResponseWriter, r *http.Request) error {
	name, extension, _ := strings.Cut(r.PathValue("file"), ".")
	format, err := formatOfExtension(r, extension)
	if err != nil {
		return err
	}
	call, req, err := h.prepare(r, name)
	if err != nil {
		stateOf(r).trail.Refuse()
		return err
	}

	sendWhile(r, func(permit.Caller) error { return call.Recheck(h.store.Access) })
	return h.sql.answer(w, r, call, req, format)
}

func (h endpointHandlers) prepare(r *http.Request, name string) (*endpoint.Call, *planner.Request, error) {
	d, err := h.auth.Endpoint(r.Context(), name)
	if err != nil {
		return nil, nil, err
	}
	stateOf(r).endpointVersion = d.ETag()
	call, err := endpoint.Open(h.sql.engine, endpointCaller(r, h.store.Access), d)
	if err != nil {
		return nil, nil, err
	}

	req, err := parseOptions(r, paramsOf(r))
	if err != nil {
		return nil, nil, err
	}
	if r.Header.Get(api.SessionHeader) != "" { // a session's cookie comes unasked, so it is only ignored
		req.Session = &sessions.State{}
	}

	given := map[string][]string{}
	for key, values := range paramsOf(r).values {
		if param, ok := strings.CutPrefix(key, "param_"); ok {
			given[param] = values
		}
	}
	return call, req, call.Bind(req, given)
}

// formatOfExtension negotiates like /v1/sql if the URL has no extension.
func formatOfExtension(r *http.Request, extension string) (encode.Format, error) {
	q := paramsOf(r)
	if extension == "" {
		return negotiateFormat(r, q)
	}
	if q.values.Has("format") {
		return "", errs.New(errs.Invalid, "bad-format", "the format is given both as an extension and as format=")
	}

	for _, f := range encode.Formats() {
		if string(f) == extension || f.Extension() == "."+extension {
			return f, nil
		}
	}
	return "", errs.New(errs.Invalid, "bad-format", "the extension %.20q is not a result format", extension).
		WithHint("use json, ndjson, csv, tsv, arrow, parquet, feather, xlsx or table")
}
