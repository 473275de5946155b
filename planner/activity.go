package planner

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
)

// describeActivity tells the history what is known of the statement. It is repeated before each plan, since a later one
// may read a table that the caller sees only in part.
func (s *execution) describeActivity(isBound bool) {
	f := s.footprint
	if s.req.Describe || s.req.DryRun || f.Kind == "session" && len(f.reads) == 0 {
		s.tracker.Omit()
		return
	}
	if s.shape == "" {
		s.shape = s.statementShape(isBound)
	}
	sight := activity.Sight{Restricted: f.restricted, System: f.read.system}
	for _, read := range f.reads {
		sight.Tables = append(sight.Tables, read.Table.ID)
	}
	var study string
	if s.guard != nil && isBound {
		study = s.study().Name()
	}
	s.tracker.Describe(s.shape, study, sight)
}

var (
	shortAlias   = regexp.MustCompile(`^[a-zA-Z]{1,2}$`)
	functionName = regexp.MustCompile(`^[a-zA-Z_]+\d{0,2}$`)
)

// statementShape returns the statement without anything that could be a value. Operators read it, so it is stricter
// than the audit log, and keeps only the safe names.
func (s *execution) statementShape(isBound bool) string {
	switch {
	case s.req.Caller != nil:
		return "endpoint " + s.req.Endpoint
	case s.footprint.Kind == "" || s.secret || s.snap == nil:
		return "?"
	}
	text := sqlparse.Redact(s.req.SQL)
	return sqlparse.Shape(text, s.options, func(name string) bool {
		return isBound && s.isSafeName(name, text) // until it is bound, a name may be a value that lacks its quotes
	})
}

// isSafeName reports whether a name in the text of a bound statement cannot be a patient's number. It names what the
// statement reads or calls, or has at most two letters.
func (s *execution) isSafeName(name, text string) bool {
	isColumn := func(read store.TableRead) bool { return read.Table.Column(name) >= 0 }
	isTable := func(table string) bool {
		database, local, _ := strings.Cut(table, ".")
		return strings.EqualFold(database, name) || strings.EqualFold(local, name)
	}
	isSystemColumn := func(table string) bool {
		isNamed := func(f batch.Field) bool { return strings.EqualFold(f.Name, name) }
		return slices.ContainsFunc(system.Columns(strings.TrimPrefix(table, system.Database+".")), isNamed)
	}
	switch {
	case slices.ContainsFunc(s.footprint.reads, isColumn), slices.ContainsFunc(s.footprint.Tables, isTable):
		return true
	case name == "_source", name == "_period", name == "_delivery":
		return true
	case slices.ContainsFunc(s.footprint.Tables, isSystemColumn):
		return true
	}
	return shortAlias.MatchString(name) || functionName.MatchString(name) && strings.Contains(text, name+"(")
}

// Activity searches the running and the ended queries of all nodes, as far as some rights show them.
func (e *Engine) Activity(ctx context.Context, rights *access.Rights, search activity.Search) activity.Report {
	narrowed := rights.Principal().Scope
	narrowed.Rights = nil
	search.Viewer = viewerOf(e.catalog.Snapshot(), rights)
	if !search.Viewer.SeesOthers && !narrowed.IsZero() { // a token for one purpose tells nothing of other work
		return activity.Merge(search)
	}

	reports := []activity.Report{e.history.Search(search)}
	if e.peers != nil {
		var members []string
		for _, m := range e.catalog.Snapshot().Members() {
			members = append(members, m.ID)
		}
		reports = append(reports, e.peers.Activity(ctx, members, search)...)
	}
	return activity.Merge(search, reports...)
}

func viewerOf(snap *catalog.Snapshot, rights *access.Rights) activity.Viewer {
	v := activity.Viewer{
		Owner: rights.Principal().Owner(), ReadsWhole: map[uint32]bool{},
		SeesOthers: rights.Can(access.Operate) == nil, Administers: rights.Can(access.Administer) == nil,
	}
	for _, t := range snap.Tables() {
		v.ReadsWhole[t.ID] = rights.Table(t).Whole()
	}
	return v
}
