package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/materialize"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// maxNamedPeriods is how many periods a warning lists.
const maxNamedPeriods = 6

// warnOfLag warns of each materialized view that the statement has read and that is behind. The view's own rows do not
// change when it falls behind, so this must run for a cached result too.
func (s *execution) warnOfLag() {
	if s.footprint.Kind == "refresh view" { // the caller may know nothing of what the owner reads
		return
	}

	for _, scan := range s.footprint.read.scans {
		if !scan.Table.Summary {
			continue
		}
		snap := cmp.Or(s.footprint.snapshotOf(scan), s.snap)
		w := Warning{Code: "summary-behind", Message: s.describeLag(snap, scan.Table)}
		if w.Message != "" && !slices.Contains(s.warnings, w) {
			s.addWarning(w)
		}
	}
}

// describeLag returns "" if the view is current, as far as the reader sees it.
func (s *execution) describeLag(snap *catalog.Snapshot, t *schema.Table) string {
	state, err := summary.Load(snap, t)
	if err != nil {
		return "" // the history of a dropped view
	}

	rights := s.guard.Rights()
	lag, seen := summary.LagOf(snap, rights.Policy(), t, state), rights.Table(t)
	lag.All = lag.All || summary.UpstreamBehind(snap, rights.Policy(), state)
	if seen.Readable { // a hospital must not learn when the others deliver
		lag.All = lag.All && (state.Grain == summary.BySlot || showsSource(seen, ""))
		maps.DeleteFunc(lag.Parts, func(part catalog.Slot, _ bool) bool { return !showsSource(seen, part.Source) })
	}
	switch {
	case !lag.Behind():
		return ""
	case !seen.Readable || s.req.Caller != nil: // through a view or an endpoint with its owner's rights
		return "this answer comes from a materialized view that is behind its tables"
	}

	text := fmt.Sprintf("materialized view %s is behind its tables", t.Name)
	if base, ok := s.guard.Today().TableByID(state.Base); ok && !lag.All && rights.Table(base).Whole() {
		text += " for _period " + listPeriods(lag)
	}
	if _, failing := snap.Document(catalog.SummaryFailureKind, t.ID, ""); failing {
		return text + "; its refresh fails, and REFRESH MATERIALIZED VIEW tells its owner why"
	}
	if state.Automatic || lag.Urgent {
		return text + "; it catches up by itself"
	}
	return text + "; REFRESH MATERIALIZED VIEW brings it up to date"
}

func showsSource(seen access.TableView, source string) bool {
	return slices.ContainsFunc(seen.Parts, func(p access.Part) bool {
		return len(p.Sources) == 0 || slices.Contains(p.Sources, source)
	})
}

func listPeriods(lag summary.Lag) string {
	periods := materialize.Periods(lag)
	text := "'" + strings.Join(periods[:min(len(periods), maxNamedPeriods)], "', '") + "'"
	if more := len(periods) - maxNamedPeriods; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
