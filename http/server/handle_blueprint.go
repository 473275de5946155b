package server

import (
	"context"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (h uploadHandlers) blueprintRoute() route {
	return route{
		method: "GET", path: "/v1/uploads/{id}/blueprint", handle: h.propose,
		id: "proposeTable", tag: "uploads", nodeLocal: relay.Uploads,
		summary: "Propose a table for files like this one",
		rule:    gate.Needs(access.Load), audit: trail.Ahead,
		params: append(ingest.DialectParameters(), "patient_column", "test_column", "value_column", "tests_column",
			"layout"),
		readsCells: true,
		request:    noBody(),
		responses:  okJSON[blueprint.Blueprint]("the proposal"),
	}
}

func (h uploadHandlers) readingRoute() route {
	return route{
		method: "POST", path: "/v1/uploads/{id}/reading", handle: h.read,
		id: "readAsPlanned", tag: "uploads", nodeLocal: relay.Uploads,
		summary: "Show the results that a blueprint finds in the first rows of this file",
		rule:    gate.Needs(access.Load), audit: trail.Ahead,
		params:     ingest.DialectParameters(),
		readsCells: true,
		request:    jsonBody[blueprint.Blueprint](),
		responses:  okJSON[blueprint.Reading]("some results in words, the commonest tests, and what is lacking"),
	}
}

// withSample answers with what a function makes of the beginning of an upload.
func (h uploadHandlers) withSample(w http.ResponseWriter, r *http.Request, answer func(*ingest.Sniffed) any) error {
	id, err := h.visibleID(r)
	if err != nil {
		return err
	}
	opts, err := ingest.ParseOptions(paramsOf(r).text)
	if err != nil {
		return err
	}
	release, err := h.loads.Acquire(r.Context(), "") // the sample is held in memory
	if err != nil {
		return err
	}
	defer release()

	opts.DetectPreset = true
	file, err := h.uploads.Examine(r.Context(), id, blueprint.SampleBytes, opts)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, answer(file))
}

func (h uploadHandlers) propose(w http.ResponseWriter, r *http.Request) error {
	return h.withSample(w, r, func(file *ingest.Sniffed) any {
		chosen := map[meaning.Role]string{}
		for _, role := range []string{"patient", "test", "value", "tests"} {
			if heading := paramsOf(r).text(role + "_column"); heading != "" {
				chosen[blueprint.Roles()[role]] = heading
			}
		}
		return blueprint.Propose(file, chosen, paramsOf(r).text("layout"))
	})
}

func (h uploadHandlers) read(w http.ResponseWriter, r *http.Request) error {
	var b blueprint.Blueprint
	if err := readJSON(r, &b); err != nil {
		return err
	}
	return h.withSample(w, r, func(file *ingest.Sniffed) any { return b.Read(file) })
}

func (h tableHandlers) blueprintRoute() route {
	return route{
		method: "POST", path: "/v1/tables/{t}/blueprint", handle: h.setUp,
		id: "setUpTable", tag: "tables",
		summary: "Create a table with its patients, key, results and checks",
		rule:    gate.Manages, audit: trail.Ahead,
		request:   jsonBody[blueprint.Blueprint](),
		responses: []response{{201, jsonBody[api.Table](), "the new table"}},
	}
}

func (h tableHandlers) setUp(w http.ResponseWriter, r *http.Request) error {
	var b blueprint.Blueprint
	if err := readJSON(r, &b); err != nil {
		return err
	}
	table, err := h.createPlanned(w, r, &b)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, table)
}

// createPlanned checks all of a blueprint before it creates anything. Repeating it finishes one that was interrupted.
func (h tableHandlers) createPlanned(
	w http.ResponseWriter, r *http.Request, b *blueprint.Blueprint,
) (*api.Table, error) {
	if err := b.Resolve(); err != nil {
		return nil, err
	}
	for _, c := range b.Columns {
		if err := checkUnit(c.Name, c.Unit); err != nil {
			return nil, err
		}
	}

	name, def := r.PathValue("t"), b.Definition()
	taken := errs.New(errs.Conflict, "table-exists", "%q already exists", name)
	snap := h.catalog.Snapshot()
	begun, exists := snap.Table(name)
	if exists && !b.Unfinished(snap, begun) {
		return nil, taken
	}
	def.Owner = callerOf(r).Principal().UserID
	if !b.HasMeasure() { // roles without a test and a value declare nothing
		b.Measure = measure.Columns{TimeZone: b.Measure.TimeZone}
	}
	def.Complete = func(t *schema.Table) error {
		if t.ID != 0 {
			return taken
		}
		if err := measure.Check(b.Measure, t); err != nil && b.Measure != (measure.Columns{}) {
			return err
		}
		return h.protect(w, r, t)
	}
	ctx := context.WithoutCancel(r.Context()) // a closed tab must not leave a table without its checks
	if !exists {
		if _, err := tables.Put(ctx, h.catalog, name, def); err != nil {
			return nil, err
		}
	}

	t, ok := h.catalog.Snapshot().Table(name)
	if !ok {
		return nil, errs.New(errs.Conflict, "table-dropped", "table %q was dropped concurrently", name)
	}
	err := h.access.Update(ctx, func(e *access.Edit) error {
		e.GrantOwnRows(t)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("hospitals cannot load table %q yet, so repeat its set-up: %w", name, err)
	}

	b.SetsPlatform = callerOf(r).Can(access.Manage) == nil
	if err := b.Settle(ctx, h.catalog, t); err != nil {
		return nil, fmt.Errorf("table %q lacks some of its settings, so repeat its set-up: %w", name, err)
	}
	return new(describeTable(r, h.catalog.Snapshot(), t)), nil
}
