package contest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/storage/loop"
)

// The pages of an analyst.
const (
	pickerPage = "picker of tests"
	commonPage = "dashboard, common test"
	rarePage   = "dashboard, rare test"
)

// measureFirst restarts the node, so that the activities meet neither the caches nor the memory of the loads.
func (p *sizedPlatform) measureFirst(ctx context.Context) error {
	if err := p.restart(ctx); err != nil {
		return err
	}
	return p.measureAll(ctx, "first")
}

func (p *sizedPlatform) restart(ctx context.Context) error {
	if err := p.Stop(); err != nil {
		return err
	}
	return p.Start(ctx)
}

// measureAfterChanges repeats the activities after one more delivery, and after one more opt-out.
func (p *sizedPlatform) measureAfterChanges(ctx context.Context) error {
	next := datagen.Delivery{Month: datagen.HistoryMonths}
	deliver := func() error { return cmp.Or(p.deliver(ctx, next), p.awaitRollups(ctx)) }
	if err := p.measure("load", "one more delivery", deliver); err != nil {
		return err
	}
	if err := p.measureAll(ctx, "after a delivery"); err != nil {
		return err
	}

	optOut := fmt.Sprintf("INSERT INTO opt_outs (source, patient) VALUES ('%s', '%s')",
		next.Source(), p.labs.Patient(0))
	follow := func() error { return cmp.Or(p.send(ctx, p.administrator, statement(optOut)), p.awaitRollups(ctx)) }
	if err := p.measure("load", "one more opt-out", follow); err != nil {
		return err
	}
	if err := p.measureAll(ctx, "after an opt-out"); err != nil || !p.rollups.Enabled {
		return err
	}
	if err := p.measureWithoutSubtotals(ctx); err != nil {
		return err
	}
	return p.measureWithoutRollups(ctx)
}

func (p *sizedPlatform) restartWith(ctx context.Context, flags ...string) error {
	usual := p.Flags
	defer func() { p.Flags = usual }()
	p.Flags = slices.Concat(usual, flags)
	return p.restart(ctx)
}

// measureWithoutSubtotals repeats the look after a delivery. The delivery ends the cached answers anyway, so only the
// subtotals are missing. A first round warms the other caches.
func (p *sizedPlatform) measureWithoutSubtotals(ctx context.Context) error {
	if err := p.restartWith(ctx, "--result-cache", "off"); err != nil {
		return err
	}
	if err := p.measureAll(ctx, "first, without subtotals"); err != nil {
		return err
	}
	if err := p.deliver(ctx, datagen.Delivery{Month: datagen.HistoryMonths + 1}); err != nil {
		return err
	}
	return cmp.Or(p.awaitRollups(ctx), p.measureAll(ctx, "after a delivery, without subtotals"))
}

// measureWithoutRollups repeats the first look on the same rows, and then measures what their rollups cost to build.
func (p *sizedPlatform) measureWithoutRollups(ctx context.Context) error {
	if err := p.restartWith(ctx, "--rollups", "off"); err != nil {
		return err
	}
	if err := cmp.Or(p.awaitRollups(ctx), p.measureAll(ctx, "first, without rollups")); err != nil {
		return err
	}
	return p.measure("load", "all rollups again", func() error { return cmp.Or(p.restart(ctx), p.awaitRollups(ctx)) })
}

// awaitRollups lets the node finish its counts in the background, so that they are charged to what has caused them.
func (p *sizedPlatform) awaitRollups(ctx context.Context) error {
	return p.as(p.administrator, func(c *client.Client) error {
		for {
			var status api.RollupStatus
			err := c.Call(ctx, http.MethodGet, "/v1/tables/labs/rollup", nil, &status)
			if problem := (*client.Problem)(nil); errors.As(err, &problem) && problem.Status == http.StatusNotFound {
				return nil // a version before 0.6
			}
			if p.rollups = status; err != nil || status.PendingRows == 0 {
				return err
			}
			if !loop.Sleep(ctx, 200*time.Millisecond) {
				return ctx.Err()
			}
		}
	})
}

// measureAll does once what an analyst does. Opening the dashboard is the picker of tests and then one test's cards.
func (p *sizedPlatform) measureAll(ctx context.Context, when string) error {
	queries, err := p.run.cfg.selectedQueries()
	if err != nil {
		return err
	}
	type activity struct {
		name string
		do   func() error
	}
	send := func(r request) func() error { return func() error { return p.send(ctx, p.member, r) } }
	activities := []activity{
		{pickerPage, send(statement(ChoicesOf("code_best", "labs_standard")))},
		{commonPage, func() error { return p.showCards(ctx, datagen.CommonTest, false) }},
		{rarePage, func() error { return p.showCards(ctx, datagen.RareTest, false) }},
		{"count of patients, common test", func() error { return p.showCards(ctx, datagen.CommonTest, true) }},
		{"count of patients, rare test", func() error { return p.showCards(ctx, datagen.RareTest, true) }},
		{"search", send(request{http.MethodGet, "/v1/dictionary?q=crea", nil})},
		{"unmapped tests", send(request{http.MethodGet, "/v1/tables/labs/unmapped", nil})},
		{"cohort", send(request{http.MethodPost, "/v1/cohort-counts", json.RawMessage(workload.AnalystCohort)})},
		{"count by period", send(statement("SELECT _period, COUNT(*) FROM labs GROUP BY 1"))},
	}
	for _, q := range queries {
		if strings.HasPrefix(q.Name, "C") {
			activities = append(activities, activity{"cookbook " + q.Name, send(statement(q.SQL))})
		}
	}

	for _, a := range activities {
		// The report shows a failure. One timeout must not cost the figures of a load that took hours.
		if err := p.measure(a.name, when, a.do); err != nil && ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// ChoicesOf returns the query with which the console fills a filter; see http/ui/src/names/values.ts.
func ChoicesOf(column, table string) string {
	return fmt.Sprintf("SELECT %s, COUNT(*) FROM %s WHERE TRUE GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 5000", column, table)
}

// showCards fills the card that counts patients, which the console loads last, or else all the others.
func (p *sizedPlatform) showCards(ctx context.Context, test string, ofPatients bool) error {
	return p.as(p.member, func(c *client.Client) error {
		return showStatements(ctx, c, "labs", test, datagen.TestUnit, func(sql string) bool {
			return strings.Contains(sql, "_subject") == ofPatients
		})
	})
}

// ShowDashboard sends what the console does once a test is chosen: it finds the commonest unit, and fills all cards.
func ShowDashboard(ctx context.Context, c *client.Client, table, test, unit string) error {
	return showStatements(ctx, c, table, test, unit, func(string) bool { return true })
}

func showStatements(ctx context.Context, c *client.Client, table, test, unit string, wanted func(string) bool) error {
	var dashboard saved.Dashboard
	if err := c.Call(ctx, http.MethodPost, "/v1/tables/"+table+"/dashboard", nil, &dashboard); err != nil {
		return err
	}
	if len(dashboard.Cards) == 0 {
		return errors.New("the first dashboard has no cards")
	}

	chosen := map[string][]any{"test": {test}, "unit": {unit}}
	var filters []api.Filter
	var statements []client.Statement
	for i, f := range dashboard.Filters {
		if i > 0 && f.Kind == saved.FilterOne {
			statements = append(statements, client.Statement{SQL: ChoicesOf(f.Column, f.Table), Filters: filters})
		}
		filters = append(filters,
			api.Filter{Name: f.Name, Column: f.Column, Table: f.Table, Values: chosen[f.Name]})
	}
	for _, card := range dashboard.Cards {
		obeyed := slices.DeleteFunc(slices.Clone(filters), func(f api.Filter) bool {
			return slices.Contains(card.Ignores, f.Name)
		})
		statements = append(statements, client.Statement{SQL: card.SQL, Filters: obeyed})
	}

	for _, s := range statements {
		if !wanted(s.SQL) {
			continue
		}
		s.Format = "json"
		if _, err := c.Run(ctx, s, io.Discard); err != nil {
			return fmt.Errorf("%s: %w", s.SQL, err)
		}
	}
	return nil
}

// measure records what an activity costs the node.
func (p *sizedPlatform) measure(name, when string, do func() error) error {
	return p.measureAs(report.Activity{Name: name, When: when}, do)
}

// measureAs is measure for an activity with further labels.
func (p *sizedPlatform) measureAs(a report.Activity, do func() error) error {
	a, err := p.cost(a, do)
	p.record(a)
	return err
}

func (p *sizedPlatform) record(a report.Activity) {
	p.run.result.Activities = append(p.run.result.Activities, a)
	p.run.cfg.Logf("%s", a)
}

// cost fills in the figures of an activity. If it restarts the node, they are those of the new process.
func (p *sizedPlatform) cost(a report.Activity, do func() error) (report.Activity, error) {
	pid := p.PID()
	readBefore, writtenBefore := engine.BytesMoved(pid)
	engine.ResetPeak(pid)
	cpuBefore, start := engine.ProcessCPU(pid), time.Now()
	err := do()
	a.Rows, a.Seconds = p.labs.Results, time.Since(start).Seconds()
	if err != nil {
		a.Failure = err.Error()
		return a, fmt.Errorf("%s, %s: %w", a.Name, a.When, err)
	}

	if p.PID() != pid {
		pid = p.PID()
		cpuBefore, readBefore, writtenBefore = 0, 0, 0
	}
	a.CPUSeconds = (engine.ProcessCPU(pid) - cpuBefore).Seconds()
	_, a.PeakBytes = engine.Memory(pid)
	read, written := engine.BytesMoved(pid)
	a.BytesRead, a.BytesWritten = read-readBefore, written-writtenBefore
	return a, nil
}
