package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// tableHandlers serves table definitions and whole-table operations.
type tableHandlers struct {
	catalog Catalog
	loader  Loader
	node    Node
	jobs    Jobs
	roots   gate.Locations
	access  *access.Store
}

func (h tableHandlers) routes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tables", handle: h.list,
			id: "listTables", tag: "tables",
			summary: "List tables",
			rule:    gate.SignedIn, audit: trail.Refusals,
			params:    pageParams("database"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Table]]("a page of tables"),
		},
		{
			method: "GET", path: "/v1/tables/{t}", handle: h.get,
			id: "getTable", tag: "tables",
			summary: "Get the definition and size of a table",
			rule:    gate.SeesTable, audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Table]("the table"),
		},
		{
			method: "PUT", path: "/v1/tables/{t}", handle: h.put,
			id: "putTable", tag: "tables",
			summary: "Create a table or extend its definition",
			rule:    gate.Manages, audit: trail.Ahead,
			request: jsonBody[api.TableChange](),
			responses: []response{
				{201, jsonBody[api.Table](), "the new table"},
				{200, jsonBody[api.Table](), "the updated table"},
			},
		},
		{
			method: "DELETE", path: "/v1/tables/{t}", handle: h.drop,
			id: "dropTable", tag: "tables",
			summary: "Drop a table",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{204, noBody(), "dropped"}},
		},
		{
			method: "POST", path: "/v1/tables/{t}/attach", handle: h.attach,
			id: "attachTable", tag: "tables",
			summary: "Create a table from external Parquet files, or refresh its file list",
			rule:    gate.Imports, audit: trail.Ahead,
			request: jsonBody[api.AttachRequest](),
			responses: []response{
				{201, jsonBody[api.AttachedTable](), "the new table"},
				{200, jsonBody[api.AttachedTable](), "the refreshed table"},
			},
		},
		{
			method: "POST", path: "/v1/tables/{t}/compact", handle: h.compact,
			id: "compactTable", tag: "tables",
			summary: "Merge a table's small segments",
			rule:    gate.Compacts, audit: trail.Ahead,
			request:   noBody(),
			responses: []response{{202, jsonBody[jobResponse](), "the job"}},
		},
		{
			method: "POST", path: "/v1/tables/{t}/versions", handle: h.versions,
			id: "listResultVersions", tag: "tables",
			summary: "List the versions of one result; the key is in the body, since it may name a patient",
			rule:    gate.Manages, audit: trail.Ahead,
			request:   jsonBody[keys.VersionsRequest](),
			responses: okJSON[keys.Versions]("the versions, the latest first"),
		},
		{
			method: "GET", path: "/v1/tables/{t}/ddl", handle: h.ddl,
			id: "getDDL", tag: "tables",
			summary: "Get what another engine needs to read a published table",
			rule:    gate.SeesWholeTable, audit: trail.Ahead,
			params:    []string{"for"},
			request:   noBody(),
			responses: []response{{200, rawBody(sqlMedia), "the statement"}},
		},
		h.blueprintRoute(),
	}
}

func (h tableHandlers) list(w http.ResponseWriter, r *http.Request) error {
	snap := h.catalog.Snapshot()
	visible := slices.DeleteFunc(visibleTables(callerOf(r), snap), func(t *schema.Table) bool {
		return !matchesName(r.URL.Query().Get("database"), t.DatabaseName()) ||
			callerOf(r).Rights.Policy().IsCohortList(t)
	})

	key := func(t *schema.Table) string { return t.Name }
	return writePage(w, r, slices.Values(visible), key,
		func(t *schema.Table) any { return describeTable(r, snap, t) })
}

// visibleTables lists the tables on which the caller has any right, by name.
func visibleTables(c permit.Caller, snap *catalog.Snapshot) []*schema.Table {
	sorted := slices.SortedFunc(slices.Values(snap.Tables()),
		func(a, b *schema.Table) int { return strings.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(sorted, func(t *schema.Table) bool { return !c.SeesTable(t) })
}

func (h tableHandlers) get(w http.ResponseWriter, r *http.Request) error {
	snap, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}
	if err := measure.CheckStored(snap, t); err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, describeTable(r, snap, t))
}

func (h tableHandlers) put(w http.ResponseWriter, r *http.Request) error {
	text, err := readBody(r, maxJSONBytes)
	if err != nil {
		return err
	}

	var body api.TableChange
	if len(bytes.TrimSpace(text)) > 0 {
		if err := decodeJSON(text, &body); err != nil {
			return err
		}
	}

	name := r.PathValue("t")
	if body.Name != "" && !strings.EqualFold(body.Name, name) {
		return errs.New(errs.Invalid, "bad-table", "the table is %q in the path but %q in the body", name, body.Name)
	}

	def := definitionOf(&body.TableDefinition)
	def.Inferred, def.Private = body.Inferred, body.Private
	if def.Owner, err = h.firstOwner(r, body.Private); err != nil {
		return err
	}
	def.Administrator = callerOf(r).Can(access.Administer) == nil
	def.Complete = func(t *schema.Table) error {
		if body.Protected != nil && t.LacksProtection() && h.access.Policy().AwaitsSubject(t) {
			return protection.ErrAlwaysProtected(name)
		}
		return h.protect(w, r, t)
	}
	var to catalog.Writer = h.catalog
	if body.Key != nil && body.Key.ApproveReused {
		to = h.loader.Committer().With(txn.Choices{ApproveReused: true})
	}
	created, err := tables.Put(r.Context(), conditionOf(r).On(to), name, def)
	if err != nil {
		return err
	}

	snap := h.catalog.Snapshot()
	t, ok := snap.Table(name)
	if !ok {
		return errs.New(errs.Conflict, "table-dropped", "table %q was dropped concurrently", name)
	}

	status := http.StatusOK
	if created {
		status = http.StatusCreated
	}
	return writeJSON(w, status, describeTable(r, snap, t))
}

// firstOwner returns the ID of the user whose a new private table is.
func (h tableHandlers) firstOwner(r *http.Request, private bool) (string, error) {
	owner, err := saved.NextOwner(callerOf(r).Rights, nil, namedOwner(r))
	if err != nil || namedOwner(r) == "" {
		return owner.UserID, err
	}
	if t, exists := h.catalog.Snapshot().Table(r.PathValue("t")); !private || exists && t.Owner != owner.UserID {
		return "", errs.New(errs.Invalid, "bad-parameter", "owner= is only for a new private table").
			WithHint("ALTER TABLE name OWNER TO name hands over one that exists")
	}
	return owner.UserID, nil
}

func (h tableHandlers) drop(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err == nil {
		err = protection.Vacate(r.Context(), h.access, t, false)
	}
	if err != nil {
		return err
	}

	return writeDone(w, tables.Drop(r.Context(), conditionOf(r).On(h.catalog), r.PathValue("t")))
}

// protect gives a new table what comes with its name, and provides what a protected one needs.
func (h tableHandlers) protect(w http.ResponseWriter, r *http.Request, t *schema.Table) error {
	var in protection.Inheritance
	old, exists := h.catalog.Snapshot().TableByID(t.ID)
	if !exists {
		var err error
		in, err = protection.Inherit(h.catalog.Snapshot(), h.access.Policy(), t, t.Name)
		if err != nil {
			return err
		}
		callerOf(r).Adopt(t)
	}
	if err := protection.FollowSubject(h.access.Policy(), old, t); err != nil {
		return err
	}
	if in.Warning != "" {
		setAccessWarnings(w, []sqlparse.Warning{{Code: protection.InheritedCode, Message: in.Warning}})
	}
	if in.RulesOf != nil {
		if err := protection.CopyRules(r.Context(), h.access, in.RulesOf, t); err != nil {
			return err
		}
	}
	if !t.Protected {
		return nil
	}
	if err := protection.Prepare(r.Context(), h.access); err != nil || t.Version == 0 {
		return err
	}

	reached, err := protection.ReachCopies(r.Context(), h.access, t)
	if reached > 0 {
		code, message := protection.CopiesWarning(t, reached)
		setAccessWarnings(w, []sqlparse.Warning{{Code: code, Message: message}})
	}
	return err
}

func (h tableHandlers) compact(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	if err := t.CheckNotAttached("their segments are not merged"); err != nil {
		return err
	}

	spec := job.Spec{Kind: "compact", Subject: map[string]string{"table": t.Name}}
	j, err := h.jobs.Start(spec, func(ctx context.Context, rep *job.Reporter) (any, error) {
		return h.node.Compact(ctx, t.ID, rep.Count)
	})
	if err != nil {
		return err
	}
	return acceptJob(w, j)
}

func (h tableHandlers) versions(w http.ResponseWriter, r *http.Request) error {
	var body keys.VersionsRequest
	if err := readJSON(r, &body); err != nil {
		return err
	}
	versions, err := h.loader.Versions(r.Context(), r.PathValue("t"), body)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, versions)
}

func (h tableHandlers) ddl(w http.ResponseWriter, r *http.Request) error {
	_, t, err := tableOf(h.catalog, r)
	if err != nil {
		return err
	}

	text, err := h.node.DDL(r.Context(), t, paramsOf(r).text("for"))
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/sql; charset=utf-8")
	_, err = io.WriteString(w, text)
	return err
}

func describeTable(r *http.Request, snap *catalog.Snapshot, t *schema.Table) api.Table {
	t = catalog.Shown(t)
	v := api.Table{ID: t.ID, Version: t.Version, Inferred: t.Inferred, Private: t.Private}
	v.Name, v.Codec = t.Name, t.Codec
	v.Materialized, v.Release = t.Summary, t.Release
	v.Subject, v.Untraced = (*api.Subject)(tables.SubjectOf(t)), t.Untraced
	v.Database = t.Database
	if callerOf(r).Whole(t) == nil {
		v.PersonalColumns = access.PersonalColumns(t)
		v.NoSubject = t.Cleared != "" && len(v.PersonalColumns) == 0
		for _, c := range access.ClosedColumns(snap, t) {
			v.ClosedColumns = append(v.ClosedColumns, c.Name)
		}
	}
	v.Measure = visibleMeasure(r, snap, t)
	v.Standard, v.MappingEmpty = standardInUse(r, snap, t, v.Measure)
	policy := t.EffectivePolicy()
	v.Policy = &api.Policy{Columns: policy.Columns.String(), Widen: policy.Widen.String()}
	v.OptOutList = t.OptOutList
	if k := tables.KeyOf(t); k != nil {
		v.Key = &api.Key{Columns: k.Columns, Withdrawn: (*api.Withdrawn)(k.Withdrawn), Reach: k.Reach}
	}
	if t.Protected {
		v.Protected = &t.Protected
	}
	if t.Reference {
		v.Reference = &t.Reference
	}
	if t.IsAttached() {
		v.Attached, v.Holds = &t.Attached, describeHolding(snap, t)
	}

	v.ColumnTraits = map[string]schema.ColumnTraits{}
	for _, c := range t.Columns {
		v.Columns = append(v.Columns, api.Column{Name: c.Name, Type: c.Type})
		if c.HasTraits() {
			v.ColumnTraits[c.Name] = c.ColumnTraits
		}
	}

	for _, p := range t.PartitionBy {
		v.PartitionBy = append(v.PartitionBy, p.Text(t))
	}

	for _, id := range t.SortBy {
		v.SortBy = append(v.SortBy, t.Columns[t.ColumnByID(id)].Name)
	}

	in := snap.Totals(t.ID)
	v.Rows, v.Bytes, v.Segments, v.Deliveries = in.Rows, in.Bytes, in.Segments, in.Deliveries
	return gate.Table(callerOf(r), snap, t, v)
}

func definitionOf(body *api.TableDefinition) *tables.Definition {
	def := &tables.Definition{
		PartitionBy: body.PartitionBy,
		SortBy:      body.SortBy,
		Codec:       body.Codec,
		Policy:      (*tables.Policy)(body.Policy),
		Reference:   body.Reference,
		Protected:   body.Protected,
		NoSubject:   body.NoSubject,
		Subject:     (*tables.Subject)(body.Subject),
	}
	def.ColumnTraits = body.ColumnTraits
	if k := body.Key; k != nil {
		def.Key = &tables.Key{Columns: k.Columns, Withdrawn: (*tables.Withdrawn)(k.Withdrawn), Reach: k.Reach}
	}
	for _, c := range body.Columns {
		def.Columns = append(def.Columns, schema.Column{Name: c.Name, Type: c.Type})
	}
	return def
}

// ParseTable decodes an api.Table or api.TableDefinition and returns the table and its row count.
func ParseTable(text []byte) (*schema.Table, int64, error) {
	var v api.Table
	if err := json.Unmarshal(text, &v); err != nil {
		return nil, 0, errs.New(errs.Invalid, "bad-table", "invalid table definition: %w", err).
			WithHint("use the response of GET /v1/tables/{t}")
	}

	t := &schema.Table{Name: cmp.Or(v.Name, "table"), Codec: schema.CodecZstd, Inferred: v.Inferred}
	return t, v.Rows, definitionOf(&v.TableDefinition).Apply(t)
}
