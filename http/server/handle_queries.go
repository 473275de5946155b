package server

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/background"
	"github.com/assaydb/assay/http/server/download"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// queryHandlers serves background queries and their stored results.
type queryHandlers struct {
	engine  Engine
	queries *background.Runner
	lister  clusterLister
}

func (h queryHandlers) routes() []route {
	return []route{
		{
			method: "POST", path: "/v1/queries", handle: h.start,
			id: "startQuery", tag: "queries",
			summary: "Run a read-only statement in the background",
			rule:    gate.SignedIn, audit: trail.Delegated,
			session:   true,
			params:    append(sqlParams(), "signs"),
			headers:   []string{api.FromHeader},
			request:   statementRequest(),
			responses: []response{{202, jsonBody[background.Status](), "the query"}},
		},
		{
			method: "GET", path: "/v1/queries", handle: h.list,
			id: "listQueries", tag: "queries",
			summary: "List background queries or, with running=1, all statements that are executing",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams("running"),
			request:   noBody(),
			responses: okJSON[api.Page[listedQuery]]("a page of queries"),
		},
		{
			method: "GET", path: "/v1/queries/{id}", handle: h.get,
			id: "getQuery", tag: "queries", nodeLocal: relay.Queries,
			summary: "Get the status of a background query",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[background.Status]("the query"),
		},
		{
			method: "DELETE", path: "/v1/queries/{id}", handle: h.cancel,
			id: "cancelQuery", tag: "queries", nodeLocal: relay.Queries,
			summary: "Cancel a background or /v1/sql query, or discard a stored result",
			rule:    gate.SignedIn, audit: trail.Urgent,
			request:   noBody(),
			responses: okJSON[background.Status]("the query"),
		},
		{
			method: "GET", path: "/v1/queries/{id}/results", handle: h.results,
			id: "getResults", tag: "queries", nodeLocal: relay.Queries,
			summary: "Get the result of a background query; supports Range and If-None-Match",
			rule:    gate.SignedIn, audit: trail.Download,
			params:    []string{"format", "download", "offset", "limit", "tz", "doubles", "layout"},
			headers:   []string{"Range", "If-Range", "If-None-Match"},
			request:   noBody(),
			responses: rangedResponses(),
		},
		{
			method: "PUT", path: "/v1/queries/{id}/layout", handle: h.setLayout,
			id: "putLayout", tag: "queries", nodeLocal: relay.Queries,
			summary: "Give the downloads of a result headings, and names beside their codes",
			rule:    gate.SignedIn, audit: trail.Refusals,
			request:   jsonBody[encode.Layout](),
			responses: okJSON[layoutResponse]("what to pass as layout= when getting the result"),
		},
	}
}

func (h queryHandlers) start(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	addsSigns := q.flag("signs")
	req, err := parseStatement(r, q)
	if err != nil {
		return err
	}
	if addsSigns {
		req.SignSuffix = encode.SignSuffix
	}

	// Writes must go through /v1/sql, where the caller waits for the outcome.
	req.ReadOnly, req.Detached = true, true
	v, err := h.queries.Submit(r.Context(), callerOf(r), stateOf(r).account, req)
	if err != nil {
		return err
	}
	w.Header().Set("Location", "/v1/queries/"+v.ID.String())
	return writeJSON(w, http.StatusAccepted, v)
}

func (h queryHandlers) list(w http.ResponseWriter, r *http.Request) error {
	key := func(v background.Status) string { return v.ID.String() }
	list := h.queries.List
	if paramsOf(r).flag("running") {
		list = h.running
	}
	return h.lister.write(w, r, localItems(list(callerOf(r)), key, asIs), newestFirst)
}

// running returns the statements on this node that the caller may cancel, newest first.
func (h queryHandlers) running(c permit.Caller) (list []background.Status) {
	for _, q := range h.engine.Running() {
		if q.Owner == c.Principal().Owner() || background.Oversees(c) {
			list = append(list, background.Status{
				ID: q.ID, State: background.StateRunning, Principal: q.Principal, Created: q.Started.UTC(),
			})
		}
	}
	slices.SortFunc(list, func(a, b background.Status) int { return newestFirst(a.ID.String(), b.ID.String()) })
	return list
}

func (h queryHandlers) get(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}

	v, err := h.queries.Get(id, callerOf(r))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

func (h queryHandlers) cancel(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}

	c := callerOf(r)
	if q := findRunning(h.engine, id); q != nil && (q.Owner == c.Principal().Owner() || background.Oversees(c)) {
		h.engine.Cancel(id, c.Principal().Name)
		return writeJSON(w, http.StatusOK, background.Status{
			ID:        id,
			State:     background.StateCanceled,
			Principal: q.Principal,
			Created:   q.Started,

			CanceledBy: c.Principal().Name,
		})
	}

	v, err := h.queries.Cancel(id, callerOf(r))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

// findRunning looks up a statement on this node by its Assay-Query-Id.
func findRunning(engine Engine, id schema.ID) *planner.Running {
	for _, q := range engine.Running() {
		if q.ID == id {
			return &q
		}
	}
	return nil
}

// results serves a stored result, with support for Range and ETag.
func (h queryHandlers) results(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	id, err := pathID(r)
	if err != nil {
		return err
	}

	format, err := negotiateFormat(r, q)
	if err != nil {
		return err
	}

	if q.text("layout") != "" && !format.TakesLayout() {
		return errs.New(errs.Invalid, "bad-parameter", "layout needs format=csv, tsv or xlsx")
	}

	v, err := h.queries.Get(id, callerOf(r))
	if err != nil {
		return err
	}

	if err := v.CheckResult(); err != nil {
		return err
	}

	sendWhile(r, func(c permit.Caller) error { return h.queries.Revoked(id, c) })
	if q.values.Has("offset") || q.values.Has("limit") {
		return h.window(w, r, v, format)
	}

	defuse := q.text("download") != ""
	options := encode.Options{Defuse: defuse, Doubles: q.flag("doubles")}
	if q.err != nil {
		return q.err
	}
	tag := fmt.Sprintf("%s-%s-%t", v.ID, format, defuse)
	if layout := q.text("layout"); layout != "" {
		if options.Layout, err = h.queries.Layout(v, layout); err != nil {
			return err
		}
		tag += "-" + layout
	}
	f, err := h.queries.OpenResult(r.Context(), v, format, options, q.text("tz"))
	if err != nil {
		return err
	}
	defer f.Close()

	header := w.Header()
	header.Set("Content-Type", format.ContentType())
	header.Set("Cache-Control", "private, no-cache")
	header.Add("Vary", "Accept")
	header.Set("ETag", fmt.Sprintf("%q", tag))
	setWarnings(header, v.Warnings)
	if defuse {
		header.Set("Content-Disposition", disposition(q.text("download"), format))
	}
	return download.ServeContent(w, r, v.Ended.Truncate(time.Second), f)
}

// maxLayoutBytes has room for the names of 20,000 codes in several columns.
const maxLayoutBytes = 8 << 20

type layoutResponse struct {
	Layout string `json:"layout"`
}

func (h queryHandlers) setLayout(w http.ResponseWriter, r *http.Request) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	v, err := h.queries.Get(id, callerOf(r))
	if err != nil {
		return err
	}
	if err := v.CheckResult(); err != nil {
		return err
	}

	body, err := readBody(r, maxLayoutBytes)
	if err != nil {
		return err
	}
	var layout encode.Layout
	if err := decodeJSON(body, &layout); err != nil {
		return err
	}
	name, err := h.queries.SetLayout(v, &layout)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, layoutResponse{name})
}

// window serves some rows of a stored result.
func (h queryHandlers) window(w http.ResponseWriter, r *http.Request, v background.Status, format encode.Format) error {
	q := paramsOf(r)
	offset, limit := q.count("offset", 0, math.MaxInt64), q.count("limit", math.MaxInt64, math.MaxInt64)
	if q.err != nil {
		return q.err
	}
	if format != encode.Arrow || q.flag("doubles") {
		return errs.New(errs.Invalid, "bad-parameter", "offset and limit need format=arrow, without doubles")
	}

	f, err := h.queries.OpenResult(r.Context(), v, format, encode.Options{}, "")
	if err != nil {
		return err
	}
	defer f.Close()

	w.Header().Set("Content-Type", format.ContentType())
	return encode.CopyArrowRows(r.Context(), w, f, offset, limit)
}

// listedQuery documents an item of the cluster-wide list; see clusterLister.
type listedQuery struct {
	Node string `json:"node"`
	background.Status
}
