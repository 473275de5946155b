package server

import (
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// deliveryHandlers serves receipts and the decisions on deliveries.
type deliveryHandlers struct {
	catalog Catalog
	loader  Loader
}

func (h deliveryHandlers) routes() []route {
	return []route{
		h.answerRoute(),
		{
			method: "GET", path: "/v1/tables/{t}/deliveries", handle: h.list,
			id: "listDeliveries", tag: "tables",
			summary: "List deliveries, newest first; filter by source and period for a slot's history",
			rule:    gate.SeesTable, audit: trail.Refusals,
			params:    pageParams("source", "period", "state"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Delivery]]("a page of deliveries"),
		},
		{
			method: "POST", path: "/v1/tables/{t}/empty-periods", handle: h.declareEmpty,
			id: "declareEmptyPeriod", tag: "slots",
			summary: "Declare that a source has nothing to send for a period; a steward must approve that",
			rule:    gate.SeesTable, audit: trail.Ahead,
			request:   jsonBody[ingest.EmptyPeriod](),
			responses: []response{{202, jsonBody[ingest.Receipt](), "the receipt of a held delivery without rows"}},
		},
		{
			method: "GET", path: "/v1/deliveries/{id}", handle: h.get,
			id: "getDelivery", tag: "deliveries",
			summary: "Get the receipt and state of a delivery; format=table for text",
			rule:    gate.SignedIn, audit: trail.Ahead,
			readable:  true,
			params:    []string{"format"},
			request:   noBody(),
			responses: okJSON[deliveryResponse]("the receipt"),
		},
		{
			method: "POST", path: "/v1/deliveries/{id}/revert", handle: withChoices(h.revert),
			id: "revertDelivery", tag: "deliveries",
			summary: "Revert a live or held delivery, and restore the one it replaced",
			rule:    gate.Needs(access.Load), audit: trail.Ahead,
			params:    []string{"approve_reused", "mix_up", "with_corrections"},
			request:   noBody(),
			responses: okJSON[ingest.Receipt]("the receipt of the reverted delivery"),
		},
		{
			method: "POST", path: "/v1/deliveries/{id}/approve", handle: withChoices(h.approve),
			id: "approveDelivery", tag: "slots",
			summary: "Approve a held delivery",
			rule:    gate.Needs(access.Approve), audit: trail.Ahead,
			readable:  true,
			params:    []string{"approve_reused", "mode", "mix_up", "format"},
			request:   noBody(),
			responses: okJSON[ingest.Receipt]("the receipt"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/doubtful-deliveries", handle: h.listDoubtful,
			id: "listDoubtfulDeliveries", tag: "tables",
			summary: "List the live deliveries whose numbers or dates may have been misread",
			rule:    gate.SeesTable, audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[profile.Doubtful]]("a page of deliveries"),
		},
		{
			method: "POST", path: "/v1/deliveries/{id}/reject", handle: h.reject,
			id: "rejectDelivery", tag: "slots",
			summary: "Decline a held delivery",
			rule:    gate.Needs(access.Approve), audit: trail.Ahead,
			readable:  true,
			params:    []string{"reason", "format"},
			request:   noBody(),
			responses: okJSON[ingest.Receipt]("the receipt"),
		},
	}
}

func (h deliveryHandlers) list(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	source, period, state := q.text("source"), q.text("period"), q.text("state")
	caller := callerOf(r)
	sees := caller.DeliveryFilter(t)
	selects := func(code string) bool { return matches(source, code) && sees(code) }
	wanted := func(yield func(api.Delivery) bool) {
		for v := range listDeliveries(snap, t, selects, period, state) {
			if matches(state, v.State) && !yield(v) {
				return
			}
		}
	}

	key := func(v api.Delivery) string { return v.ID.String() }
	return writePage(w, r, wanted, key, func(v api.Delivery) any {
		v.Added, v.Removed = caller.Index(v.Added), caller.Index(v.Removed)
		return v
	})
}

// listDeliveries yields the held and rejected deliveries, newest first, followed by the committed ones unless state
// rules them out. An empty period selects all.
func listDeliveries(
	snap *catalog.Snapshot, t *schema.Table, selects func(source string) bool, period, state string,
) iter.Seq[api.Delivery] {
	isWanted := func(d *catalog.Delivery) bool {
		return selects(d.Source) && (period == "" || calendar.Same(period, d.Period))
	}
	return func(yield func(api.Delivery) bool) {
		for _, h := range slices.Backward(snap.HeldOf(t.ID)) {
			if _, isAnswered := h.LoadedAs(); isAnswered || !isWanted(&h.Delivery) {
				continue
			}
			v := describeDelivery(t.Name, snap, &h.Delivery)
			v.State, v.Open, v.HasQuestion = receipt.StateHeld, h.Delivery.Rejected, h.Delivery.HasQuestion()
			if h.Rejected {
				v.State, v.TakenBack = receipt.StateRejected, strings.HasPrefix(h.Reason, coverage.WithdrawnPrefix)
			}
			if !yield(v) {
				return
			}
		}
		if state == receipt.StateHeld || state == receipt.StateRejected {
			return
		}
		for d := range candidateDeliveries(snap, t.ID, selects, period) {
			if !isWanted(d) {
				continue
			}
			if next, ok := snap.Delivery(d.Superseded); ok && next.Moved {
				continue
			}
			if !yield(describeDelivery(t.Name, snap, d)) {
				return
			}
		}
	}
}

// candidateDeliveries looks deliveries up by period or by source, whichever yields fewer.
func candidateDeliveries(
	snap *catalog.Snapshot, table uint32, selects func(source string) bool, period string,
) iter.Seq[*catalog.Delivery] {
	var spellings []string
	var inPeriod, ofSources int64
	for name, tally := range snap.Periods(table) {
		if calendar.Same(period, name) {
			spellings = append(spellings, name)
			inPeriod += tally.Deliveries
		}
	}
	for source, tally := range snap.Sources(table) {
		if selects(source) {
			ofSources += tally.Deliveries
		}
	}
	if period != "" && inPeriod < ofSources {
		return snap.DeliveriesIn(table, spellings...)
	}
	return snap.DeliveriesWhere(table, selects)
}

// deliveryID returns the delivery in the path, or the version that now stands for it.
func deliveryID(loader Loader, r *http.Request) (schema.ID, error) {
	id, err := pathID(r)
	return loader.AfterMoves(r.Context(), id), err
}

// get responds with the receipt and the current state of the delivery.
func (h deliveryHandlers) get(w http.ResponseWriter, r *http.Request) error {
	id, err := deliveryID(h.loader, r)
	if err != nil {
		return err
	}

	snap := h.catalog.Snapshot()
	receipt, err := h.loader.Receipt(r.Context(), id)
	if err != nil {
		return err
	}

	d, ok := snap.Delivery(id)
	if report.Wanted(r) {
		if ok {
			receipt.State = describeDelivery(receipt.Table, snap, d).State
		}
		return report.Write(w, http.StatusOK, report.Receipt(receipt))
	}
	if !ok {
		return writeJSON(w, http.StatusOK, receipt) // held or rejected; the receipt has the state
	}

	v := describeDelivery(receipt.Table, snap, d)
	return writeJSON(w, http.StatusOK, deliveryResponse{receipt, v.State, v.Superseded})
}

// deliveryResponse is a receipt with the present state of its delivery.
type deliveryResponse struct {
	*ingest.Receipt
	State      string     `json:"state"`
	Superseded *schema.ID `json:"superseded_by,omitempty"`
}

// withChoices reads the parameters approve_reused and mix_up. The loader checks the right to use them.
func withChoices(next func(http.ResponseWriter, *http.Request, txn.Choices) error) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		q := paramsOf(r)
		choices := txn.Choices{ApproveReused: q.flag("approve_reused"), MixUp: q.flag("mix_up")}
		if q.err != nil {
			return q.err
		}
		return next(w, r, choices)
	}
}

func (h deliveryHandlers) revert(w http.ResponseWriter, r *http.Request, choices txn.Choices) error {
	id, err := deliveryID(h.loader, r)
	if err != nil {
		return err
	}

	q := paramsOf(r)
	if choices.WithCorrections = q.flag("with_corrections"); q.err != nil {
		return q.err
	}

	receipt, err := h.loader.Revert(r.Context(), id, choices)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, receipt)
}

func (h deliveryHandlers) declareEmpty(w http.ResponseWriter, r *http.Request) error {
	var declared ingest.EmptyPeriod
	if err := readJSON(r, &declared); err != nil {
		return err
	}
	receipt, err := h.loader.DeclareEmpty(r.Context(), r.PathValue("t"), declared)
	if err != nil {
		return err
	}

	location := "/v1/deliveries/" + receipt.DeliveryID.String()
	stateOf(r).trail.Describe(location, receipt.Source+" has nothing to send for "+receipt.Period)
	w.Header().Set("Location", location)
	return writeJSON(w, http.StatusAccepted, receipt)
}

func (h deliveryHandlers) approve(w http.ResponseWriter, r *http.Request, choices txn.Choices) error {
	id, err := deliveryID(h.loader, r)
	if err != nil {
		return err
	}

	choices.Mode = paramsOf(r).text("mode")
	receipt, err := h.loader.Approve(r.Context(), id, principalOf(r), choices)
	if err != nil {
		return err
	}
	return writeDecision(w, r, receipt)
}

func (h deliveryHandlers) reject(w http.ResponseWriter, r *http.Request) error {
	id, err := deliveryID(h.loader, r)
	if err != nil {
		return err
	}

	receipt, err := h.loader.Reject(r.Context(), id, paramsOf(r).text("reason"), principalOf(r))
	if err != nil {
		return err
	}
	return writeDecision(w, r, receipt)
}

func writeDecision(w http.ResponseWriter, r *http.Request, receipt *ingest.Receipt) error {
	if report.Wanted(r) {
		return report.Write(w, http.StatusOK, report.Receipt(receipt))
	}
	return writeJSON(w, http.StatusOK, receipt)
}

func (h deliveryHandlers) listDoubtful(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	all, err := h.loader.DoubtfulDeliveries(r.Context(), t)
	if err != nil {
		return err
	}
	return writePage(w, r, slices.Values(all), func(d profile.Doubtful) string { return d.Delivery.String() }, asIs)
}

func describeDelivery(table string, snap *catalog.Snapshot, d *catalog.Delivery) api.Delivery {
	original := snap.BeforeMoves(d)
	v := api.Delivery{
		ID: d.ID, Table: table, Source: d.Source, Period: d.Period, State: "live", SHA256: d.SHA256, BytesIn: d.BytesIn,
		RecordsIn: d.RecordsIn, Accepted: d.Accepted, Rejected: d.Rejected, Segments: d.Segments, Bytes: d.Bytes,
		LoadedAt: time.UnixMicro(d.LoadedAt).UTC(), Added: d.Added, Removed: d.Removed,
		Replaced: append([]schema.ID{}, original.Replaced...), Append: d.Append,
	}
	if !d.Amends.IsZero() {
		v.Amends = &d.Amends
	}

	v.Shelved = d.Accepted - d.Rows
	v.Deleted, v.Excluded = d.Deleted, d.Excluded
	if !original.Changed.IsZero() {
		v.Change = &original.Changed
	}

	v.Amended = snap.Amended(d)
	v.Open = d.Rejected - v.Amended
	if !d.LiveAt(snap.Index()) {
		v.State = "reverted"
		if !d.Superseded.IsZero() {
			v.State, v.Superseded = "superseded", &d.Superseded
		} else if lifecycle.IsRetired(snap, d) {
			v.State = "retired"
		}
	} else if d.KeepsDeletions() {
		v.State = "deletions"
	}
	return v
}
