package definitions

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/profile"
)

// ofTable is what the settings of a table have in common.
type ofTable struct {
	Table string `json:"table"`
}

func (t *ofTable) label() string           { return "of " + t.Table }
func (t *ofTable) file() (string, string)  { return "tables", t.Table }
func (t *ofTable) path(part string) string { return route("tables", t.Table, part) }

func readTableSettings(ctx context.Context, c *cluster, name string, into set) error {
	of := ofTable{name}
	u, t, e := &units{ofTable: of}, &tiers{ofTable: of}, &expectations{ofTable: of}
	var limits struct {
		check.Checks
		Default bool
	}
	mappings, err := list[mapping](ctx, c, of.path("mappings"))
	err = cmp.Or(err, c.get(ctx, of.path("units"), &u.Units), c.get(ctx, of.path("lifecycle"), &t.Limits),
		c.get(ctx, of.path("checks"), &limits), readMeasure(ctx, c, of, into), readStandard(ctx, c, of, into),
		readDictionary(ctx, c, of, into))
	if err != nil {
		return err
	}

	for _, m := range mappings {
		into.add(&m)
	}
	if len(u.Units) > 0 {
		into.add(u)
	}
	if t.IsSet() {
		into.add(t)
	}
	if !limits.Default {
		into.add(&checks{of, limits.Checks})
	}
	if err := c.get(ctx, of.path("expectations"), &e.Expectation); !hasStatus(err, http.StatusNotFound) {
		if e.AllSources {
			e.Sources = nil // the answer lists those of today
		}
		into.add(e)
		return err
	}
	return nil
}

type units struct {
	ofTable
	Units api.Units `json:"units"`
}

func (*units) kind() string { return "units" }

func (u *units) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, u.path("units"), u.Units)
}

func (u *units) drop(ctx context.Context, c *cluster) error {
	return c.put(ctx, u.path("units"), api.Units{})
}

// tiers is a table's lifecycle.
type tiers struct {
	ofTable
	lifecycle.Limits
}

func (*tiers) kind() string { return "lifecycle" }

// check leaves it to "assay table lifecycle" to retire periods, since that shows what would go and asks first.
func (t *tiers) check(ctx context.Context, c *cluster, _ definition) error {
	var report lifecycle.Report
	err := c.call(ctx, http.MethodPut, t.path("lifecycle")+"?dry_run=1", t.Limits, &report)
	switch {
	case hasStatus(err, http.StatusNotFound) && t.LocalPeriods != nil:
		return needMirror(ctx, c)
	case hasStatus(err, http.StatusNotFound):
		return nil
	case err == nil && report.Confirm != "":
		return errors.New("keep_periods would retire periods that have rows; " +
			"set it with assay table lifecycle, which shows them and asks first")
	}
	return err
}

func needMirror(ctx context.Context, c *cluster) error {
	mirror, err := c.setting(ctx, "mirror")
	data, dataErr := c.setting(ctx, "data")
	if err := cmp.Or(err, dataErr); err != nil {
		return err
	}
	u, err := url.Parse(mirror)
	if err == nil && (u.Scheme == "" && !path.IsAbs(mirror) || strings.HasPrefix(u.Path, path.Clean(data)+"/")) {
		return errors.New("local_periods needs nodes with a mirror outside their data directory")
	}
	return nil
}

func (t *tiers) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, t.path("lifecycle"), t.Limits)
}

func (t *tiers) drop(ctx context.Context, c *cluster) error {
	return c.put(ctx, t.path("lifecycle"), lifecycle.Limits{})
}

type checks struct {
	ofTable
	check.Checks
}

func defaultChecks() definition { return &checks{} }

func (*checks) kind() string { return "checks" }

func (k *checks) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, k.path("checks"), k.Checks)
}

func (k *checks) drop(ctx context.Context, c *cluster) error { return c.delete(ctx, k.path("checks")) }

type expectations struct {
	ofTable
	coverage.Expectation
}

func (*expectations) kind() string { return "expectations" }

func (e *expectations) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, e.path("expectations"), e.Expectation)
}

func (e *expectations) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, e.path("expectations"))
}

type mapping struct {
	ofTable
	Source string `json:"source"`
	profile.Mapping
}

func (*mapping) kind() string    { return "mapping" }
func (m *mapping) label() string { return m.Source + " of " + m.Table }

func (m *mapping) put(ctx context.Context, c *cluster, _ definition) error {
	return c.put(ctx, route("tables", m.Table, "mappings", m.Source), m.Mapping)
}

func (m *mapping) drop(ctx context.Context, c *cluster) error {
	return c.delete(ctx, route("tables", m.Table, "mappings", m.Source))
}
