package server

import (
	"io"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
)

// loadHandlers serves loads whose data is the request body.
type loadHandlers struct {
	loader    Loader
	loads     *queue.Queue
	maxUpload int64
	metrics   *metrics
}

func (h loadHandlers) routes() []route {
	headers := append([]string{"If-None-Match"}, digestHeaders...)
	receipts := []response{
		{201, jsonBody[ingest.Receipt](), "the receipt"},
		{200, jsonBody[ingest.Receipt](), "the receipt of a duplicate or a dry run"},
		{202, jsonBody[ingest.Receipt](), "the receipt of a delivery that is held for approval"},
		{201, jsonBody[api.FormResult](), "the outcomes of a form with several files, or of split="},
		{200, jsonBody[api.FormResult](), "the outcomes of a form or a split that loaded nothing new"},
		{202, jsonBody[api.FormResult](), "the outcomes of a form or a split of which some file is held"},
	}

	return []route{
		{
			method: "PUT", path: "/v1/tables/{t}/load", handle: h.load,
			id: "putLoad", tag: "load",
			summary: "Load a CSV, Excel, JSON Lines, Parquet or ZIP file, or the files of a form",
			rule:    gate.Needs(access.Load), audit: trail.Delegated,
			readable:   true,
			params:     loadParams(),
			readsCells: true,
			headers:    headers,
			request:    fileRequest(),
			responses:  receipts,
		},
		{
			method: "POST", path: "/v1/tables/{t}/load", handle: h.load,
			id: "postLoad", tag: "load",
			summary: "Load a CSV, Excel, JSON Lines, Parquet or ZIP file, or the files of a form",
			rule:    gate.Needs(access.Load), audit: trail.Delegated,
			readable:   true,
			params:     loadParams(),
			readsCells: true,
			headers:    headers,
			request:    fileRequest(),
			responses:  receipts,
		},
	}
}

// loadParams lists the parameters of a direct load. "pattern" derives the slot from the file name.
func loadParams() []string {
	return slices.Concat(ingest.RequestParameters(), ingest.SplitParameters(), []string{"pattern", rehearseParam})
}

// load loads the request body, or each file of a multipart form.
func (h loadHandlers) load(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	if q.text("format") == "table" { // of the receipt, not of the file
		q.values.Del("format")
	}
	if tags := r.Header.Values("If-None-Match"); len(tags) > 0 && !slices.Equal(tags, []string{"*"}) {
		return errs.New(errs.Invalid, "unsupported-header", "a load has no ETag, so If-None-Match can only be *").
			WithHint("send If-None-Match: * to load only into an empty slot")
	}
	body, err := receiveFile(w, r, h.loads, h.maxUpload)
	if err != nil {
		return err
	}
	defer body.Close()

	if isMultipart(r) {
		return h.loadForm(w, r, body, q)
	}

	if splits(q) {
		out := &api.FormResult{}
		err := h.loadSplit(r, q, body, q.text("filename"), r.Header.Get("Content-Type"), out, nil)
		if len(out.Files) == 0 {
			return err
		}
		return writeForm(w, r, out, err)
	}

	receipt, err := h.loadFile(r, q, body, q.text("filename"), r.Header.Get("Content-Type"))
	if err != nil {
		return err
	}

	failpoint.Hit("load/answering")
	err = writeReceipt(w, r, receipt)
	failpoint.Hit("load/answered")
	return err
}

func (h loadHandlers) loadFile(
	r *http.Request, q *urlParams, body io.Reader, name, contentType string,
) (*ingest.Receipt, error) {
	req, err := newLoadRequest(r, q, body, name, contentType)
	if err != nil {
		return nil, err
	}
	receipt, err := h.loader.Load(r.Context(), req)
	h.metrics.observeLoad(receipt, err)
	return receipt, err
}

func newLoadRequest(r *http.Request, q *urlParams, body io.Reader, name, contentType string) (*ingest.Request, error) {
	if err := applyPattern(q, name); err != nil {
		return nil, err
	}

	req, err := ingest.ParseRequest(q.text)
	if err != nil {
		return nil, err
	}

	req.Table = r.PathValue("t")
	req.Encoding = r.Header.Get("Content-Encoding")
	req.Body, req.FileName = body, name
	req.OnlyNew = r.Header.Get("If-None-Match") == "*"
	return req, declareType(&req.Options, contentType)
}

// applyPattern sets source and period from the file name if the request has a pattern.
func applyPattern(q *urlParams, name string) error {
	text := q.text("pattern")
	if text == "" {
		return nil
	}
	if q.values.Has("source") || q.values.Has("period") {
		return errs.New(errs.Invalid, "pattern-and-slot",
			"pattern derives the slot from the file name; omit source and period")
	}

	p, err := naming.Parse(text)
	if err != nil {
		return err
	}

	slot, ok := p.MatchEnd(name)
	if !ok {
		return errs.New(errs.Invalid, "pattern-mismatch", "file name %q does not match %s", name, p)
	}

	q.values.Set("source", slot.Source)
	q.values.Set("period", slot.Period)
	return nil
}

// receiptStatus returns the HTTP status of a successful load.
func receiptStatus(r *ingest.Receipt) int {
	switch {
	case r.Duplicate || r.Rehearsal:
		return http.StatusOK
	case r.State == receipt.StateHeld:
		return http.StatusAccepted
	}
	return http.StatusCreated
}

func writeReceipt(w http.ResponseWriter, r *http.Request, receipt *ingest.Receipt) error {
	status := receiptStatus(receipt)
	if status != http.StatusOK {
		w.Header().Set("Location", "/v1/deliveries/"+receipt.DeliveryID.String())
	}
	if report.Wanted(r) {
		return report.Write(w, status, report.Receipt(receipt))
	}
	return writeJSON(w, status, receipt)
}
