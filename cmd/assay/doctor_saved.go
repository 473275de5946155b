package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Only its rows tell whether a query's figures are doubtful. Those that read little are run to find out, for a while.
const (
	maxTriedBytes  = 1 << 30
	maxTriedTime   = 10 * time.Second
	maxTimeOfTries = time.Minute
)

// changedCodes are the warnings of version 0.6 whose statements now get another, right value.
var changedCodes = []string{"whole-interval", "whole-decimal"}

// savedStatement is SQL that runs without somebody who would read its error.
type savedStatement struct {
	name string // such as "endpoint means"
	client.Statement

	followsReader bool // it has no time zone of its own, so it has moved from UTC to the platform's
}

// checkSaved lists the saved statements that are refused or, on a cluster of version 0.6, will be refused or change.
func checkSaved(ctx context.Context, c *client.Client) (all []finding) {
	const advice = "run it, and mend it as its error or its warning says"
	zone, _ := platformZone(ctx, c) // checkZones reports its error
	began := time.Now()
	for _, st := range savedStatements(ctx, c) {
		switch codes, isSure := doubtsOf(ctx, c, st.Statement, time.Since(began) < maxTimeOfTries); {
		case len(codes) == 0 && isSure && st.followsReader && dependsOnZone(ctx, c, st.Statement, zone):
			all = append(all, todo("saved SQL", "check that it means the days of that zone",
				"%s gives another answer in %s than it did in UTC", st.name, zone))
		case len(codes) == 0:
		case isSure:
			all = append(all, todo("saved SQL", advice, "%s is refused or changes: %s",
				st.name, strings.Join(codes, ", ")))
		default:
			all = append(all, todo("saved SQL", advice, "%s was not run, and is refused if its rows give cause: %s",
				st.name, strings.Join(codes, ", ")))
		}
	}
	if len(all) == 0 {
		return []finding{passed("saved SQL", "no statement that you may read is doubtful")}
	}
	return all
}

// doubtsOf returns the codes for which a statement is refused or changes. A statement that fails for another reason,
// such as a table that the caller may not read, has none.
func doubtsOf(ctx context.Context, c *client.Client, st client.Statement, mayRun bool) (codes []string, isSure bool) {
	st.Format, st.DryRun = "json", true
	var body bytes.Buffer
	if _, err := c.Run(ctx, st, &body); err != nil {
		return refusedFor(err), true
	}
	var plan struct {
		Estimate errs.Estimate
		Warnings []planner.Warning
	}
	if json.Unmarshal(body.Bytes(), &plan) != nil {
		return nil, true
	}
	for _, w := range plan.Warnings {
		codes = appendIfRefusing(codes, st.SQL, w.Code, w.Message)
	}

	stmt, _ := sqlparse.Parse(st.SQL)
	if _, isQuery := stmt.(sqlparse.Query); !isQuery || !mayRun || plan.Estimate.Bytes > maxTriedBytes {
		return codes, false
	}
	st.DryRun, st.Timeout = false, maxTriedTime
	summary, err := c.Run(ctx, st, io.Discard)
	if refused := refusedFor(err); len(refused) > 0 {
		return refused, true
	} else if err != nil {
		return codes, false
	}

	codes = nil
	for _, w := range summary.Warnings {
		code, message, _ := strings.Cut(w, ": ")
		codes = appendIfRefusing(codes, st.SQL, code, message)
	}
	return codes, true
}

// dependsOnZone runs a query in UTC and in a zone, and compares the rows.
func dependsOnZone(ctx context.Context, c *client.Client, st client.Statement, zone string) bool {
	if zone == "" || zone == "UTC" {
		return false
	}
	var sums [2]lineSum
	for i, name := range []string{"UTC", zone} {
		st.Format, st.TimeZone, st.Timeout = "csv", name, maxTriedTime // CSV spells an instant alike in both
		if _, err := c.Run(ctx, st, &sums[i]); err != nil {
			return false
		}
	}
	return sums[0].total != sums[1].total
}

// lineSum is a checksum of lines that ignores their order.
type lineSum struct {
	line  []byte
	total uint64
}

func (s *lineSum) Write(text []byte) (int, error) {
	for part := range bytes.Lines(text) {
		if s.line = append(s.line, part...); part[len(part)-1] == '\n' {
			s.total, s.line = s.total+xxh3.Hash(s.line), s.line[:0]
		}
	}
	return len(text), nil
}

func refusedFor(err error) (codes []string) {
	p, ok := errors.AsType[*client.Problem](err)
	if !ok {
		return nil
	}
	for _, d := range p.Doubts {
		codes = append(codes, d.Code)
	}
	if len(codes) == 0 && slices.Contains(sqlparse.SplitCodes(planner.AcceptAll), p.Code) {
		codes = append(codes, p.Code)
	}
	return codes
}

// appendIfRefusing adds the code of a warning that stands for a refusal or a change. A warning about a stored cell that
// lacks its unit or sign remains one, and only its words tell it apart.
func appendIfRefusing(codes []string, sql, code, message string) []string {
	_, needs, _ := sqlparse.ParseNeeds(sql, sqlparse.Options{})
	accepted := needs.Accept
	for _, o := range needs.Overrides {
		accepted += "," + o.Value
	}

	remains := slices.ContainsFunc(
		[]string{"are not shown as such", "nothing in the answer says which", "whose test is not mapped"},
		func(words string) bool { return strings.Contains(message, words) })
	matters := slices.Contains(changedCodes, code) || slices.Contains(sqlparse.SplitCodes(planner.AcceptAll), code)
	if !matters || remains || slices.Contains(codes, code) || slices.Contains(sqlparse.SplitCodes(accepted), code) {
		return codes
	}
	return append(codes, code)
}

// savedStatements leaves out each kind that the caller may not list.
func savedStatements(ctx context.Context, c *client.Client) (all []savedStatement) {
	add := func(st client.Statement, format string, args ...any) {
		if st.SQL != "" {
			followsReader := st.TimeZone == ""
			all = append(all, savedStatement{fmt.Sprintf(format, args...), st, followsReader})
		}
	}

	endpoints, _ := c.Endpoints(ctx)
	for _, e := range endpoints {
		st := client.Statement{SQL: e.SQL, Database: e.Database, Params: samplesOf(e.Parameters)}
		st.TimeZone = cmp.Or(e.Zone, "UTC")
		add(st, "endpoint %s", e.Name)
	}

	schedules, _ := c.Schedules(ctx)
	for _, s := range schedules {
		zone := cmp.Or(s.TimeZone, "UTC")
		add(client.Statement{SQL: s.SQL, Database: s.Database, TimeZone: zone, Params: valuesOfRun(s)},
			"schedule %s", s.Name)
	}

	dashboards, _ := c.Dashboards(ctx)
	for _, listed := range dashboards {
		d, _ := c.Dashboard(ctx, listed.Name)
		for i, card := range d.Cards {
			st := client.Statement{SQL: card.SQL, Params: card.Params, Filters: openingFilters(d.Filters)}
			st.TimeZone = "UTC"
			add(st, "card %d of dashboard %s", i+1, listed.Name)
		}
	}

	charts, _ := client.List[saved.Query](ctx, c, "/v1/saved")
	for _, q := range charts {
		add(client.Statement{SQL: q.SQL, Params: q.Params}, "saved query %q", q.Title)
	}

	owned, _ := client.ListWhere[api.Ownership](ctx, c, "/v1/owners", url.Values{"all": {"1"}})
	for _, o := range owned {
		if o.Kind == saved.KindView || o.Kind == saved.KindMaterializedView {
			st := queryOfView(ctx, c, o.Name)
			st.TimeZone = "UTC" // the upgrade does not change a view's zone
			add(st, "view %s", o.Name)
		}
	}
	return all
}

// samplesOf gives each parameter its default, or its first allowed value, or one that most types take.
func samplesOf(parameters []savedjson.Parameter) map[string]string {
	values := map[string]string{}
	for _, p := range parameters {
		sample := string(p.Default)
		if len(p.Allowed) > 0 && (sample == "" || sample == "null") {
			sample = string(p.Allowed[0])
		}
		first, _, _ := strings.Cut(strings.Trim(sample, "[]"), ",")
		fallback := "1"
		if typ := strings.ToUpper(p.Type); strings.HasPrefix(typ, "DATE") || strings.HasPrefix(typ, "TIMESTAMP") {
			fallback = time.Now().Format(time.DateOnly)
		}
		values[p.Name] = cmp.Or(strings.Trim(strings.TrimPrefix(first, "null"), `" `), fallback)
	}
	return values
}

// valuesOfRun returns the parameters that a schedule's statement uses, as its last run had them.
func valuesOfRun(s client.Schedule) map[string]string {
	last := cmp.Or(s.LastRun, &client.ScheduleRun{})
	values := map[string]string{}
	for name, value := range map[string]string{
		"due_at": time.Now().UTC().Format(time.DateTime), "run_id": "run", "source": last.Source, "period": last.Period,
	} {
		if strings.Contains(s.SQL, ":"+name) {
			values[name] = value
		}
	}
	return values
}

// openingFilters has the filters of a dashboard without any choice, since a card may name one as a parameter.
func openingFilters(filters []savedjson.DashboardFilter) (out []api.Filter) {
	for _, f := range filters {
		out = append(out, api.Filter{Name: f.Name, Column: f.Column})
	}
	return out
}

// queryOfView returns an empty statement if the caller may not read the definition.
func queryOfView(ctx context.Context, c *client.Client, name string) (st client.Statement) {
	qualified := schema.QuoteName(name)
	if database, local, ok := strings.Cut(name, "."); ok {
		st.Database = database
		qualified = schema.QuoteName(database) + "." + schema.QuoteName(local)
	}

	var body bytes.Buffer
	var shown struct{ Rows [][]string }
	_, err := c.Run(ctx, client.Statement{SQL: "SHOW CREATE VIEW " + qualified, Format: "json"}, &body)
	if err == nil && json.Unmarshal(body.Bytes(), &shown) == nil && len(shown.Rows) == 1 {
		_, st.SQL, _ = strings.Cut(shown.Rows[0][1], " AS ")
	}
	return st
}
