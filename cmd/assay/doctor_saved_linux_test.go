package main

import (
	"io"
	"net/http"
	"slices"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/jsontypes/saved"
)

func TestDoctorListsSavedStatementsThatAreRefused(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), startMySQL(t, 1, 1).http(t)
	const mean = "SELECT AVG(v) AS mean FROM doubted WHERE test = "
	for _, sql := range []string{
		"CREATE TABLE doubted (test TEXT, v INT, v__comparator TEXT)", "CREATE TABLE kept (mean DOUBLE)",
		"INSERT INTO doubted VALUES ('K', 4), ('CRP', '<5')", "CREATE VIEW low AS " + mean + "'CRP'",
		"CREATE TABLE visits (seen TIMESTAMP)", "INSERT INTO visits VALUES ('2024-12-31 23:30:00Z')",
		"CREATE VIEW visit_days AS SELECT DATE(seen) AS d FROM visits",
	} {
		_, err := c.Run(ctx, client.Statement{SQL: sql, Format: "json"}, io.Discard)
		noError(t, err)
	}
	for name, sql := range map[string]string{
		"sound": mean + "'K'", "open": mean + "'CRP'", "cells": "SELECT v FROM doubted",
		"accepted": "/* assay_accept=limits-as-values */ " + mean + "'CRP'",
	} {
		_, err := c.PutEndpoint(ctx, name, saved.Endpoint{SQL: sql})
		noError(t, err)
	}
	_, err := c.PutSchedule(ctx, "monthly", client.ScheduleSpec{Cron: "0 0 1 1 *", SQL: "INSERT INTO kept " + mean + "'K'"})
	noError(t, err)
	_, err = c.PutDashboard(ctx, "board", api.Dashboard{Dashboard: saved.Dashboard{
		Title: "Means", Filters: []saved.DashboardFilter{{Name: "test", Column: "test"}},
		Cards: []saved.Card{{Kind: saved.CardFigure, SQL: mean + "'K'"}, {Kind: saved.CardFigure, SQL: mean + "'CRP'"}},
	}})
	noError(t, err)

	for title, sql := range map[string]string{"Days": "SELECT DATE(seen) FROM visits", "Times": "SELECT * FROM visits"} {
		noError(t, c.Call(ctx, http.MethodPost, "/v1/saved", map[string]string{"title": title, "sql": sql}, nil))
	}

	noError(t, c.Call(ctx, http.MethodPut, "/v1/platform", map[string]string{"time_zone": "Europe/Vienna"}, nil))

	var got []string
	for _, f := range checkSaved(ctx, c) {
		got = append(got, f.Detail)
	}
	want := []string{
		"endpoint open is refused or changes: limits-as-values",
		"schedule monthly was not run, and is refused if its rows give cause: limits-as-values",
		"card 2 of dashboard board is refused or changes: limits-as-values",
		`saved query "Days" gives another answer in Europe/Vienna than it did in UTC`,
		"view low is refused or changes: limits-as-values",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
