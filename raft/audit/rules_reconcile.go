package audit

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/storedjson"
)

// A rule can be missing from the log: it is older than the log, a node of an earlier release changed it, its node died
// before the entry was written, it is part of a table's definition, or its entry was discarded. So the catalog keeps
// what was last logged of each rule, and whatever differs from that is logged as "rule found".

const (
	loggedKind     = catalog.AuditRuleKind
	reconcileEvery = 2 * time.Second
	maxReconciled  = 4096 // in one round, so that requests still find room in the queue
)

// loggedRule is the latest entry about a rule that still exists.
type loggedRule struct {
	Noun   string `json:"noun"`
	Object string `json:"object"`
	Text   string `json:"text"`
	Node   string `json:"node"`
	Seq    int64  `json:"seq"`
}

// appendLoggedRule adds the record of an entry's rule, if it has one, to the command that commits the entry.
func appendLoggedRule(cmd *catalog.WriteRecords, e *Entry) {
	if e.Rule.Name == "" {
		return
	}
	r := catalog.Record{Kind: loggedKind, Name: hashOf(e.Rule.Name)}
	if e.Rule.After != "" {
		r.Body = marshal(loggedRule{e.Rule.key.noun, e.Rule.key.object, e.Rule.After, e.Node, e.Seq})
	}
	cmd.Put = append(cmd.Put, r)
}

// loggedRules returns the rules that the remaining entries show.
func loggedRules(snap *catalog.Snapshot) map[ruleKey]string {
	rules := map[ruleKey]string{}
	for _, body := range snap.Records(loggedKind).Prefix("") {
		var r loggedRule
		if storedjson.Decode(body, &r, "a logged rule") != nil {
			continue // the rule is logged again, which replaces this record
		}
		if sealed, _ := chainOf(snap, r.Node).sealed(); r.Seq > sealed.Dropped {
			rules[ruleKey{r.Noun, r.Object}] = r.Text
		}
	}
	return rules
}

// reconciledState describes a catalog in which the log had every rule.
type reconciledState struct {
	data       uint64 // see DataVersion
	records    recordVersions
	tableRules map[ruleKey]string
}

// recordVersions changes whenever loggedRules may have, or a rule that is stored as a record.
type recordVersions struct {
	epoch, rules, logged uint64
	dropped              int64
}

func reconciledStateOf(snap *catalog.Snapshot) *reconciledState {
	return &reconciledState{DataVersion(snap), recordVersionsOf(snap), rulesOfTables(snap)}
}

// isStillReconciled spares the comparison of the rules of all hospitals after each load and each count of usage.
func (l *Log) isStillReconciled(snap *catalog.Snapshot) bool {
	last := l.reconciled.Load()
	if last == nil || last.records != recordVersionsOf(snap) {
		return false
	}
	if last.data == DataVersion(snap) {
		return true
	}

	now := reconciledStateOf(snap)
	if !maps.Equal(last.tableRules, now.tableRules) {
		return false
	}
	l.reconciled.Store(now)
	return true
}

func recordVersionsOf(snap *catalog.Snapshot) recordVersions {
	state := recordVersions{
		epoch: snap.Epoch(), rules: recordRulesVersion(snap), logged: snap.Records(loggedKind).Version(),
	}
	for name := range snap.Records(recordKind).Prefix("sealed/") {
		sealed, _ := chainOf(snap, strings.TrimPrefix(name, "sealed/")).sealed()
		state.dropped += sealed.Dropped
	}
	return state
}

func (l *Log) runReconciler(ctx context.Context) {
	for tick := time.Tick(reconcileEvery); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		var err error
		if l.cfg.IsLeader != nil && l.cfg.IsLeader() {
			err = l.reconcile(ctx)
		}
		l.cfg.Failures.ReportItem(ctx, loop.Audit, "rules", err)
	}
}

// reconcile logs the rules that the log lacks. It may repeat an entry that another node is just writing.
func (l *Log) reconcile(ctx context.Context) error {
	if !l.cfg.Reconcile || !l.Active() {
		return nil
	}
	if l.isStillReconciled(l.cfg.Catalog.Snapshot()) {
		return nil
	}
	if err := l.await(ctx, l.queue.last()); err != nil {
		return err
	}

	snap := l.cfg.Catalog.Snapshot()
	logged, rules := loggedRules(snap), l.rulesOf(snap)
	missing := differing(logged, rules)
	if len(missing) == 0 {
		l.reconciled.Store(reconciledStateOf(snap))
		return nil
	}

	for _, key := range missing[:min(len(missing), maxReconciled)] {
		e := key.change(logged[key], rules[key])
		e.Action, e.Outcome = "rule found", OK
		e.Policy = snap.Records(accessKind).Version()
		l.queue.add(e)
	}
	return l.await(ctx, l.queue.last())
}
