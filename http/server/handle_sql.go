package server

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/download"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// sqlHandlers serves statements whose results stream to the client.
type sqlHandlers struct {
	engine  Engine
	files   *download.Cache
	metrics *metrics
}

func (h sqlHandlers) routes() []route {
	estimate := response{200, jsonBody[dryRunResponse](), "the estimate, with dry_run"}
	return []route{
		{
			method: "GET", path: "/v1/sql", handle: h.run,
			id: "querySQL", tag: "sql",
			summary: "Run a read-only statement",
			rule:    gate.SignedIn, audit: trail.Statement,
			session: true,
			params:  append(sqlParams(), "doubles"),
			headers: []string{
				"Range", "If-Range", "If-None-Match", api.FooterHeader, api.DialectHeader, api.StudyHeader,
				api.WarningsHeader, api.FromHeader,
			},
			request:   noBody(),
			responses: append(rangedResponses(), estimate),
		},
		{
			method: "POST", path: "/v1/sql", handle: h.run,
			id: "runSQL", tag: "sql",
			summary: "Run a statement",
			rule:    gate.SignedIn, audit: trail.Statement,
			session: true,
			params:  append(sqlParams(), "owner", "doubles"),
			headers: []string{
				"If-Match", "Range", "If-Range", "If-None-Match", api.FooterHeader, api.DialectHeader, api.StudyHeader,
				api.WarningsHeader, api.FromHeader,
			},
			request:   statementRequest(),
			responses: append(rangedResponses(), estimate),
		},
	}
}

// resultBody documents the JSON that package encode streams.
type resultBody struct {
	Columns  []batch.Field     `json:"columns"`
	Rows     [][]any           `json:"rows"`
	RowCount int64             `json:"row_count"`
	Stats    encode.Stats      `json:"stats"`
	Warnings []planner.Warning `json:"warnings,omitempty"`
}

// run executes one statement and streams its result.
func (h sqlHandlers) run(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	req, err := parseStatement(r, q)
	if err != nil {
		return err
	}

	format, err := negotiateFormat(r, q)
	if err != nil {
		return err
	}
	if format == encode.Table { // a person reads it, and would take 0.5 for a measurement
		req.SignSuffix = encode.SignSuffix
	}

	// These headers are about the rows of an answer, and could not stop a statement that changes something.
	for _, name := range []string{"Range", "If-Range", "If-None-Match"} {
		if !req.ReadOnly && r.Header.Get(name) != "" {
			req.ReadOnly = true
			return explainReadOnly(name, h.answer(w, r, h.engine, req, format))
		}
	}
	return explainJoinedLines(r, req.SQL, h.answer(w, r, h.engine, req, format))
}

// explainReadOnly names the header because of which a statement was not allowed to change anything.
func explainReadOnly(header string, err error) error {
	if !errcode.Is(err, errcode.ReadOnly) {
		return err
	}
	return errs.New(errs.Invalid, "unsupported-header",
		"a statement that changes something cannot honour %s; nothing was changed", header).
		WithHint("leave the header out")
}

// answer runs a statement and sends its result.
func (h sqlHandlers) answer(
	w http.ResponseWriter, r *http.Request, engine quota.Engine, req *planner.Request, format encode.Format,
) error {
	// An endpoint's ETag is a hash of its result. One made from versions would tell of changes to hidden rows.
	asFile := format.ServedAsFile(r.Method) || req.Endpoint != ""
	req.Deferred = asFile // a range of a kept file reads nothing, and needs no budget
	req.CountsRows = true
	res, err := stateOf(r).account.Query(r.Context(), engine, req)
	if err != nil {
		h.metrics.observeQuery(planner.Stats{}, err)
		return err
	}
	defer res.Close()

	if state := stateOf(r); state != nil {
		state.queryID, state.changed = res.QueryID.String(), res.Changed
	}

	setResultHeaders(w.Header(), res)
	writeSession(w, r, res.Session)
	if req.DryRun {
		return writeJSON(w, http.StatusOK, dryRun(res))
	}

	name := paramsOf(r).text("download")
	w.Header().Set("Content-Type", format.ContentType())
	w.Header().Set("Cache-Control", "no-store")
	if name != "" {
		w.Header().Set("Content-Disposition", disposition(name, format))
	}

	sendWhile(r, func(permit.Caller) error { return res.Revoked() })
	done := res.Transfer()
	switch {
	case asFile:
		err = h.serveFile(w, r, req, res, format)
	case r.Method == http.MethodHead:
		done(0, nil)
		return nil
	default:
		err = streamResult(w, r, res, format, name != "")
	}
	done(stateOf(r).bytes, err)
	h.metrics.observeQuery(res.Stats(), err)
	return err
}

// setResultHeaders sets the headers common to all statement responses.
func setResultHeaders(h http.Header, res *planner.Result) {
	h.Set(api.QueryIDHeader, res.QueryID.String())
	h.Set(api.CatalogIndexHeader, strconv.FormatUint(res.CatalogIndex, 10))
	if e := res.Estimate; !res.Withheld {
		h.Set(api.EstimateHeader, fmt.Sprintf("bytes=%d, segments=%d/%d", e.Bytes, e.Segments, e.SegmentsTotal))
		h.Set(api.CacheHeader, cmp.Or(res.Stats().Cache, "miss"))
	}
	setWarnings(h, res.Warnings)
}

type dryRunResponse struct {
	DryRun   bool              `json:"dry_run"`
	Columns  []batch.Field     `json:"columns"`
	Estimate errs.Estimate     `json:"estimate"`
	Index    uint64            `json:"catalog_index"`
	Warnings []planner.Warning `json:"warnings,omitempty"`
	Withheld bool              `json:"withheld,omitempty"`
	// Affected is the number of rows that an UPDATE or DELETE would change now. Other statements have none.
	Affected *planner.Affected `json:"affected,omitempty"`
}

func dryRun(res *planner.Result) dryRunResponse {
	return dryRunResponse{
		true, append([]batch.Field{}, res.Fields...), errs.Estimate(res.Estimate), res.CatalogIndex, res.Warnings,
		res.Withheld, res.Affected,
	}
}

// streamResult sends the rows. Nothing is written before the first batch is ready, so early failures get a proper
// status. A later failure aborts the connection, because a truncated result must not look complete.
func streamResult(w http.ResponseWriter, r *http.Request, res *planner.Result, f encode.Format, defuse bool) error {
	first, err := res.Next(r.Context())
	if err != nil {
		return err
	}

	h := w.Header()
	h.Set("Trailer", "Assay-Rows, Assay-Bytes-Scanned, Assay-Status")

	encoding := ""
	if f != encode.Parquet {
		encoding = acceptedEncoding(r.Header.Get("Accept-Encoding"))
	}

	compressed, err := compressTo(w, encoding)
	if err != nil {
		return err
	}

	body := &warningWriter{flushCloser: compressed, header: h, res: res}
	options := encode.Options{Zone: res.Zone, Defuse: defuse, Doubles: paramsOf(r).flag("doubles")}
	options.Footnotes = r.Header.Get(api.FooterHeader) == "" // curl shows no headers or trailers
	rows, err := encode.CopyRows(r.Context(), body, res, first, f, options, flusher(w, body))
	if err == nil {
		err = body.Close()
	}
	if err != nil {
		return err
	}

	setTotals(h, res, rows)
	return nil
}

func setTotals(h http.Header, res *planner.Result, rows int64) {
	h.Set(api.RowsTrailer, strconv.FormatInt(rows, 10))
	if !res.Withheld {
		h.Set(api.BytesScannedTrailer, strconv.FormatInt(res.Stats().BytesScanned, 10))
	}
	h.Set(api.StatusTrailer, "ok")
}

// serveFile sends a result with its length and ranges. The statement was planned, and thereby authorized, for this
// request even if the file is reused.
func (h sqlHandlers) serveFile(
	w http.ResponseWriter, r *http.Request, req *planner.Request, res *planner.Result, f encode.Format,
) error {
	version := res.Version()
	if err := res.AwaitAudit(r.Context()); err != nil {
		return err
	}

	file := newResultFile(r, res, f, h.files.Dir())
	return h.files.Serve(w, r, download.Result{
		Key: api.MustMarshal([]any{
			stateOf(r).identity.CacheKey(), req.SQL, req.Params, r.URL.RawQuery, stateOf(r).sessionToken, f,
			req.Database, stateOf(r).endpointVersion, file.encoding, req.Filters, req.RowsBehind,
			req.AllBehind, req.SlotBehind,
		}),
		Version:    version.Digest,
		Repeatable: version.Repeatable,
		Fresh:      req.Cache == "bypass" || r.Method == http.MethodPost || version.Blind,
		Release:    func() { res.Close() },
		Encode: func(out io.Writer) (http.Header, error) {
			return file.write(r.Context(), divertedWriter{w, out}, res)
		},
	})
}

// flushEvery limits how long the rows of a slow query stay buffered.
const flushEvery = 500 * time.Millisecond

// flusher returns a function that flushes at most once per flushEvery.
func flusher(w http.ResponseWriter, body flushCloser) func() error {
	control, last := http.NewResponseController(w), time.Now()
	return func() error {
		if time.Since(last) < flushEvery {
			return nil
		}
		last = time.Now()
		if err := body.Flush(); err != nil {
			return err
		}
		return control.Flush()
	}
}
