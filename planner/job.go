package planner

import (
	"bytes"
	"cmp"
	"context"
	"encoding/gob"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// JobStatement is a statement that runs as a job, on whichever node leads and without the query timeout.
type JobStatement struct {
	SQL     string `json:"sql"`
	Params  []byte `json:"params,omitempty"` // in gob, which keeps their types
	Session string `json:"session,omitempty"`

	Zone           string `json:"zone,omitempty"`
	ZoneIsImplied  bool   `json:"zone_is_implied,omitempty"` // see bind.Binder
	Database       string `json:"database,omitempty"`
	AnsiQuotes     bool   `json:"ansi_quotes,omitempty"`
	ExplicitQuotes bool   `json:"explicit_quotes,omitempty"`
	MaxBytes       int64  `json:"max_bytes,omitempty"`
	Key            string `json:"key,omitempty"`

	Dialect sqlparse.Dialect `json:"dialect,omitempty"`

	Tables map[string]uint32 `json:"tables,omitempty"` // the IDs that its names meant when it was accepted
}

// JobResult is the answer of such a statement.
type JobResult struct {
	Row      map[string]any `json:"row"` // by column
	Warnings []Warning      `json:"warnings,omitempty"`
}

// Public implements pieces.Confidential.
func (r JobResult) Public() any { return JobResult{Row: r.Row} }

// NewJobStatement checks a statement with a dry run, by the engine's Query.
func NewJobStatement(
	ctx context.Context, query func(context.Context, *Request) (*Result, error), req Request,
) (*JobStatement, error) {
	req.DryRun, req.Footprint = true, &Footprint{}
	res, err := query(ctx, &req)
	if err != nil {
		return nil, err
	}
	if err := res.Close(); err != nil {
		return nil, err
	}
	if !req.Footprint.storesRows {
		return nil, errs.New(errs.Invalid, "not-a-job", "a job must be a statement that stores or changes rows").
			WithHint("run it directly; POST /v1/queries runs a SELECT in the background")
	}

	j := &JobStatement{
		SQL: req.SQL, Zone: res.Zone.String(), Database: req.Database, MaxBytes: req.MaxBytes,
		Key:        cmp.Or(req.Key, schema.NewID().String()),
		AnsiQuotes: req.AnsiQuotes, ExplicitQuotes: req.ExplicitQuotes,
		Dialect: cmp.Or(req.Dialect, SessionDialect(req.Session), req.DefaultDialect),
		Tables:  req.Footprint.tableIDs(), ZoneIsImplied: req.Zone == "" && followsPlatform(req.Session),
	}
	if p, _ := access.PrincipalFrom(ctx); p.ActiveRoles != nil { // the job's owner is stored without its chosen study
		req.Session = cmp.Or(req.Session, &sessions.State{}).Clone()
		req.Session.SetActiveRoles(p.ActiveRoles)
		if err := req.Session.Pack(); err != nil {
			return nil, err
		}
	}
	if req.Session != nil {
		j.Session = req.Session.Token()
	}
	var params bytes.Buffer
	registerParameterTypes()
	err = gob.NewEncoder(&params).Encode(req.Params)
	j.Params = params.Bytes()
	return j, err
}

func registerParameterTypes() {
	for _, v := range []any{[]any{}, time.Time{}, json.Number(""), schema.Value{}} {
		gob.Register(v)
	}
}

// RunJob runs a statement within the job of ctx. If an earlier attempt has committed it, it returns that result.
func (e *Engine) RunJob(ctx context.Context, j *JobStatement) (out JobResult, err error) {
	req := &Request{
		SQL: j.SQL, Zone: j.Zone, Database: j.Database, MaxBytes: j.MaxBytes, Detached: true,
		AnsiQuotes: j.AnsiQuotes, ExplicitQuotes: j.ExplicitQuotes, Key: j.Key, Dialect: j.Dialect, jobTables: j.Tables,
		zoneIsImplied: j.ZoneIsImplied && j.Zone != "UTC",
	}
	if j.Session != "" {
		if req.Session, err = sessions.Parse(j.Session); err != nil {
			return out, err
		}
	}
	if j.Zone == "" { // it was accepted before statements followed the platform's zone
		req.Zone = chosenZone(req.Session).String()
	}
	registerParameterTypes()
	if err := gob.NewDecoder(bytes.NewReader(j.Params)).Decode(&req.Params); err != nil {
		return out, err
	}

	res, err := e.Query(ctx, req)
	if err != nil && codeOf(err) == "table-exists" { // a materialized view has no key by which to recognize it
		if _, own := e.catalog.Snapshot().TableByID(pieces.Remember(ctx, newTableName, uint32(0))); own {
			return out, nil
		}
	}
	if err != nil {
		return out, err
	}
	b, err := res.Next(ctx)
	out.Row = map[string]any{}
	for i := 0; b != nil && b.Len > 0 && i < len(res.Fields); i++ {
		switch name, v := res.Fields[i].Name, b.Cols[i].Value(0); {
		case v.Null:
			out.Row[name] = nil
		case v.Type.IsInteger():
			out.Row[name] = v.I
		default:
			out.Row[name] = v.String()
		}
	}
	out.Warnings = slices.DeleteFunc(res.Warnings, func(w Warning) bool { return w.Code == replayWarning().Code })
	return out, cmp.Or(err, res.Close())
}

const newTableName = "new table"

// keepTableID gives the table that a job creates the same ID in every attempt. Finished pieces have it in their files.
func (s *execution) keepTableID(t *schema.Table) {
	if s.req.TableID != 0 {
		t.ID = s.req.TableID
	} else if pieces.Of(s.ctx).IsDetached() {
		t.ID = pieces.Remember(s.ctx, newTableName, t.ID)
	}
}

// A job plans its statement anew after a restart or a conflict, perhaps days later. The functions below keep it to what
// its author meant.

// tableIDs returns the statement's tables by name, without the lists of policies, which are always today's.
func (f *Footprint) tableIDs() map[string]uint32 {
	ids := map[string]uint32{}
	for _, read := range f.reads {
		if !slices.Contains(f.lists, read.Table.ID) {
			ids[strings.ToLower(read.Table.Name)] = read.Table.ID
		}
	}
	return ids
}

// checkJobTables refuses a table that has only taken over the name of one of the job's.
func (s *execution) checkJobTables() error {
	for name, id := range s.footprint.tableIDs() {
		if meant, known := s.req.jobTables[name]; known && meant != id {
			return errs.New(errs.Conflict, "table-replaced",
				"another table has taken the name %q since the job began; nothing was changed", name).
				WithHint("start the job again if you mean that table")
		}
	}
	return nil
}

// withoutLaterLoads spares what has arrived since the job began, such as the corrected file for the very rows that it
// deletes. An undisturbed run would not have seen it either.
func (s *execution) withoutLaterLoads(found []affectedDelivery) []affectedDelivery {
	job := pieces.Of(s.ctx)
	if !job.IsDetached() {
		return found
	}
	isLater := func(d affectedDelivery) bool { return s.snap.LoadedAfter(d.id, job.StartIndex()) }
	return slices.DeleteFunc(found, isLater)
}
