package graft

import (
	"reflect"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// placeSummaries keeps the backup's rows of a materialized view only if the newest rules would compute the same. Any
// other starts with its newest rows, which its present readers may see, and is refreshed at once.
func (p *plan) placeSummaries(summaries []*schema.Table) error {
	for { // taking one outdates those that read it
		at := slices.IndexFunc(summaries, p.isOutdated)
		if at < 0 {
			break
		}
		now := summaries[at]
		summaries = slices.Delete(summaries, at, at+1)
		state, err := summary.Load(p.newest, now)
		if err != nil {
			return err
		}

		then := p.inBackup(now)
		lacks := func(in summary.Input) bool { return in.Name != "" && !p.isClaimed(in.Name) }
		if then == nil && (slices.ContainsFunc(state.Inputs, lacks) || liveDefinition(p.backup, now.ID) != nil) {
			p.noteTable(now, Absent, "not restored", "")
			continue
		}
		state.Rules = "restored" // matches no digest, which makes the refresh urgent
		p.graft.Tables = append(p.graft.Tables, now.ID)
		p.putDocument(catalog.SummaryKind, now.ID, "", state.Body())
		p.noteTable(now, Taken, "it is refreshed from the restored rows when the node starts", "")
	}

	for _, now := range summaries {
		then := p.inBackup(now)
		p.restore(&restoredTable{then: then, def: then, rules: now})
	}
	return nil
}

func (p *plan) isOutdated(now *schema.Table) bool {
	then := p.inBackup(now)
	if !reflect.DeepEqual(then, now) {
		return true
	}
	if p.hasSameContents(now.ID) {
		return false
	}

	was, _ := summary.Load(p.backup, then)
	is, _ := summary.Load(p.newest, now)
	hasChanged := func(in summary.Input) bool {
		input, ok := p.newest.TableByID(in.ID)
		return slices.Contains(p.graft.Tables, in.ID) || ok && p.mayBeStaleList(input)
	}
	wasBehind := summary.LagOf(p.backup, new(access.Cache).Policy(p.backup), then, was).Behind()
	return wasBehind || !reflect.DeepEqual(was, is) || slices.ContainsFunc(is.Inputs, hasChanged)
}

// takeReleasedCounts serves a restore that keeps the backup's rules. Readers have seen the later periods of its
// releases, and a second draw of their noise would tell them more.
func (p *plan) takeReleasedCounts() {
	for _, then := range p.backup.Tables() {
		now, exists := p.newest.TableByID(then.ID)
		switch {
		case !then.Release:
		case !exists || !now.Release:
			p.sealRelease(then)
			p.noteTable(then, Returned, "it takes no more periods", "")
		case p.newest.LastRefresh(now.ID).Committed > p.backup.LastRefresh(now.ID).Committed:
			def := *now
			def.Traits = then.Traits
			p.graft.Tables = append(p.graft.Tables, now.ID)
			p.graft.Define = append(p.graft.Define, &def)
			p.noteTable(now, Taken, "with its newest rows", "")
		}
	}
}

func (p *plan) sealRelease(t *schema.Table) {
	release, err := summary.LoadRelease(p.backup, t) // one that cannot be read counts nothing more
	if err == nil && !slices.Contains(release.Periods, summary.UnknownPeriods) {
		release.Periods = append(release.Periods, summary.UnknownPeriods)
		p.putDocument(catalog.SummaryKind, t.ID, "", release.Body())
	}
}
