package server

import (
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/raft/access"
)

// answerOptions lists the load options that an answer may change. The source is that of the kept file.
func answerOptions() []string {
	options := []string{
		"columns", "mode", "period", "force", "max_rejects", "missing_key", "replace", "append", "periods",
	}
	isOfUpload := func(name string) bool {
		return slices.Contains([]string{"format", "encoding", "member", "sheet", "hidden", "merged"}, name)
	}
	return append(options, slices.DeleteFunc(ingest.DialectParameters(), isOfUpload)...)
}

func (h deliveryHandlers) answerRoute() route {
	params := []string{"layout", "omit", dryRunParam, "format"}
	for _, role := range blueprint.RoleNames() {
		params = append(params, roleParam(role))
	}
	return route{
		method: "POST", path: "/v1/deliveries/{id}/answer", handle: h.answer,
		id: "answerDelivery", tag: "deliveries",
		summary: "Answer the question about a kept file's headings, and load it",
		rule:    gate.Needs(access.Load), audit: trail.Ahead,
		readable:   true,
		readsCells: true,
		params:     append(params, answerOptions()...),
		request:    noBody(),
		responses: []response{
			{201, jsonBody[ingest.Receipt](), "the receipt of the load"},
			{202, jsonBody[ingest.Receipt](), "the receipt of a load that is held for approval"},
			{200, jsonBody[ingest.Receipt](), "the receipt of a duplicate; with dry_run, the question as answered"},
		},
	}
}

func (h deliveryHandlers) answer(w http.ResponseWriter, r *http.Request) error {
	id, err := deliveryID(h.loader, r)
	if err != nil {
		return err
	}
	q := paramsOf(r)
	a := ingest.Answer{Choices: parseRoleChoices(q), Parameters: map[string]string{}, OnlyShow: q.flag(dryRunParam)}
	for _, name := range answerOptions() {
		a.Parameters[name] = q.text(name)
	}
	if q.err != nil {
		return q.err
	}

	receipt, err := h.loader.Answer(r.Context(), id, a)
	switch {
	case err != nil:
		return err
	case !a.OnlyShow:
		return writeReceipt(w, r, receipt)
	case report.Wanted(r):
		return report.Write(w, http.StatusOK, report.Receipt(receipt))
	}
	return writeJSON(w, http.StatusOK, receipt)
}
